package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"

	"github.com/jackc/pgx/v5"

	"malote.invalid/malote"
)

// recordRefundRequest defers the reply until the provider's webhook arrives.
func recordRefundRequest(ctx context.Context, tx pgx.Tx, r result) (malote.Message, error) {
	if r.Code != "" {
		return nil, malote.Refuse(r.Detail)
	}
	_, err := tx.Exec(ctx, "INSERT INTO refund_requests VALUES ($1, $2)", r.Refund, r.order)
	return malote.Pending(r.Refund), err
}

// webhook receives a refund's outcome. With a real provider, verify its signature first.
func (a app) webhook(w http.ResponseWriter, r *http.Request) {
	var outcome refundOutcome
	if json.NewDecoder(http.MaxBytesReader(w, r.Body, 1<<16)).Decode(&outcome) != nil {
		http.Error(w, "invalid JSON", http.StatusBadRequest)
		return
	}
	err := pgx.BeginFunc(r.Context(), a.pool, func(tx pgx.Tx) error { return a.finishRefund(r.Context(), tx, outcome) })
	if errors.Is(err, pgx.ErrNoRows) {
		// it has overtaken the commit of recordRefundRequest; the provider repeats it
		http.Error(w, "unknown refund", http.StatusServiceUnavailable)
	} else if err != nil {
		log.Print(err)
		http.Error(w, "the transaction failed", http.StatusInternalServerError)
	}
}

// finishRefund sends the deferred reply, and records the refund in the same transaction.
func (a app) finishRefund(ctx context.Context, tx pgx.Tx, outcome refundOutcome) error {
	r := result{response: outcome.Answer}
	find := "SELECT order_id FROM refund_requests WHERE key = $1"
	if err := tx.QueryRow(ctx, find, outcome.Refund).Scan(&r.order); err != nil {
		return err
	}
	if r.Code != "" {
		_, err := a.SendReply(ctx, tx, outcome.Refund, malote.Refused(refund{}, r.Detail))
		return err
	}
	sent, err := a.SendReply(ctx, tx, outcome.Refund, malote.Done(refund{}, malote.None{}))
	if err != nil || sent == malote.ReplyDuplicate {
		return err
	}
	if r.Authorisation != "" {
		// there was a capture, even if its response was lost
		if _, err := markCaptured(ctx, tx, r.order, outcome.Operation); err != nil {
			return err
		}
	}
	insert := "WITH changed AS (" + changeStatus + ") INSERT INTO refunds SELECT order_id, amount, $4, $5 FROM changed"
	_, err = tx.Exec(ctx, insert, r.order, "CAPTURED", "REFUNDED", r.Fee, outcome.Refund)
	return err
}
