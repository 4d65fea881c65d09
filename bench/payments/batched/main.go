// A hand-written outbox with the batching of malote's batch handlers: waiting requests share a transaction, and so do
// fetched records. Like malote, it stores a response, a deadline and a flow for each payment, and each commit wakes the
// relay. It handles no failures: any error ends the process.
package main

import (
	"context"
	"encoding/json"
	"os"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
	"malote.dev/bench/payments/outbox"
)

const (
	maxBatch = 500
	schema   = outbox.Schema + `
CREATE TABLE responses (key TEXT PRIMARY KEY, body TEXT NOT NULL, at TIMESTAMPTZ NOT NULL DEFAULT now());
CREATE INDEX ON responses (at);
CREATE TABLE deadlines (id TEXT PRIMARY KEY, payload TEXT, due_at TIMESTAMPTZ NOT NULL DEFAULT now() + '1 minute');
CREATE INDEX ON deadlines (due_at);
CREATE TABLE flows (LIKE deadlines INCLUDING ALL)`
)

var (
	ctx   = context.Background()
	relay = outbox.WakingRelay(maxBatch)
)

func main() {
	name := os.Args[1]
	db := business.Open(name)
	must.Get(db.Exec(ctx, schema))
	producer, consumer := outbox.Connect(name, kgo.AutoCommitMarks())
	go consume(name, db, consumer)
	if name != "notification" {
		go relay.Run(db, producer)
	}
	serve(db)
}

// transact commits work together with an event for each payment that it returns, unless event is empty.
// The queued writes and the events take one round trip.
func transact(db *pgxpool.Pool, event string, work func(pgx.Tx, *pgx.Batch) []business.Payment) {
	tx := must.Get(db.Begin(ctx))
	writes := &pgx.Batch{}
	if ps := work(tx, writes); event != "" {
		ids := business.Column(ps, func(business.Payment) string { return outbox.NewID() })
		writes.Queue(`INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload)
			SELECT unnest($1::text[])::uuid, 'payment', unnest($2::text[])::uuid, $3, unnest($4::text[])::jsonb`,
			ids, business.IDs(ps), event, payloads(ps))
		defer relay.Wake()
	}
	must.Do(tx.SendBatch(ctx, writes).Close())
	must.Do(tx.Commit(ctx))
}

func payloads(ps []business.Payment) []string {
	return business.Column(ps, func(p business.Payment) string { return string(must.Get(json.Marshal(p))) })
}

// drain waits for one item, and also takes those that are queued behind it.
func drain[T any](queue <-chan T) []T {
	all := []T{<-queue}
	for len(all) < maxBatch && len(queue) > 0 {
		all = append(all, <-queue)
	}
	return all
}
