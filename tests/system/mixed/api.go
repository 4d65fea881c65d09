package main

import (
	"encoding/json"
	"log"
	"net/http"
	"os"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// serveAPI accepts payments, if this process has the customers' address. A payment's ID is its idempotency key.
func serveAPI(pool *pgxpool.Pool, emit emitter) {
	address := os.Getenv("API")
	if address == "" {
		return
	}
	api := http.NewServeMux()
	api.HandleFunc("POST /payment", func(w http.ResponseWriter, r *http.Request) {
		var p Payment
		if err := json.NewDecoder(r.Body).Decode(&p); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		p.ID = r.Header.Get("Idempotency-Key")
		ctx := r.Context()
		if err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error { return accept(ctx, tx, p, emit) }); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.WriteHeader(http.StatusAccepted)
	})
	go func() { log.Fatal(http.ListenAndServe(address, api)) }()
}
