// The billing service: calls the payment provider outside any transaction, and records each result once.
package main

import (
	"context"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
)

type app struct {
	*malote.Service[pgx.Tx]
	pool *pgxpool.Pool
}

const changeStatus = `UPDATE payments SET status = $3, version = version + 1, changed_at = now()
	WHERE order_id = $1 AND status = $2 RETURNING *`

func recordAuthorisation(ctx context.Context, tx pgx.Tx, r result) (malote.Message, error) {
	insert := "INSERT INTO payments (order_id, amount, status, authorisation) VALUES ($1, $2, $3, $4)"
	if r.Code != "" {
		_, err := tx.Exec(ctx, insert, r.order, r.amount, "DECLINED", nil)
		return malote.Refused(authorise{}, r.Detail), err // Refuse would roll the row back
	}
	_, err := tx.Exec(ctx, insert, r.order, r.amount, "AUTHORISED", r.Authorisation)
	return malote.Done(authorise{}, hold{r.Authorisation}), err
}

func recordCapture(ctx context.Context, tx pgx.Tx, r result) (malote.None, error) {
	if r.Code != "" {
		return malote.None{}, malote.Refuse(r.Detail)
	}
	changed, err := markCaptured(ctx, tx, r.order, r.key)
	if err == nil && !changed {
		return malote.None{}, malote.Reject("the provider has captured a payment that is not authorised here")
	}
	return malote.None{}, err
}

// markCaptured returns false unless the payment was authorised.
func markCaptured(ctx context.Context, tx pgx.Tx, order, key string) (bool, error) {
	insert := "WITH changed AS (" + changeStatus + ") INSERT INTO captures SELECT order_id, authorisation, amount, $4 FROM changed"
	inserted, err := tx.Exec(ctx, insert, order, "AUTHORISED", "CAPTURED", key)
	return inserted.RowsAffected() == 1, err
}

func recordVoid(ctx context.Context, tx pgx.Tx, r result) (malote.None, error) {
	switch r.Code {
	case "":
		_, err := tx.Exec(ctx, changeStatus, r.order, "AUTHORISED", "VOIDED")
		return malote.None{}, err
	case "CAPTURED": // no hold remains
		return malote.None{}, nil
	default:
		return malote.None{}, malote.Refuse(r.Detail)
	}
}

func main() {
	// without this timeout and that of requests, a server that hangs would fill the pool
	os.Setenv("PGCONNECT_TIMEOUT", "5")
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	address := "127.0.0.1:" + os.Getenv("PORT")
	p := provider{url: os.Getenv("PROVIDER_URL"), webhook: "http://" + address + "/webhooks/refunds"}
	if p.url == "" {
		log.Print("PROVIDER_URL is not set; payments are simulated")
		p.url = "http://" + address + "/sandbox"
		http.HandleFunc("POST /sandbox/{call}", p.sandbox)
	}

	a := app{malote.New("billing", malotepgx.Database(pool)), pool}
	malote.CommandEffect(a.Service, authorise{}.Replies(), p.authorise, recordAuthorisation)
	malote.AnswerEffect(a.Service, p.capture, recordCapture)
	malote.AnswerEffect(a.Service, p.void, recordVoid)
	malote.CommandEffect(a.Service, refund{}.Replies(), p.refund, recordRefundRequest)

	http.Handle("/events", a)
	http.HandleFunc("POST /webhooks/refunds", a.webhook)
	http.HandleFunc("GET /health", func(http.ResponseWriter, *http.Request) {})
	log.Fatal(http.ListenAndServe(address, http.TimeoutHandler(http.DefaultServeMux, 10*time.Second, "")))
}
