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

// consume handles the partitions of a fetch concurrently. The client commits offsets after the next poll.
func consume(name string, db *pgxpool.Pool, consumer *kgo.Client) {
	for {
		var all sync.WaitGroup
		consumer.PollFetches(ctx).EachPartition(func(partition kgo.FetchTopicPartition) {
			all.Go(func() {
				for _, record := range partition.Records {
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
			})
		})
		all.Wait()
	}
}
