// Package business has the SQL of examples/payments, for the contestants written in Go. Every step is idempotent.
package business

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5"
)

// Payment is the request body and the payload of every event. Reason is set once the ledger has refused.
type Payment struct {
	ID     string `json:"id"`
	Amount int64  `json:"amount"`
	From   string `json:"from"`
	To     string `json:"to"`
	Reason string `json:"reason,omitempty"`
}

// Record stores a new payment.
func Record(ctx context.Context, db DB, p Payment) error {
	_, err := db.Exec(ctx, `INSERT INTO payments (id, amount, sender, receiver) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING`,
		p.ID, p.Amount, p.From, p.To)
	return err
}

// Assess approves every payment.
func Assess(ctx context.Context, db DB, p Payment) error {
	var reason *string
	return db.QueryRow(ctx, `INSERT INTO decisions (payment_id, sender, amount, minute, approved, reason) VALUES ($1, $2, $3, $4, true, NULL)
		ON CONFLICT (payment_id) DO UPDATE SET payment_id = excluded.payment_id RETURNING reason`,
		p.ID, p.From, p.Amount, time.Now().Unix()/60).Scan(&reason)
}

// Settle moves the money, or returns why not.
func Settle(ctx context.Context, tx pgx.Tx, p Payment) (reason string, err error) {
	balances := map[string]int64{}
	for _, name := range []string{min(p.From, p.To), max(p.From, p.To)} {
		var balance int64
		err := tx.QueryRow(ctx, `UPDATE accounts SET balance = balance WHERE name = $1 RETURNING balance`, name).Scan(&balance)
		if err == nil {
			balances[name] = balance
		} else if err != pgx.ErrNoRows {
			return "", err
		}
	}
	err = tx.QueryRow(ctx, `SELECT '' FROM entries WHERE payment_id = $1 UNION SELECT reason FROM refusals WHERE payment_id = $1`, p.ID).Scan(&reason)
	if err != pgx.ErrNoRows {
		return reason, err
	}
	if len(balances) < 2 {
		reason = "UNKNOWN_ACCOUNT"
	} else if balances[p.From] < p.Amount {
		reason = "INSUFFICIENT_FUNDS"
	}
	if reason != "" {
		_, err = tx.Exec(ctx, `INSERT INTO refusals (payment_id, reason) VALUES ($1, $2)`, p.ID, reason)
		return reason, err
	}
	_, err = tx.Exec(ctx, `INSERT INTO entries (payment_id, side, account, amount) VALUES ($1, 'DEBIT', $2, $4), ($1, 'CREDIT', $3, $4)`,
		p.ID, p.From, p.To, p.Amount)
	if err == nil {
		_, err = tx.Exec(ctx, `UPDATE accounts SET balance = CASE name WHEN $1 THEN $2::int8 ELSE $4 END WHERE name IN ($1, $3)`,
			p.From, balances[p.From]-p.Amount, p.To, balances[p.To]+p.Amount)
	}
	return "", err
}

// End stores the final state.
func End(ctx context.Context, db DB, p Payment) error {
	status := "SETTLED"
	if p.Reason != "" {
		status = "FAILED"
	}
	_, err := db.Exec(ctx, `UPDATE payments SET status = $2, reason = nullif($3, ''), changed_at = CURRENT_TIMESTAMP
		WHERE id = $1 AND status IN ('CREATED', 'UNDER_REVIEW')`, p.ID, status, p.Reason)
	return err
}

// Notify writes a file and a row, as the example's mailbox does.
func Notify(ctx context.Context, db DB, p Payment) error {
	body := fmt.Sprintf("The payment %s of %d from %s to %s has ended. %s", p.ID, p.Amount, p.From, p.To, p.Reason)
	if err := os.WriteFile(filepath.Join(os.Getenv("NOTICES"), p.ID+".txt"), []byte(body), 0o644); err != nil {
		return err
	}
	_, err := db.Exec(ctx, `INSERT INTO notifications (key, payment_id, event, channel, body) VALUES ($1, $1, 'ended', 'mailbox', $2)
		ON CONFLICT DO NOTHING`, p.ID, body)
	return err
}
