package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

const retryPause = 200 * time.Millisecond

// connect keeps Sarama's default partitioner and assignor, neither of which is malote's.
func connect() sarama.Client {
	config := sarama.NewConfig()
	config.Version = sarama.V3_6_0_0
	config.Net.ReadTimeout = 15 * time.Second
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Consumer.MaxWaitTime = 100 * time.Millisecond
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 200 * time.Millisecond
	config.Consumer.Group.Session.Timeout = 6 * time.Second
	config.Consumer.Group.Heartbeat.Interval = time.Second
	config.Consumer.Group.Rebalance.Retry.Backoff = retryPause
	client, err := sarama.NewClient(strings.Split(os.Getenv("KAFKA"), ","), config)
	if err != nil {
		log.Fatal(err)
	}
	return client
}

// retry reports whether work has succeeded before the context ended.
func retry(ctx context.Context, work func() error) bool {
	for ctx.Err() == nil {
		err := work()
		if err == nil {
			return true
		}
		log.Print(err)
		time.Sleep(retryPause)
	}
	return false
}
