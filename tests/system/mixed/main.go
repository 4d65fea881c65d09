// The four payment services, each both hand-written and with malote, for the tests of docs/takeover.md.
//
//	mixed old SERVICE      the hand-written service
//	mixed relay SERVICE    its relay
//	mixed new SERVICE      its replacement, behind a sidecar
package main

import (
	"context"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"

	"github.com/jackc/pgx/v5/pgxpool"
)

func main() {
	role := os.Args[1]
	name := os.Args[2]
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	switch role {
	case "old":
		runOld(ctx, name, pool)
	case "relay":
		runRelay(ctx, pool)
	case "new":
		runNew(ctx, name, pool)
	default:
		log.Fatalf("there is no role %s", role)
	}
}

// serveHealth also serves whatever else the default mux has.
func serveHealth() {
	http.HandleFunc("GET /health", func(http.ResponseWriter, *http.Request) {})
	go func() { log.Fatal(http.ListenAndServe(os.Getenv("HTTP"), nil)) }()
}
