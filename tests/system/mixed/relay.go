package main

import (
	"context"
	"log"
	"time"

	"github.com/IBM/sarama"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const pollInterval = 20 * time.Millisecond

type outboxRow struct {
	ID, Key, Type string
	Payload       []byte
}

// runRelay publishes the old outbox as plain JSON records with the header id.
func runRelay(ctx context.Context, pool *pgxpool.Pool) {
	producer, err := sarama.NewSyncProducerFromClient(connect())
	if err != nil {
		log.Fatal(err)
	}
	serveHealth()
	for retry(ctx, func() error { return publishBatch(pool, producer) }) {
		time.Sleep(pollInterval)
	}
}

// publishBatch marks its rows after the last one is sent, so a failure makes it send duplicates.
func publishBatch(pool *pgxpool.Pool, producer sarama.SyncProducer) error {
	ctx := context.Background()
	result, _ := pool.Query(ctx, `SELECT id, aggregate_id, event_type, payload FROM outbox
		WHERE published_at IS NULL ORDER BY created_at LIMIT 100`)
	rows, err := pgx.CollectRows(result, pgx.RowToStructByPos[outboxRow])
	if err != nil || len(rows) == 0 {
		return err
	}
	var ids []string
	for _, row := range rows {
		// one at a time, because Sarama's retries can reorder a batch
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{
			Topic:   row.Type,
			Key:     sarama.StringEncoder(row.Key),
			Value:   sarama.ByteEncoder(row.Payload),
			Headers: []sarama.RecordHeader{{Key: []byte("id"), Value: []byte(row.ID)}},
		})
		if err != nil {
			return err
		}
		ids = append(ids, row.ID)
	}
	_, err = pool.Exec(ctx, `UPDATE outbox SET published_at = now() WHERE id = ANY($1)`, ids)
	return err
}
