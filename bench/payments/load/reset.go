package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/redis/go-redis/v9"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"malote.dev/bench/payments/must"
)

// Payments go among this many accounts: a0, a1, …
const accounts = 1000

const dropSchemas = `DO $$ BEGIN
	PERFORM pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid();
	EXECUTE (SELECT format('DROP SCHEMA %s CASCADE', string_agg(quote_ident(nspname), ', '))
		FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema$)');
	CREATE SCHEMA public;
END $$`

// emptyDatabase keeps an existing database, because a new one has hundreds of files to sync.
func emptyDatabase(name string) {
	if queryNumber("postgres", "SELECT count(*) FROM pg_database WHERE datname = '"+name+"'") == 0 {
		execute("postgres", "CREATE DATABASE "+name)
		return
	}
	// most turns leave `dbos` or `log` unused
	if queryNumber(name, "SELECT count(*) FROM pg_stat_user_tables") == 0 {
		return
	}
	// otherwise autovacuum would clean the catalogs during a measurement
	execute(name, dropSchemas, "VACUUM")
}

// resetDatabases leaves only the example's tables, with accounts that never run out of money.
func resetDatabases(schemas string) {
	execute("postgres", "CREATE EXTENSION IF NOT EXISTS pg_stat_statements")
	var all sync.WaitGroup
	for _, name := range append([]string{"dbos", "log"}, services...) {
		all.Go(func() {
			emptyDatabase(name)
			if slices.Contains(services, name) {
				execute(name, string(must.Get(os.ReadFile(filepath.Join(schemas, name+".sql")))))
			}
		})
	}
	all.Wait()
	execute("ledger", "UPDATE accounts SET opening = 1e12, balance = 1e12",
		fmt.Sprintf("INSERT INTO accounts SELECT 'a' || n, 1e12, 1e12 FROM generate_series(0, %d) AS n", accounts-1))
	execute("postgres", "CHECKPOINT")
}

func resetRedis() {
	must.Do(redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS")}).FlushAll(ctx).Err())
}

func resetBroker() {
	kafka := kadm.NewClient(must.Get(kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA")))))
	must.Get(kafka.DeleteGroups(ctx, must.Get(kafka.ListGroups(ctx)).Groups()...))
	must.Get(kafka.DeleteTopics(ctx, must.Get(kafka.ListTopics(ctx)).Names()...))
}
