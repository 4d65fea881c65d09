package main

import (
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
)

const pollInterval = 5 * time.Millisecond

func emit(tx pgx.Tx, event string, p business.Payment) error {
	_, err := tx.Exec(ctx, `INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload) VALUES ($1, 'payment', $2, $3, $4)`,
		must.Get(uuid.NewV7()).String(), p.ID, event, p)
	return err
}

// relay publishes the outbox, and sleeps after each batch that was not full.
func relay(db *pgxpool.Pool, producer *kgo.Client) {
	for {
		var ids []string
		must.Do(pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
			rows, _ := tx.Query(ctx, `SELECT id, aggregate_id, event_type, payload FROM outbox WHERE published_at IS NULL
				ORDER BY created_at FOR UPDATE SKIP LOCKED LIMIT 100`)
			records, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*kgo.Record, error) {
				var id, key string
				var record kgo.Record
				err := row.Scan(&id, &key, &record.Topic, &record.Value)
				record.Key, record.Headers = []byte(key), []kgo.RecordHeader{{Key: "id", Value: []byte(id)}}
				ids = append(ids, id)
				return &record, err
			})
			if err != nil || len(records) == 0 {
				return err
			}
			if err = producer.ProduceSync(ctx, records...).FirstErr(); err == nil {
				_, err = tx.Exec(ctx, `UPDATE outbox SET published_at = now() WHERE id = ANY($1)`, ids)
			}
			return err
		}))
		if len(ids) < 100 {
			time.Sleep(pollInterval)
		}
	}
}
