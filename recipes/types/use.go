// Delivers the order on standard input, and prints what the handler has received.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
)

func (OrderPlacedV1) MessageType() string  { return "order.placed.v1" }
func (OrderPlacedV1) MessageTopic() string { return "orders" }
func (e OrderPlacedV1) MessageKey() string { return e.ID }

func main() {
	var order OrderPlacedV1
	if err := json.NewDecoder(os.Stdin).Decode(&order); err != nil {
		log.Fatal(err)
	}
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	service := malote.New("go", malotepgx.Database(pool), malote.InsecureSkipVerify())
	malote.On(service, func(_ context.Context, _ pgx.Tx, received OrderPlacedV1) error {
		return json.NewEncoder(os.Stdout).Encode(received)
	})
	if _, err := service.TestDeliver(context.Background(), order); err != nil {
		log.Fatal(err)
	}
}
