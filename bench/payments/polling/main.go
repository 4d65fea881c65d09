// A hand-written polling outbox, one service per process: SETNX in Redis for idempotency keys, an outbox table that is
// polled, and one transaction per message.
package main

import (
	"context"
	"os"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
)

const (
	received, approved, rejected = "payment.received.v1", "payment.approved.v1", "payment.rejected.v1"
	settled, failed              = "payment.settled.v1", "payment.failed.v1"

	partitions = 6 // as for malote
	schema     = `
CREATE TABLE outbox (id UUID PRIMARY KEY, aggregate_type TEXT NOT NULL, aggregate_id UUID NOT NULL, event_type TEXT NOT NULL,
	payload JSONB NOT NULL, created_at TIMESTAMPTZ NOT NULL DEFAULT now(), published_at TIMESTAMPTZ);
CREATE INDEX idx_outbox_unpublished ON outbox (created_at) WHERE published_at IS NULL;
CREATE TABLE processed_events (event_id UUID, consumer TEXT, PRIMARY KEY (event_id, consumer))`
)

var ctx = context.Background()

type service struct {
	topics []string
	handle func(pgx.Tx, business.Payment) error
}

var services = map[string]service{
	"payment":      {[]string{settled, rejected, failed}, func(tx pgx.Tx, p business.Payment) error { return business.End(ctx, tx, p) }},
	"notification": {[]string{settled, rejected, failed}, func(tx pgx.Tx, p business.Payment) error { return business.Notify(ctx, tx, p) }},
	"fraud": {[]string{received}, func(tx pgx.Tx, p business.Payment) error {
		if err := business.Assess(ctx, tx, p); err != nil {
			return err
		}
		return emit(tx, approved, p)
	}},
	"ledger": {[]string{approved}, func(tx pgx.Tx, p business.Payment) (err error) {
		if p.Reason, err = business.Settle(ctx, tx, p); err != nil {
			return err
		} else if p.Reason != "" {
			return emit(tx, failed, p)
		}
		return emit(tx, settled, p)
	}},
}

func main() {
	name := os.Args[1]
	db := business.Open(name)
	must.Get(db.Exec(ctx, schema))
	broker := kgo.SeedBrokers(os.Getenv("KAFKA"))
	producer := must.Get(kgo.NewClient(broker, kgo.ProducerLinger(0)))
	must.Get(kadm.NewClient(producer).CreateTopics(ctx, partitions, 1, nil, received, approved, rejected, settled, failed))
	group := name + uuid.NewString() // a member of an earlier turn would be waited for
	go consume(name, db, must.Get(kgo.NewClient(broker, kgo.ConsumerGroup(group), kgo.ConsumeTopics(services[name].topics...),
		kgo.MetadataMinAge(100*time.Millisecond), kgo.FetchMaxWait(500*time.Millisecond))))
	if name != "notification" {
		go relay(db, producer)
	}
	keys := redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS")})
	business.Serve(func(ctx context.Context, key string, p business.Payment) (string, error) {
		p.ID = must.Get(uuid.NewV7()).String()
		if isNew, err := keys.SetNX(ctx, key, p.ID, 24*time.Hour).Result(); err != nil {
			return "", err
		} else if !isNew {
			return keys.Get(ctx, key).Result()
		}
		return p.ID, pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
			if err := business.Record(ctx, tx, p); err != nil {
				return err
			}
			return emit(tx, received, p)
		})
	})
}
