// One handler, run in three ways: behind malote's sidecar, in a hand-written Kafka consumer with an inbox, and behind a
// forwarder, which adds only the HTTP request to that consumer.
//
//	handler serve   DATABASE_URL ADDRESS
//	handler consume DATABASE_URL BOOTSTRAP TOPIC
//	handler forward ADDRESS      BOOTSTRAP TOPIC
package main

import (
	"bytes"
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

func handleOnce(db *pgxpool.Pool, id string, event ping) {
	check(pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		added, err := tx.Exec(ctx, "INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING", id)
		if added.RowsAffected() == 0 {
			return err
		}
		return handle(tx, event)
	}))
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
	http.HandleFunc("POST /forwarded/{id}", func(_ http.ResponseWriter, r *http.Request) {
		var event ping
		check(json.NewDecoder(r.Body).Decode(&event))
		handleOnce(db, r.PathValue("id"), event)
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
func consume(bootstrap, topic string, process func(*kgo.Record)) {
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic))
	check(err)
	for {
		var partitions sync.WaitGroup
		client.PollFetches(ctx).EachPartition(func(partition kgo.FetchTopicPartition) {
			partitions.Go(func() { partition.EachRecord(process) })
		})
		partitions.Wait()
	}
}

func connect(url string) *pgxpool.Pool {
	config, err := pgxpool.ParseConfig(url)
	check(err)
	config.MaxConns = 16
	db, err := pgxpool.NewWithConfig(ctx, config)
	check(err)
	return db
}

func main() {
	switch os.Args[1] {
	case "serve":
		serve(connect(os.Args[2]), os.Args[3])
	case "consume":
		db := connect(os.Args[2])
		consume(os.Args[3], os.Args[4], func(record *kgo.Record) {
			var event ping
			check(json.Unmarshal(record.Value, &event))
			handleOnce(db, eventID(record), event)
		})
	case "forward":
		client := http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}}
		consume(os.Args[3], os.Args[4], func(record *kgo.Record) {
			url := "http://" + os.Args[2] + "/forwarded/" + eventID(record)
			response, err := client.Post(url, "application/json", bytes.NewReader(record.Value))
			check(err)
			check(response.Body.Close())
		})
	}
}
