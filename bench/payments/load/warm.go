package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"malote.dev/bench/payments/must"
)

// warmBroker sends and fetches single records. A cold broker needs several times the CPU, and would slow the first turn.
func warmBroker(length time.Duration) {
	const topic, often, maxRecords = "warm", 100 * time.Millisecond, 1_000_000
	broker := kgo.SeedBrokers(os.Getenv("KAFKA"))
	producer := must.Get(kgo.NewClient(broker, kgo.ProducerLinger(0), kgo.ProducerBatchCompression(kgo.Lz4Compression())))
	defer producer.Close()
	must.Get(kadm.NewClient(producer).CreateTopics(ctx, 6, 1, nil, topic))
	consumer := must.Get(kgo.NewClient(broker, kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic),
		kgo.FetchMaxWait(often), kgo.AutoCommitInterval(often), kgo.MetadataMinAge(often),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.DisableFetchSessions()))
	defer consumer.Close()

	limited, cancel := context.WithTimeout(ctx, length)
	defer cancel()
	for n := 0; n < maxRecords && limited.Err() == nil; n++ {
		producer.ProduceSync(limited, &kgo.Record{Topic: topic, Key: fmt.Append(nil, n), Value: make([]byte, 300)})
		consumer.PollFetches(limited)
	}
}
