// Package outbox has what the hand-written outboxes share: tables, topics, Kafka clients and the relay.
package outbox

import (
	"context"
	"os"
	"time"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"malote.dev/bench/payments/must"
)

// Each event type has a topic of its name.
const (
	Received, Approved, Rejected = "payment.received.v1", "payment.approved.v1", "payment.rejected.v1"
	Settled, Failed              = "payment.settled.v1", "payment.failed.v1"
)

// Schema creates the outbox and the inbox.
const Schema = `
CREATE TABLE outbox (id UUID PRIMARY KEY, aggregate_type TEXT NOT NULL, aggregate_id UUID NOT NULL, event_type TEXT NOT NULL,
	payload JSONB NOT NULL, created_at TIMESTAMPTZ NOT NULL DEFAULT clock_timestamp(), published_at TIMESTAMPTZ);
CREATE INDEX idx_outbox_unpublished ON outbox (created_at) WHERE published_at IS NULL;
CREATE TABLE processed_events (event_id UUID, consumer TEXT, PRIMARY KEY (event_id, consumer));`

const partitions = 6 // as for malote

var ctx = context.Background()

var subscriptions = map[string][]string{
	"fraud":        {Received},
	"ledger":       {Approved},
	"payment":      {Settled, Rejected, Failed},
	"notification": {Settled, Rejected, Failed},
}

// Connect creates the topics, and returns the Kafka clients of a service.
func Connect(service string, consumerOptions ...kgo.Opt) (producer, consumer *kgo.Client) {
	broker := kgo.SeedBrokers(os.Getenv("KAFKA"))
	producer = must.Get(kgo.NewClient(broker, kgo.ProducerLinger(0)))
	must.Get(kadm.NewClient(producer).CreateTopics(ctx, partitions, 1, nil, Received, Approved, Rejected, Settled, Failed))
	group := service + uuid.NewString() // a member of an earlier turn would be waited for
	consumer = must.Get(kgo.NewClient(append(consumerOptions, broker, kgo.ConsumerGroup(group), kgo.ConsumeTopics(subscriptions[service]...),
		kgo.MetadataMinAge(100*time.Millisecond), kgo.FetchMaxWait(500*time.Millisecond))...))
	return producer, consumer
}

// NewID returns a UUID of version 7.
func NewID() string { return must.Get(uuid.NewV7()).String() }

// EventID returns the id that the relay gave a record.
func EventID(record *kgo.Record) string { return string(record.Headers[0].Value) }
