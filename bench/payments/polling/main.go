// A hand-written polling outbox, one service per process: SETNX in Redis for idempotency keys, an outbox table that is
// polled, and one transaction per message. With WAKE=true, each commit wakes the relay of its own process, and
// partitions are consumed independently.
package main

import (
	"context"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"
	"github.com/twmb/franz-go/pkg/kgo"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
	"malote.dev/bench/payments/outbox"
)

var (
	ctx   = context.Background()
	relay = outbox.PollingRelay()
)

type service struct {
	publishes bool
	handle    func(pgx.Tx, business.Payment) error
}

var services = map[string]service{
	"payment":      {handle: func(tx pgx.Tx, p business.Payment) error { return business.End(ctx, tx, p) }},
	"notification": {handle: func(tx pgx.Tx, p business.Payment) error { return business.Notify(ctx, tx, p) }},
	"fraud": {publishes: true, handle: func(tx pgx.Tx, p business.Payment) error {
		if err := business.Assess(ctx, tx, p); err != nil {
			return err
		}
		return emit(tx, outbox.Approved, p)
	}},
	"ledger": {publishes: true, handle: func(tx pgx.Tx, p business.Payment) (err error) {
		if p.Reason, err = business.Settle(ctx, tx, p); err != nil {
			return err
		} else if p.Reason != "" {
			return emit(tx, outbox.Failed, p)
		}
		return emit(tx, outbox.Settled, p)
	}},
}

func emit(tx pgx.Tx, event string, p business.Payment) error {
	_, err := tx.Exec(ctx, `INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload) VALUES ($1, 'payment', $2, $3, $4)`,
		outbox.NewID(), p.ID, event, p)
	return err
}

func main() {
	name := os.Args[1]
	consume := consumeByFetch
	var options []kgo.Opt
	if os.Getenv("WAKE") == "true" {
		relay = outbox.WakingRelay(100)
		consume, options = consumeByPartition, []kgo.Opt{kgo.AutoCommitMarks()}
	}
	db := business.Open(name)
	must.Get(db.Exec(ctx, outbox.Schema))
	producer, consumer := outbox.Connect(name, options...)
	go consume(name, db, consumer)
	if name != "notification" {
		go relay.Run(db, producer)
	}
	keys := redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS")})
	business.Serve(func(ctx context.Context, key string, p business.Payment) (string, error) {
		p.ID = outbox.NewID()
		if isNew, err := keys.SetNX(ctx, key, p.ID, 24*time.Hour).Result(); err != nil {
			return "", err
		} else if !isNew {
			return keys.Get(ctx, key).Result()
		}
		defer relay.Wake()
		return p.ID, pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
			if err := business.Record(ctx, tx, p); err != nil {
				return err
			}
			return emit(tx, outbox.Received, p)
		})
	})
}
