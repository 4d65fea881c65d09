package main

import (
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	relayBatch   = 500
	pollInterval = 50 * time.Millisecond
)

func createOutbox(db *pgxpool.Pool) {
	_, err := db.Exec(ctx, `CREATE TABLE outbox (seq bigserial PRIMARY KEY, id uuid NOT NULL DEFAULT gen_random_uuid(),
		type text NOT NULL, key text NOT NULL, payload json NOT NULL)`)
	check(err)
}

// startRelay creates the outbox, and publishes its rows until the program ends.
func startRelay(db *pgxpool.Pool, bootstrap string) {
	createOutbox(db)
	producer, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.ProducerLinger(0))
	check(err)
	go func() {
		for {
			if publishBatch(db, producer) < relayBatch {
				time.Sleep(pollInterval)
			}
		}
	}()
}

// publishBatch returns the number of events. Their deletion commits after Kafka has acknowledged them.
func publishBatch(db *pgxpool.Pool, producer *kgo.Client) int {
	tx, err := db.Begin(ctx)
	check(err)
	rows, _ := tx.Query(ctx, `WITH sent AS (DELETE FROM outbox WHERE seq = ANY(ARRAY(SELECT seq FROM outbox ORDER BY seq LIMIT $1)) RETURNING *)
		SELECT id::text, type, key, payload FROM sent ORDER BY seq`, relayBatch)
	records, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*kgo.Record, error) {
		record := &kgo.Record{Headers: []kgo.RecordHeader{{Key: "ce_id"}}}
		return record, row.Scan(&record.Headers[0].Value, &record.Topic, &record.Key, &record.Value)
	})
	check(err)
	check(producer.ProduceSync(ctx, records...).FirstErr())
	check(tx.Commit(ctx))
	return len(records)
}
