package main

import (
	_ "embed"
	"fmt"
	"sync"

	"github.com/jackc/pgx/v5"

	"malote.dev/bench/payments/must"
)

//go:embed fill.sql
var fillSQL string

const listFilledPartitions = `SELECT inhrelid::regclass::text FROM pg_inherits
	WHERE inhparent IN ('malote.outbox'::regclass, 'malote.inbox'::regclass) AND pg_relation_size(inhrelid) > 0`

// fill puts so many rows into the outbox and into the inbox of each service. malote's tables must exist.
func fill(rows int) {
	var all sync.WaitGroup
	for _, service := range services {
		all.Go(func() {
			execute(service, fmt.Sprintf("SET bench.rows = %d", rows), fillSQL)
			vacuumFilled(service)
		})
	}
	all.Wait()
	execute("postgres", "CHECKPOINT")
}

// vacuumFilled does now what autovacuum would do during the measurement. Like autovacuum, it leaves empty tables alone.
func vacuumFilled(service string) {
	db := connect(service)
	defer db.Close(ctx)
	for _, partition := range must.Get(pgx.CollectRows(must.Get(db.Query(ctx, listFilledPartitions)), pgx.RowTo[string])) {
		must.Get(db.Exec(ctx, "VACUUM ANALYZE "+partition))
	}
}
