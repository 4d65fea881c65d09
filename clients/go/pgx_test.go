package malote_test

import (
	"context"
	"errors"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
)

func TestPgxBatches(t *testing.T) {
	pool := must(pgxpool.New(t.Context(), createDatabase(t)))
	defer pool.Close()
	must(pool.Exec(t.Context(), "CREATE TABLE work (n int)"))
	text := func(sql string) (value string) {
		must(0, pool.QueryRow(t.Context(), sql).Scan(&value))
		return value
	}
	s := malote.New("billing", malotepgx.Database(pool), malote.InsecureSkipVerify(), malote.Logger(slog.New(slog.DiscardHandler)))
	type work = func(context.Context, pgx.Tx)
	var between work
	malote.On(s, func(ctx context.Context, tx pgx.Tx, e placed) error {
		err := s.Publish(ctx, tx, billed(e))
		between(ctx, tx)
		return errors.Join(err, s.Publish(ctx, tx, billed{"z"}))
	}, malote.Emits(billed{}), malote.Batch(2))

	undone := func(exec func(context.Context, pgx.Tx, string)) work {
		return func(ctx context.Context, tx pgx.Tx) {
			exec(ctx, tx, "SavePoint s")
			s.Publish(ctx, tx, billed{"x"})
			exec(ctx, tx, "ROLLBACK TO s")
		}
	}
	writeAfter := func(end string) work {
		return func(ctx context.Context, tx pgx.Tx) {
			tx.Exec(ctx, end)
			tx.Exec(ctx, "INSERT INTO work VALUES (1)")
		}
	}
	many := strings.Repeat("m", 1100)
	for name, test := range map[string]struct {
		between work
		keys    string
	}{
		"a statement":                   {func(ctx context.Context, tx pgx.Tx) { tx.Exec(ctx, "SELECT 1") }, "1z2z"},
		"a savepoint":                   {undone(func(ctx context.Context, tx pgx.Tx, sql string) { tx.Exec(ctx, sql) }), "1z2z"},
		"a savepoint on the connection": {undone(func(ctx context.Context, tx pgx.Tx, sql string) { tx.Conn().Exec(ctx, sql) }), "1z2z"},
		"a nested transaction": {func(ctx context.Context, tx pgx.Tx) {
			nested := must(tx.Begin(ctx))
			s.Publish(ctx, tx, billed{"x"})
			s.Publish(ctx, nested, billed{"y"})
			nested.Rollback(ctx)
		}, "1z2z"},
		"a full queue": {func(ctx context.Context, tx pgx.Tx) {
			for range many {
				s.Publish(ctx, tx, billed{"m"})
			}
		}, "1" + many + "z2" + many + "z"},
		"a refused event":        {func(ctx context.Context, tx pgx.Tx) { s.Publish(ctx, tx, billed{strings.Repeat("x", 1<<20)}) }, ""},
		"a write after ROLLBACK": {writeAfter("ROLLBACK WORK"), ""},
		"a write after COMMIT":   {writeAfter("COMMIT"), ""},
	} {
		must(pool.Exec(t.Context(), "DELETE FROM malote.outbox; DELETE FROM work"))
		between = test.between
		events := text(`SELECT json_agg(json_build_object('id', id, 'type', 'placed.v1', 'data', json_build_object('Order', key),
			'maloteattempt', malote.test_token('billing', id, 'placed.v1', key, false)))::text
			FROM (SELECT gen_random_uuid() AS id, generate_series(1, 2)::text AS key) e`)
		w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/events", strings.NewReader(events))
		r.Header.Set("Content-Type", "application/cloudevents-batch+json")
		s.ServeHTTP(w, r)
		keys, rows := text("SELECT concat(string_agg(key, '' ORDER BY seq)) FROM malote.outbox"), text("SELECT count(*)::text FROM work")
		if keys != test.keys || rows != "0" || (w.Code == 204) != (test.keys != "") {
			t.Errorf("%s: status %d, keys %q, %s rows", name, w.Code, keys, rows)
		}
	}
}
