package business

import (
	"context"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.dev/bench/payments/must"
)

// DB is a pool or a transaction.
type DB interface {
	Exec(context.Context, string, ...any) (pgconn.CommandTag, error)
	QueryRow(context.Context, string, ...any) pgx.Row
}

// URL puts the name of a database into the variable STORE.
func URL(database string) string {
	return strings.Replace(os.Getenv("STORE"), "{service}", database, 1)
}

// Open allows ten connections, as malote does.
func Open(database string) *pgxpool.Pool {
	config := must.Get(pgxpool.ParseConfig(URL(database)))
	config.MaxConns = 10
	return must.Get(pgxpool.NewWithConfig(context.Background(), config))
}
