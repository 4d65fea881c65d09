// Sarama at its defaults: sends each line `KEY ID VALUE` of its input to a topic.
//
//	sarama BOOTSTRAP TOPIC
package main

import (
	"bufio"
	"log"
	"os"
	"strings"

	"github.com/IBM/sarama"
)

func main() {
	producer, err := sarama.NewSyncProducer([]string{os.Args[1]}, nil)
	must(err)
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		fields := strings.SplitN(lines.Text(), " ", 3)
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{
			Topic: os.Args[2],
			Key:   sarama.StringEncoder(fields[0]),
			Value: sarama.StringEncoder(fields[2]),
			Headers: []sarama.RecordHeader{
				{Key: []byte("event-id"), Value: []byte(fields[1])},
				{Key: []byte("event-type"), Value: []byte("order.placed.v1")},
				{Key: []byte("tenant-id"), Value: []byte("t1")},
			},
		})
		must(err)
	}
	must(lines.Err())
	must(producer.Close())
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
