// Publishes with pgx and lib/pq. check.py describes the arguments.
package main

import (
	"context"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	_ "github.com/lib/pq"
)

var (
	payload       = []byte(os.Args[1])
	binary        = must(hex.DecodeString(os.Args[2]))
	binaryHeaders = os.Args[3]
	key           = "o1"
	headersJSON   = must(json.Marshal(map[string]string{"source": "shop"}))
	dueAt         = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC).Local()
)

func withPgx(ctx context.Context, tx pgx.Tx, id string) {
	_, err := tx.Exec(ctx,
		"SELECT malote.publish('order.placed.v1', $1, $2, id => $3, headers => $4, due_at => $5)",
		string(payload), key, id, string(headersJSON), dueAt)
	check(err)
	must(tx.Exec(ctx, "SELECT malote.publish('scan.v1', $1::bytea, headers => $2)", binary, binaryHeaders))
	check(tx.Commit(ctx))
	fmt.Println(id)
}

func withPq(ctx context.Context, tx *sql.Tx, id string) {
	_, err := tx.ExecContext(ctx,
		"SELECT malote.publish('order.placed.v1', $1, $2, id => $3, headers => $4, due_at => $5)",
		string(payload), key, id, string(headersJSON), dueAt)
	check(err)
	must(tx.ExecContext(ctx, "SELECT malote.publish('scan.v1', $1::bytea, headers => $2)", binary, binaryHeaders))
	check(tx.Commit())
	fmt.Println(id)
}

func main() {
	ctx, url := context.Background(), os.Getenv("DATABASE_URL")
	for _, mode := range []string{"cache_statement", "cache_describe", "describe_exec", "exec", "simple_protocol"} {
		db := must(pgx.Connect(ctx, url+"?default_query_exec_mode="+mode))
		withPgx(ctx, must(db.Begin(ctx)), "pgx "+mode)
		check(db.Close(ctx))
	}
	for _, mode := range []string{"binary_parameters=no", "binary_parameters=yes"} {
		db := must(sql.Open("postgres", url+"?sslmode=disable&"+mode))
		withPq(ctx, must(db.Begin()), "lib/pq "+mode)
		check(db.Close())
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
