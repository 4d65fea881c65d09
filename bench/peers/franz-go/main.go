// One handler that writes a row and publishes an event, run in three ways: behind malote's sidecar, in a hand-written Kafka
// consumer with an inbox and an outbox, and behind a forwarder, which adds only the HTTP request to that consumer.
//
//	handler declare SERVICE      TOPIC     BATCH
//	handler serve   SERVICE      TOPIC     BATCH DATABASE_URL ADDRESS
//	handler receive DATABASE_URL ADDRESS   [BOOTSTRAP]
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
	Key    string `json:"key"`
	N      int64  `json:"n"`
	Filler string `json:"filler"`
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func writeEffect(ctx context.Context, tx pgx.Tx, event ping) error {
	_, err := tx.Exec(ctx, "INSERT INTO effects VALUES ($1, $2)", event.N, event.Filler)
	return err
}

func handleOnce(db *pgxpool.Pool, id string, event ping) {
	check(pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		added, err := tx.Exec(ctx, "INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING", id)
		if added.RowsAffected() == 0 {
			return err
		}
		if err := writeEffect(ctx, tx, event); err != nil {
			return err
		}
		_, err = tx.Exec(ctx, "INSERT INTO outbox (type, payload, key) VALUES ($1, $2, $3)", "pong.v1", event, event.Key)
		return err
	}))
}

func receive(db *pgxpool.Pool, address string) {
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
	case "declare":
		_, err := os.Stdout.Write(service(nil, os.Args[2], os.Args[3], os.Args[4]).Declaration())
		check(err)
	case "serve":
		check(http.ListenAndServe(os.Args[6], service(connect(os.Args[5]), os.Args[2], os.Args[3], os.Args[4])))
	case "receive":
		db := connect(os.Args[2])
		if len(os.Args) > 4 {
			startRelay(db, os.Args[4])
		} else {
			createOutbox(db)
		}
		receive(db, os.Args[3])
	case "consume":
		db := connect(os.Args[2])
		startRelay(db, os.Args[3])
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
