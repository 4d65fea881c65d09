package main

import (
	"encoding/json"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
	"malote.dev/bench/payments/outbox"
)

// consumeByFetch handles the partitions of a fetch concurrently. The client commits offsets after the next poll.
func consumeByFetch(name string, db *pgxpool.Pool, consumer *kgo.Client) {
	for {
		var all sync.WaitGroup
		consumer.PollFetches(ctx).EachPartition(func(partition kgo.FetchTopicPartition) {
			all.Go(func() {
				for _, record := range partition.Records {
					process(name, db, record)
				}
			})
		})
		all.Wait()
	}
}

// consumeByPartition keeps a goroutine for each partition, which marks an offset for commit after its transaction.
// Fetching waits only when a partition's queue is full. The group has one member, so no partition moves to another.
func consumeByPartition(name string, db *pgxpool.Pool, consumer *kgo.Client) {
	type topicPartition struct {
		topic     string
		partition int32
	}
	queues := map[topicPartition]chan *kgo.Record{}
	for {
		consumer.PollFetches(ctx).EachRecord(func(record *kgo.Record) {
			key := topicPartition{record.Topic, record.Partition}
			queue, found := queues[key]
			if !found {
				queue = make(chan *kgo.Record, 4096)
				queues[key] = queue
				go func() {
					for next := range queue {
						process(name, db, next)
						consumer.MarkCommitRecords(next)
					}
				}()
			}
			queue <- record
		})
	}
}

func process(name string, db *pgxpool.Pool, record *kgo.Record) {
	var p business.Payment
	must.Do(json.Unmarshal(record.Value, &p))
	must.Do(pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		admitted, err := tx.Exec(ctx, `INSERT INTO processed_events (event_id, consumer) VALUES ($1, $2) ON CONFLICT DO NOTHING`,
			outbox.EventID(record), name)
		if err != nil || admitted.RowsAffected() == 0 {
			return err
		}
		return services[name].handle(tx, p)
	}))
	if services[name].publishes {
		relay.Wake()
	}
}
