package main

import (
	"context"
	"encoding/json"
	"log"

	"github.com/IBM/sarama"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// runOld consumes in the group of the service's name. At the end it commits its offsets, and leaves the group.
func runOld(ctx context.Context, name string, pool *pgxpool.Pool) {
	group, err := sarama.NewConsumerGroupFromClient(name, connect())
	if err != nil {
		log.Fatal(err)
	}
	serveAPI(pool, insertIntoOutbox)
	serveHealth()
	// Consume returns at each rebalance
	for retry(ctx, func() error { return group.Consume(ctx, services[name].consumes, consumer{name, pool}) }) {
	}
	if err := group.Close(); err != nil {
		log.Print(err)
	}
}

func insertIntoOutbox(ctx context.Context, tx pgx.Tx, eventType string, p Payment) error {
	_, err := tx.Exec(ctx, `INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload)
		VALUES (gen_random_uuid(), 'account', $1, $2, $3)`, p.From, eventType, p)
	return err
}

type consumer struct {
	name string
	pool *pgxpool.Pool
}

func (consumer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (consumer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c consumer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for record := range claim.Messages() {
		if !retry(session.Context(), func() error { return c.process(record) }) {
			break
		}
		session.MarkMessage(record, "")
	}
	return nil
}

func (c consumer) process(record *sarama.ConsumerMessage) error {
	var p Payment
	if err := json.Unmarshal(record.Value, &p); err != nil {
		return err
	}
	ctx := context.Background()
	return pgx.BeginFunc(ctx, c.pool, func(tx pgx.Tx) error {
		if isNew, err := admit(ctx, tx, eventID(record), c.name, "old"); err != nil || !isNew {
			return err
		}
		return services[c.name].handle(ctx, tx, record.Topic, p, insertIntoOutbox)
	})
}

func eventID(record *sarama.ConsumerMessage) string {
	for _, header := range record.Headers {
		if string(header.Key) == "id" {
			return string(header.Value)
		}
	}
	log.Fatalf("a record on %s lacks the header id", record.Topic)
	return ""
}
