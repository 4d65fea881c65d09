// The payment service: accepts payments, and records how they end.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

type payment struct {
	ID     string `json:"id"`
	Amount int64  `json:"amount"`
	From   string `json:"from"`
	To     string `json:"to"`
}

var statusOf = map[string]string{"payment.settled.v1": "SETTLED", "payment.rejected.v1": "REJECTED", "payment.failed.v1": "FAILED"}

// create stores a payment and its event in one commit. A repeated Idempotency-Key gets the first payment's ID.
func create(tx pgx.Tx, r *http.Request) (int, any, error) {
	var p payment
	ctx, key := r.Context(), r.Header.Get("Idempotency-Key")
	if json.NewDecoder(r.Body).Decode(&p) != nil || p.Amount <= 0 || p.Amount > 1e15 || key == "" {
		return http.StatusBadRequest, map[string]string{"error": "expected an Idempotency-Key, and amount, from and to"}, nil
	}
	err := tx.QueryRow(ctx, "INSERT INTO payments (idempotency_key) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id", key).Scan(&p.ID)
	if errors.Is(err, pgx.ErrNoRows) {
		err = tx.QueryRow(ctx, "SELECT id FROM payments WHERE idempotency_key = $1", key).Scan(&p.ID)
	} else if err == nil {
		_, err = tx.Exec(ctx, `SELECT malote.publish('payment.received.v1', $1::json, $2, headers => '{"source": "payment"}')`, p, p.ID)
	}
	return http.StatusAccepted, map[string]string{"id": p.ID}, err
}

func show(tx pgx.Tx, r *http.Request) (int, any, error) {
	var status string
	err := tx.QueryRow(r.Context(), "SELECT status FROM payments WHERE id = $1", r.PathValue("id")).Scan(&status)
	if errors.Is(err, pgx.ErrNoRows) {
		return http.StatusNotFound, map[string]string{"error": "no such payment"}, nil
	}
	return http.StatusOK, map[string]string{"status": status}, err
}

// finish handles the sidecar's requests.
func finish(tx pgx.Tx, r *http.Request) (int, any, error) {
	var event struct {
		Type string
		Data payment
	}
	var isNew bool
	err := json.NewDecoder(r.Body).Decode(&event)
	if err == nil {
		err = tx.QueryRow(r.Context(), "SELECT malote.admit($1)", r.Header.Get("Malote-Attempt")).Scan(&isNew)
	}
	if isNew {
		_, err = tx.Exec(r.Context(), `WITH done AS (UPDATE payments SET status = $2 WHERE id = $1 AND status = 'CREATED' RETURNING id)
			INSERT INTO refused_changes SELECT $1, $2 WHERE NOT EXISTS (SELECT FROM done)`, event.Data.ID, statusOf[event.Type])
	}
	return http.StatusOK, nil, err
}

func main() {
	// without this timeout and that of requests, a server that hangs would fill the pool
	os.Setenv("PGCONNECT_TIMEOUT", "5")
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	// runs a handler in a transaction, and responds after the commit
	route := func(pattern string, handle func(pgx.Tx, *http.Request) (int, any, error)) {
		http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			var status int
			var body any
			run := func(tx pgx.Tx) (err error) { status, body, err = handle(tx, r); return }
			if err := pgx.BeginFunc(r.Context(), pool, run); err != nil {
				log.Print(err)
				status, body = http.StatusInternalServerError, nil
			}
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			json.NewEncoder(w).Encode(body)
		})
	}
	route("POST /payment", create)
	route("GET /payment/{id}", show)
	route("POST /events", finish)
	http.HandleFunc("GET /health", func(http.ResponseWriter, *http.Request) {})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), http.TimeoutHandler(http.DefaultServeMux, 10*time.Second, "")))
}
