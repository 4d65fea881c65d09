package main

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"malote.dev/bench/payments/must"
)

// A transaction gets an id when it writes, so the ids count commits. PostgreSQL 18 has no wal_sync: it is 0 there.
const serverCounters = `SELECT pg_snapshot_xmax(pg_current_snapshot())::text::float8, coalesce((to_jsonb(w) ->> 'wal_sync')::float8, 0),
	pg_current_wal_insert_lsn() - '0/0' FROM pg_stat_wal AS w`

const countConnections = `SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend' AND application_name <> 'load'`

// counters returns values that only grow. CPU is in milliseconds; the watcher's backend counts as the client's.
func (t *turn) counters(server *pgx.Conn) map[string]float64 {
	watching := cpu(fmt.Sprint(t.watcher.db.PgConn().PID()))
	all := map[string]float64{"cpu.client": cpu("self") + watching, "cpu.postgres": -watching, "cpu": -watching}
	for kind, pids := range t.processes.withBackends() {
		used := cpu(pids...)
		all["cpu."+kind] += used
		all["cpu"] += used
	}

	machine := strings.Fields(string(must.Get(os.ReadFile("/proc/stat"))))
	all["cpu.idle"], all["cpu.stolen"] = sumTicks(machine[4:6]), sumTicks(machine[8:9])
	all["context_switches"] = must.Get(strconv.ParseFloat(machine[slices.Index(machine, "ctxt")+1], 64))

	var commits, fsyncs, wal float64
	must.Do(server.QueryRow(ctx, serverCounters).Scan(&commits, &fsyncs, &wal))
	all["commits"], all["fsyncs"], all["wal_bytes"] = commits, fsyncs, wal
	return all
}

// gauges returns values of this moment. Memory is resident; pages that PostgreSQL's processes share count once.
func (t *turn) gauges(server *pgx.Conn) map[string]float64 {
	var connections float64
	must.Do(server.QueryRow(ctx, countConnections).Scan(&connections))
	all := map[string]float64{"connections": connections, "pending_notices": float64(pendingNotices())}
	for kind, pids := range t.processes.withBackends() {
		field := "Rss"
		if kind == "postgres" {
			field = "Pss"
		}
		all["mb."+kind] = megabytes(field, pids)
	}
	return all
}
