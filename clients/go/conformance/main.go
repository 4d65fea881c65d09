// The application of clients/conformance/README.md.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/lib/pq"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
	"malote.invalid/malote/malotesql"
)

const connections = 10

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func onPgx(url string, hasPooler bool) http.Handler {
	config := must(pgxpool.ParseConfig(url))
	config.MaxConns = connections
	if hasPooler {
		config.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeExec
	}
	pool := must(pgxpool.NewWithConfig(context.Background(), config))
	return app[pgx.Tx]{
		Service:  malote.New("conformance", malotepgx.Database(pool)),
		begin:    pool.Begin,
		commit:   pgx.Tx.Commit,
		rollback: pgx.Tx.Rollback,
		query: func(ctx context.Context, tx pgx.Tx, statement string, args ...any) row {
			return tx.QueryRow(ctx, statement, args...)
		},
		exec: func(ctx context.Context, tx pgx.Tx, statement string, args ...any) error {
			_, err := tx.Exec(ctx, statement, args...)
			return err
		},
	}.routes()
}

func onSQL(url string) http.Handler {
	db := sql.OpenDB(malotesql.Guard(must(pq.NewConnector(url))))
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	return app[*sql.Tx]{
		Service:  malote.New("conformance", malotesql.Database(db)),
		begin:    func(ctx context.Context) (*sql.Tx, error) { return db.BeginTx(ctx, nil) },
		commit:   func(tx *sql.Tx, _ context.Context) error { return tx.Commit() },
		rollback: func(tx *sql.Tx, _ context.Context) error { return tx.Rollback() },
		query: func(ctx context.Context, tx *sql.Tx, statement string, args ...any) row {
			return tx.QueryRowContext(ctx, statement, args...)
		},
		exec: func(ctx context.Context, tx *sql.Tx, statement string, args ...any) error {
			_, err := tx.ExecContext(ctx, statement, args...)
			return err
		},
	}.routes()
}

func main() {
	var routes http.Handler
	switch url := os.Getenv("DATABASE_URL"); os.Args[1] {
	case "pgx":
		routes = onPgx(url, os.Getenv("CONFORMANCE_POOLER") == "1")
	case "sql":
		routes = onSQL(url)
	case "generated":
		routes = withGeneratedSagas(url)
	default:
		log.Fatalf("unknown adapter %q", os.Args[1])
	}
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	fmt.Println("listening on", listener.Addr().(*net.TCPAddr).Port)
	log.Fatal(http.Serve(listener, routes))
}
