// The service {{name}}. Run it with `malote dev`.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
)

// Messages with the same topic and key are handled in order.
const topic = "greetings"

type GreetingRequested struct {
	Name string `json:"name"`
}

func (GreetingRequested) MessageType() string  { return "greeting.requested.v1" }
func (GreetingRequested) MessageTopic() string { return topic }
func (e GreetingRequested) MessageKey() string { return e.Name }

type GreetingSent struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

func (GreetingSent) MessageType() string  { return "greeting.sent.v1" }
func (GreetingSent) MessageTopic() string { return topic }
func (e GreetingSent) MessageKey() string { return e.Name }

type app struct{ *malote.Service[pgx.Tx] }

// greet writes a row and publishes an event. Both commit together, once.
func (a app) greet(ctx context.Context, tx pgx.Tx, event GreetingRequested) error {
	text := "Hello, " + event.Name + "!"
	if _, err := tx.Exec(ctx, "INSERT INTO greetings (name, text) VALUES ($1, $2)", event.Name, text); err != nil {
		return err
	}
	return a.Publish(ctx, tx, GreetingSent{Name: event.Name, Text: text})
}

// requestGreeting runs once for each Idempotency-Key.
func (a app) requestGreeting(w http.ResponseWriter, r *http.Request, tx pgx.Tx) error {
	var event GreetingRequested
	if json.NewDecoder(r.Body).Decode(&event) != nil || strings.TrimSpace(event.Name) == "" {
		http.Error(w, `expected a body such as {"name": "Ada"}`, http.StatusBadRequest)
		return nil
	}
	w.WriteHeader(http.StatusAccepted)
	return a.Publish(r.Context(), tx, event)
}

func newApp(ctx context.Context) (app, error) {
	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return app{}, err
	}
	// Under a backlog, up to 100 events share a transaction.
	a := app{malote.New("{{name}}", malotepgx.Database(pool), malote.DefaultBatch(100))}
	a.Emits(GreetingRequested{})
	a.Emits(GreetingSent{}, malote.Terminal())
	malote.On(a.Service, a.greet, malote.Emits(GreetingSent{}), malote.CannotFail())
	_, err = pool.Exec(ctx, "CREATE TABLE IF NOT EXISTS greetings (name text NOT NULL, text text NOT NULL)")
	return a, err
}

func main() {
	if os.Getenv("DATABASE_URL") == "" || os.Getenv("PORT") == "" {
		log.Fatal("run `malote dev`, or set DATABASE_URL and PORT")
	}
	a, err := newApp(context.Background())
	if err != nil {
		log.Fatal(err)
	}
	http.Handle("/events", a)
	http.Handle("POST /greetings", a.Idempotent(a.requestGreeting))
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
