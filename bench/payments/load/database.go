package main

import (
	"github.com/jackc/pgx/v5"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
)

// Each service has a database of its name.
var services = []string{"payment", "fraud", "ledger", "notification"}

// connect opens a connection that is left out of the statistics. It uses indexes even where a table is still empty.
func connect(database string) *pgx.Conn {
	config := must.Get(pgx.ParseConfig(business.URL(database)))
	config.RuntimeParams = map[string]string{
		"application_name":         "load",
		"pg_stat_statements.track": "none",
		"jit":                      "off",
		"enable_seqscan":           "off",
		"plan_cache_mode":          "force_generic_plan",
	}
	return must.Get(pgx.ConnectConfig(ctx, config))
}

func execute(database string, statements ...string) {
	db := connect(database)
	defer db.Close(ctx)
	for _, statement := range statements {
		must.Get(db.Exec(ctx, statement))
	}
}

func queryNumber(database, query string) (n int64) {
	db := connect(database)
	defer db.Close(ctx)
	must.Do(db.QueryRow(ctx, query).Scan(&n))
	return n
}
