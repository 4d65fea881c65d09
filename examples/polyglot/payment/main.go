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

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
)

type payment struct {
	ID string `json:"id"`
}

func (p payment) MessageKey() string { return p.ID }

type received struct {
	payment
	Amount int64  `json:"amount"`
	From   string `json:"from"`
	To     string `json:"to"`
}

type (
	settled  struct{ payment }
	rejected struct{ payment }
	failed   struct{ payment }
)

func (received) MessageType() string { return "payment.received.v1" }
func (settled) MessageType() string  { return "payment.settled.v1" }
func (rejected) MessageType() string { return "payment.rejected.v1" }
func (failed) MessageType() string   { return "payment.failed.v1" }

type app struct {
	*malote.Service[pgx.Tx]
	pool *pgxpool.Pool
}

func respond(w http.ResponseWriter, status int, name, value string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(map[string]string{name: value})
}

// create stores a payment, its event and the response in one commit.
func (a app) create(w http.ResponseWriter, r *http.Request, tx pgx.Tx) error {
	var p received
	if json.NewDecoder(r.Body).Decode(&p) != nil || p.Amount <= 0 || p.Amount > 1e15 {
		respond(w, http.StatusBadRequest, "error", "expected amount, from and to")
		return nil
	}
	if err := tx.QueryRow(r.Context(), "INSERT INTO payments DEFAULT VALUES RETURNING id").Scan(&p.ID); err != nil {
		return err
	}
	respond(w, http.StatusAccepted, "id", p.ID)
	return a.Publish(r.Context(), tx, p)
}

func (a app) show(w http.ResponseWriter, r *http.Request) {
	var status string
	switch err := a.pool.QueryRow(r.Context(), "SELECT status FROM payments WHERE id = $1", r.PathValue("id")).Scan(&status); {
	case errors.Is(err, pgx.ErrNoRows):
		respond(w, http.StatusNotFound, "error", "no such payment")
	case err != nil:
		log.Print(err)
		respond(w, http.StatusInternalServerError, "error", "the query failed")
	default:
		respond(w, http.StatusOK, "status", status)
	}
}

// finish returns the handler of an outcome.
func finish[E malote.Message](status string) func(context.Context, pgx.Tx, E) error {
	return func(ctx context.Context, tx pgx.Tx, event E) error {
		_, err := tx.Exec(ctx, `WITH done AS (UPDATE payments SET status = $2 WHERE id = $1 AND status = 'CREATED' RETURNING id)
			INSERT INTO refused_changes SELECT $1, $2 WHERE NOT EXISTS (SELECT FROM done)`, event.MessageKey(), status)
		return err
	}
}

func main() {
	// without this timeout and that of requests, a server that hangs would fill the pool
	os.Setenv("PGCONNECT_TIMEOUT", "5")
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	a := app{malote.New("payment", malotepgx.Database(pool)), pool}
	a.Emits(received{})
	malote.On(a.Service, finish[settled]("SETTLED"))
	malote.On(a.Service, finish[rejected]("REJECTED"))
	malote.On(a.Service, finish[failed]("FAILED"))

	http.Handle("/events", a)
	http.Handle("POST /payment", a.Idempotent(a.create))
	http.HandleFunc("GET /payment/{id}", a.show)
	http.HandleFunc("GET /health", func(http.ResponseWriter, *http.Request) {})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), http.TimeoutHandler(http.DefaultServeMux, 10*time.Second, "")))
}
