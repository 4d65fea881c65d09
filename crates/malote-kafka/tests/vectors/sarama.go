//go:build ignore

// Prints the partitions that Sarama computes for a table of keys.
//
// To regenerate sarama.tsv, copy this file into an empty folder, and run there:
//
//	go mod init vectors && go get github.com/IBM/sarama@v1.43.3 && go run sarama.go > sarama.tsv
//
// One key a line: the key, its partition among 2, 6 and 1000 by NewHashPartitioner, then the same by NewReferenceHashPartitioner.
package main

import (
	"fmt"
	"log"

	"github.com/IBM/sarama"
)

func main() {
	partitioners := []sarama.Partitioner{sarama.NewHashPartitioner("t"), sarama.NewReferenceHashPartitioner("t")}
	for n := range 40 {
		key := fmt.Sprintf("%s%d", []string{"", "order-", "ação:", "a key that is longer than one block "}[n%4], n*7919)
		fmt.Print(key)
		for _, partitioner := range partitioners {
			for _, count := range []int32{2, 6, 1000} {
				partition, err := partitioner.Partition(&sarama.ProducerMessage{Key: sarama.StringEncoder(key)}, count)
				if err != nil {
					log.Fatal(err)
				}
				fmt.Printf("\t%d", partition)
			}
		}
		fmt.Println()
	}
}
