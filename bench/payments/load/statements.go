package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/jackc/pgx/v5"

	"malote.dev/bench/payments/must"
)

// statement is a row of pg_stat_statements.
type statement struct {
	Database                   string
	Calls, Milliseconds, Pages float64
	Rows                       float64
	Text                       string
}

type statements []statement

func resetStatements(server *pgx.Conn) {
	must.Get(server.Exec(ctx, `SELECT pg_stat_statements_reset()`))
}

func listStatements(server *pgx.Conn) statements {
	rows := must.Get(server.Query(ctx, `SELECT datname, calls, total_exec_time, shared_blks_hit + shared_blks_read, rows,
			left(trim(regexp_replace(regexp_replace(query, '--[^\n]*', '', 'g'), '\s+', ' ', 'g')), 200)
		FROM pg_stat_statements JOIN pg_database d ON d.oid = dbid WHERE toplevel AND datname <> 'postgres' ORDER BY 1, 2 DESC`))
	return must.Get(pgx.CollectRows(rows, pgx.RowToStructByPos[statement]))
}

func (all statements) calls() (sum float64) {
	for _, s := range all {
		sum += s.Calls
	}
	return sum
}

// write lists what each statement costs per payment.
func (all statements) write(path string, payments float64) {
	var text strings.Builder
	text.WriteString("database\tcalls\trun µs\tpages\trows\tstatement\n")
	for _, s := range all {
		fmt.Fprintf(&text, "%s\t%.3f\t%.0f\t%.1f\t%.2f\t%s\n",
			s.Database, s.Calls/payments, 1e3*s.Milliseconds/payments, s.Pages/payments, s.Rows/payments, s.Text)
	}
	must.Do(os.MkdirAll(filepath.Dir(path), 0o755))
	must.Do(os.WriteFile(path, []byte(text.String()), 0o644))
}
