package main

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// Each event type has a topic of its name.
const (
	received = "payment.received.v1"
	approved = "payment.approved.v1"
	rejected = "payment.rejected.v1"
	settled  = "payment.settled.v1"
	failed   = "payment.failed.v1"
)

const fraudLimit = 1_000_000

// Payment is the payload of every event. The key is the sender, so that each key has many events to keep in order.
type Payment struct {
	ID     string `json:"id"`
	Amount int64  `json:"amount"`
	From   string `json:"from"`
	To     string `json:"to"`
}

// An emitter writes an event to an outbox.
type emitter func(ctx context.Context, tx pgx.Tx, eventType string, p Payment) error

// A service's handler is not idempotent, so that a duplicate shows in the rows.
type service struct {
	consumes []string
	emits    []string
	handle   func(ctx context.Context, tx pgx.Tx, eventType string, p Payment, emit emitter) error
}

var services = map[string]service{
	"payment":      {consumes: []string{settled, rejected, failed}, emits: []string{received}, handle: end},
	"fraud":        {consumes: []string{received}, emits: []string{approved, rejected}, handle: assess},
	"ledger":       {consumes: []string{approved}, emits: []string{settled, failed}, handle: settle},
	"notification": {consumes: []string{settled, rejected, failed}, handle: end},
}

// accept stores a payment, unless its request is a repeated one. The lock orders the events of a sender.
func accept(ctx context.Context, tx pgx.Tx, p Payment, emit emitter) error {
	if _, err := tx.Exec(ctx, `SELECT pg_advisory_xact_lock(hashtext($1))`, p.From); err != nil {
		return err
	}
	inserted, err := tx.Exec(ctx, `INSERT INTO payments (id) VALUES ($1) ON CONFLICT DO NOTHING`, p.ID)
	if err != nil || inserted.RowsAffected() == 0 {
		return err
	}
	return emit(ctx, tx, received, p)
}

func assess(ctx context.Context, tx pgx.Tx, _ string, p Payment, emit emitter) error {
	if p.Amount > fraudLimit {
		return decide(ctx, tx, rejected, p, emit)
	}
	return decide(ctx, tx, approved, p, emit)
}

func settle(ctx context.Context, tx pgx.Tx, _ string, p Payment, emit emitter) error {
	// in the order of their names, against deadlocks
	locked, err := tx.Exec(ctx, `SELECT FROM accounts WHERE name IN ($1, $2) ORDER BY name FOR UPDATE`, p.From, p.To)
	if err != nil {
		return err
	}
	if locked.RowsAffected() < 2 {
		return decide(ctx, tx, failed, p, emit)
	}
	_, err = tx.Exec(ctx, `UPDATE accounts SET balance = balance + CASE name WHEN $1 THEN -$3::int8 ELSE $3 END
		WHERE name IN ($1, $2)`, p.From, p.To, p.Amount)
	if err != nil {
		return err
	}
	return decide(ctx, tx, settled, p, emit)
}

func end(ctx context.Context, tx pgx.Tx, outcome string, p Payment, _ emitter) error {
	return record(ctx, tx, outcome, p)
}

func decide(ctx context.Context, tx pgx.Tx, outcome string, p Payment, emit emitter) error {
	if err := record(ctx, tx, outcome, p); err != nil {
		return err
	}
	return emit(ctx, tx, outcome, p)
}

func record(ctx context.Context, tx pgx.Tx, outcome string, p Payment) error {
	_, err := tx.Exec(ctx, `INSERT INTO outcomes (payment, outcome) VALUES ($1, $2)`, p.ID, outcome)
	return err
}
