package main

import (
	"context"
	"log"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
	"malote.dev/bench/payments/outbox"
)

type request struct {
	key       string
	payment   business.Payment
	committed chan struct{}
}

// serve commits all waiting requests in one transaction.
func serve(db *pgxpool.Pool) {
	queue := make(chan request, 4096)
	go func() {
		for {
			requests := drain(queue)
			transact(db, outbox.Received, func(tx pgx.Tx, writes *pgx.Batch) []business.Payment { return accept(tx, writes, requests) })
			for _, r := range requests {
				close(r.committed)
			}
		}
	}()
	business.Serve(func(_ context.Context, key string, p business.Payment) (string, error) {
		p.ID = outbox.NewID()
		r := request{key, p, make(chan struct{})}
		queue <- r
		<-r.committed
		return p.ID, nil
	})
}

func accept(tx pgx.Tx, writes *pgx.Batch, requests []request) []business.Payment {
	keys := business.Column(requests, func(r request) string { return r.key })
	ps := business.Column(requests, func(r request) business.Payment { return r.payment })
	ids, bodies := business.IDs(ps), payloads(ps)
	stored := must.Get(tx.Exec(ctx, `SELECT body FROM unnest($1::text[]) AS wanted,
		LATERAL (SELECT body FROM responses WHERE key = wanted LIMIT 1) AS response`, keys))
	if stored.RowsAffected() > 0 {
		log.Fatal("a request was repeated")
	}
	writes.Queue(`INSERT INTO responses SELECT unnest($1::text[]), unnest($2::text[])`, keys, bodies)
	writes.Queue(`INSERT INTO deadlines SELECT unnest($1::text[]), unnest($2::text[])`, ids, bodies)
	writes.Queue(`INSERT INTO flows SELECT unnest($1::text[])`, ids)
	business.RecordAll(writes, ps)
	return ps
}
