package malote_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"log/slog"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/lib/pq"

	"malote.invalid/malote"
	"malote.invalid/malote/malotesql"
)

func TestGuardRefusesOnlyTheEndOfAHandlersTransaction(t *testing.T) {
	address := createDatabase(t)
	for _, connector := range []driver.Connector{must(pq.NewConnector(address)), stdlib.GetConnector(*must(pgx.ParseConfig(address)))} {
		pool := sql.OpenDB(malotesql.Guard(connector))
		defer pool.Close()
		pool.SetMaxOpenConns(1)
		prepared := must(pool.Prepare("SELECT $1::int"))
		for statement, ends := range map[string]bool{
			"ROLLBACK": true, "/* x */ End Work;": true, "SELECT 1; abort; SELECT 2": true, "COMMIT AND CHAIN -- x": true,
			"SAVEPOINT s; ROLLBACK WORK TO s": false, `SELECT '; commit;', E'\'; commit;' AS "; commit;"`: false,
			"DO $a$ BEGIN PERFORM $$; commit;$$; END; $a$": false,
		} {
			var next error
			err := handle(t, malotesql.Database(pool), func(tx *sql.Tx) error {
				must(tx.Stmt(prepared).Exec(1))
				tx.Exec(statement)
				next = errorOf(tx.Exec("SELECT 1"))
				return nil
			})
			expect(t, []any{statement, next != nil, err != nil}, []any{statement, ends, ends})
			must(pool.Exec("BEGIN; COMMIT"))
		}
	}
}

// expiring is a context whose deadline passes when the test says so.
type expiring struct {
	context.Context
	err error
}

func (c *expiring) Err() error { return c.err }

func TestGuardReportsASavepointThatOutlivesItsDeadline(t *testing.T) {
	pool := sql.OpenDB(malotesql.Guard(must(pq.NewConnector(createDatabase(t)))))
	defer pool.Close()
	for _, c := range []struct {
		last       string
		err        error
		isReported bool
	}{
		{"SELECT 1", context.DeadlineExceeded, true},
		{"SAVEPOINT later; ROLLBACK TO later", context.DeadlineExceeded, true},
		{"SELECT 1", context.Canceled, false},
		{"ROLLBACK TO SAVEPOINT sp1", context.DeadlineExceeded, false},
		{"release sp1;", context.DeadlineExceeded, false},
	} {
		var log strings.Builder
		s := malote.New("billing", malotesql.Database(pool), malote.Logger(slog.New(slog.NewTextHandler(&log, nil))))
		malote.On(s, func(ctx context.Context, tx *sql.Tx, _ placed) error {
			limited := &expiring{Context: context.WithoutCancel(ctx)}
			must(tx.ExecContext(limited, "SAVEPOINT sp1"))
			limited.err = c.err
			return errorOf(tx.ExecContext(ctx, c.last))
		})
		must(s.TestDeliver(t.Context(), placed{"o"}))
		expect(t, []any{c, strings.Contains(log.String(), "savepoint")}, []any{c, c.isReported})
	}
}
