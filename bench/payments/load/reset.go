package main

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/redis/go-redis/v9"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"malote.dev/bench/payments/must"
)

// Payments go among this many accounts: a0, a1, …
const accounts = 1000

// resetDatabases creates the databases anew, with the example's schemas and accounts that never run out of money.
func resetDatabases(schemas string) {
	execute("postgres", "CREATE EXTENSION IF NOT EXISTS pg_stat_statements")
	for _, name := range append([]string{"dbos", "log"}, services...) {
		execute("postgres", "DROP DATABASE IF EXISTS "+name+" WITH (FORCE)", "CREATE DATABASE "+name)
	}
	for _, name := range services {
		execute(name, string(must.Get(os.ReadFile(filepath.Join(schemas, name+".sql")))))
	}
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
