// One handler, run in two ways: behind malote's sidecar, and in a hand-written Kafka consumer with an inbox.
//
//	handler serve   DATABASE_URL ADDRESS
//	handler consume DATABASE_URL BOOTSTRAP TOPIC
package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"
)

var ctx = context.Background()

type ping struct {
	N      int64
	Filler string
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func handle(tx pgx.Tx, event ping) error {
	_, err := tx.Exec(ctx, "INSERT INTO effects VALUES ($1, $2)", event.N, event.Filler)
	return err
}

func serve(db *pgxpool.Pool, address string) {
	http.HandleFunc("POST /events", func(_ http.ResponseWriter, r *http.Request) {
		var event struct{ Data ping }
		check(json.NewDecoder(r.Body).Decode(&event))
		check(pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
			var isNew bool
			if err := tx.QueryRow(ctx, "SELECT malote.admit($1)", r.Header.Get("Malote-Attempt")).Scan(&isNew); !isNew {
				return err
			}
			return handle(tx, event.Data)
		}))
	})
	check(http.ListenAndServe(address, nil))
}

func eventID(record *kgo.Record) string {
	for _, header := range record.Headers {
		if header.Key == "ce_id" {
			return string(header.Value)
		}
	}
	return ""
}

// consume handles the partitions of a fetch concurrently. The client commits offsets in the background.
func consume(db *pgxpool.Pool, bootstrap, topic string) {
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic))
	check(err)
	for {
		var partitions sync.WaitGroup
		client.PollFetches(ctx).EachPartition(func(partition kgo.FetchTopicPartition) {
			partitions.Go(func() {
				for _, record := range partition.Records {
					var event ping
					check(json.Unmarshal(record.Value, &event))
					check(pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
						added, err := tx.Exec(ctx, "INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING", eventID(record))
						if added.RowsAffected() == 0 {
							return err
						}
						return handle(tx, event)
					}))
				}
			})
		})
		partitions.Wait()
	}
}

func main() {
	config, err := pgxpool.ParseConfig(os.Args[2])
	check(err)
	config.MaxConns = 16
	db, err := pgxpool.NewWithConfig(ctx, config)
	check(err)
	if os.Args[1] == "serve" {
		serve(db, os.Args[3])
	} else {
		consume(db, os.Args[3], os.Args[4])
	}
}
