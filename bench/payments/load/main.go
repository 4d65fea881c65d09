// The load generator for all contestants, and what prepares and evaluates their turns. ../measure calls it.
//
//	load warm SECONDS         sends records through Kafka, so that its JVM compiles the hot paths
//	load reset SCHEMAS        empties the databases, the topics and Redis
//	load fill ROWS            puts old rows into malote's outboxes and inboxes
//	load delay ADDRESS SERVER runs a TCP proxy that adds 1 ms to each round trip
//	load ping URL             prints the median round trip to a database
//	load turn FLAG… CASE…     measures a running contestant, checks its data, and appends the results
//	load report RESULTS       prints them as Markdown
//
// The variables STORE, KAFKA and REDIS name the servers, and NOTICES the folder of the notices.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync"
	"time"

	"malote.dev/bench/payments/must"
)

var ctx = context.Background()

func main() {
	log.SetFlags(0)
	if len(os.Args) < 3 {
		log.Fatal("usage: load warm|reset|fill|delay|ping|turn|report ARGUMENT…")
	}
	switch command, args := os.Args[1], os.Args[2:]; command {
	case "warm":
		warmBroker(must.Get(time.ParseDuration(args[0] + "s")))
	case "reset":
		var all sync.WaitGroup
		all.Go(resetRedis)
		all.Go(resetBroker)
		resetDatabases(args[0])
		all.Wait()
	case "fill":
		fill(must.Get(strconv.Atoi(args[0])))
	case "delay":
		runDelayProxy(args[0], args[1])
	case "ping":
		fmt.Printf("%.2f ms\n", medianRoundTrip(args[0]))
	case "turn":
		parseTurn(args).run()
	case "report":
		report(readResults(args[0]))
	default:
		log.Fatalf("unknown command: %s", command)
	}
}
