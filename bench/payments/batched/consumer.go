package main

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
	"malote.dev/bench/payments/outbox"
)

type service struct {
	handle    func(context.Context, pgx.Tx, *pgx.Batch, []business.Payment) error
	publishes string
}

var services = map[string]service{
	"fraud":        {handle: business.AssessAll, publishes: outbox.Approved},
	"ledger":       {handle: business.SettleAll, publishes: outbox.Settled},
	"payment":      {handle: end},
	"notification": {handle: business.NotifyAll},
}

func end(ctx context.Context, tx pgx.Tx, writes *pgx.Batch, ps []business.Payment) error {
	for _, table := range []string{"deadlines", "flows"} {
		writes.Queue(`DELETE FROM `+table+` AS t
			USING (SELECT unnest($1::text[]) AS id LIMIT (SELECT cardinality($1::text[]))) AS ended WHERE t.id = ended.id`, business.IDs(ps))
	}
	return business.EndAll(ctx, tx, writes, ps)
}

// consume fetches while it handles. It marks offsets for the client's background commit only after their transaction.
func consume(name string, db *pgxpool.Pool, consumer *kgo.Client) {
	fetches := make(chan []*kgo.Record, 16)
	go func() {
		for {
			if records := consumer.PollRecords(ctx, maxBatch).Records(); len(records) > 0 {
				fetches <- records
			}
		}
	}()
	for {
		records := slices.Concat(drain(fetches)...)
		transact(db, services[name].publishes, func(tx pgx.Tx, writes *pgx.Batch) []business.Payment {
			ps := admit(tx, name, records)
			must.Do(services[name].handle(ctx, tx, writes, ps))
			return ps
		})
		consumer.MarkCommitRecords(records...)
	}
}

// admit writes the inbox, and returns the payments of the records that are not duplicates.
func admit(tx pgx.Tx, consumer string, records []*kgo.Record) (ps []business.Payment) {
	rows, _ := tx.Query(ctx, `INSERT INTO processed_events (event_id, consumer) SELECT unnest($1::text[])::uuid, $2
		ON CONFLICT DO NOTHING RETURNING event_id::text`, business.Column(records, outbox.EventID), consumer)
	isNew := map[string]bool{}
	for _, id := range must.Get(pgx.CollectRows(rows, pgx.RowTo[string])) {
		isNew[id] = true
	}
	for _, record := range records {
		if id := outbox.EventID(record); isNew[id] {
			delete(isNew, id)
			var p business.Payment
			must.Do(json.Unmarshal(record.Value, &p))
			ps = append(ps, p)
		}
	}
	return ps
}
