package malote_test

import (
	"context"
	"database/sql"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/lib/pq"

	"malote.invalid/malote"
	"malote.invalid/malote/malotesql"
)

func TestNoBatchOnDatabaseSQLRecoversFromItsLockTimeout(t *testing.T) {
	address := createDatabase(t)
	other := must(pgx.Connect(t.Context(), address))
	defer other.Close(t.Context())
	must(other.Exec(t.Context(), "SELECT pg_advisory_lock(2)"))
	must(other.Exec(t.Context(), "CREATE TABLE once (n int UNIQUE)"))
	const duplicate = "INSERT INTO once VALUES (1), (1) RETURNING n"
	const lock = "SELECT pg_advisory_xact_lock(n)::text FROM generate_series(1, 2) n"
	expect := func(status int, pool *sql.DB, work func(*sql.Tx)) {
		t.Helper()
		s := malote.New("billing", malotesql.Database(pool), malote.InsecureSkipVerify(), malote.Logger(slog.New(slog.DiscardHandler)))
		malote.On(s, func(_ context.Context, tx *sql.Tx, _ placed) error {
			tx.Exec("SAVEPOINT s")
			work(tx)
			tx.Exec("ROLLBACK TO s")
			return nil
		}, malote.Batch(2))
		for range 2 { // the ordinary opening call, and the fast one
			var body string
			must(0, other.QueryRow(t.Context(), `SELECT json_agg(json_build_object('type', 'placed.v1', 'data', json_build_object('Order', n::text),
				'maloteattempt', malote.test_token('billing', gen_random_uuid(), 'placed.v1', n::text)))::text FROM generate_series(1, 2) n`).Scan(&body))
			w := httptest.NewRecorder()
			s.ServeHTTP(w, httptest.NewRequest("POST", "/events", strings.NewReader(body)))
			if w.Code != status {
				t.Errorf("%T: status %d", pool.Driver(), w.Code)
			}
		}
	}
	hasNoLimit := func(tx *sql.Tx) {
		var limit string
		if tx.QueryRow("SHOW lock_timeout").Scan(&limit); limit != "0" {
			t.Errorf("an unseen timeout of %q", limit)
		}
	}
	for _, pool := range []*sql.DB{
		sql.OpenDB(malotesql.Guard(must(pq.NewConnector(address)))),
		sql.OpenDB(malotesql.Guard(stdlib.GetConnector(*other.Config()))),
	} {
		defer pool.Close()
		expect(204, pool, func(*sql.Tx) {})
		expect(204, pool, func(tx *sql.Tx) { tx.Exec("SELECT 1 / 0") })
		expect(204, pool, func(tx *sql.Tx) { must(tx.Prepare(duplicate)).Exec() })
		expect(204, pool, func(tx *sql.Tx) { must(tx.Prepare(duplicate)).QueryRow().Scan(new(int)) })
		expect(204, pool, func(tx *sql.Tx) { tx.Prepare("SELECT missing") })
		expect(409, pool, func(tx *sql.Tx) { tx.QueryRow(lock).Scan(new(string)) })
		expect(409, pool, func(tx *sql.Tx) {
			if statement, err := tx.Prepare(lock); err == nil {
				statement.Exec()
			}
		})
		must(pool.Prepare("ROLLBACK TO s"))
		expect(204, pool, hasNoLimit)
	}
	strict := sql.OpenDB(malotesql.Guard(stdlib.GetConnector(*must(pgx.ParseConfig(address + "&lock_timeout=15")))))
	defer strict.Close()
	expect(204, strict, func(tx *sql.Tx) {
		var limit string
		if tx.QueryRow("SHOW lock_timeout").Scan(&limit); limit != "15ms" {
			t.Errorf("a stricter timeout became %q", limit)
		}
	})
	unguarded := must(sql.Open("pgx", address))
	defer unguarded.Close()
	expect(204, unguarded, hasNoLimit)
}
