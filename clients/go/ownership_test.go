package malote_test

import (
	"context"
	"database/sql"
	"log/slog"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
	"malote.invalid/malote/malotesql"
)

var (
	quiet      = malote.Logger(slog.New(slog.DiscardHandler))
	queryModes = []string{"cache_statement", "cache_describe", "describe_exec", "exec", "simple_protocol"}
)

func handle[Tx any](t *testing.T, db malote.Database[Tx], work func(Tx) error) error {
	s := malote.New("billing", db, quiet)
	malote.On(s, func(_ context.Context, tx Tx, _ placed) error { return work(tx) })
	_, err := s.TestDeliver(t.Context(), placed{"o"})
	return err
}

func errorOf[T any](_ T, err error) error { return err }

func TestPgxLendsItsConnectionUntilTheHandlerReturns(t *testing.T) {
	ctx, address := t.Context(), createDatabase(t)
	for _, mode := range queryModes {
		pool := must(pgxpool.New(ctx, address+"&pool_max_conns=1&default_query_exec_mode="+mode))
		defer pool.Close()
		db := malotepgx.Database(pool)
		t.Run(mode+"/results that close themselves", func(t *testing.T) {
			expect(t, handle(t, db, func(tx pgx.Tx) error {
				for rows := must(tx.Query(ctx, "SELECT 1")); rows.Next(); {
					tx.Conn().TypeMap()
				}
				rows := must(tx.Query(ctx, "SELECT 'a'"))
				rows.Next()
				rows.Scan(new(int))
				return tx.SendBatch(ctx, &pgx.Batch{QueuedQueries: []*pgx.QueuedQuery{{SQL: "SELECT 1"}}}).Close()
			}), nil)
		})
		t.Run(mode+"/open rows", func(t *testing.T) {
			expectError(t, handle(t, db, func(tx pgx.Tx) error { return errorOf(tx.Query(ctx, "SELECT 1")) }), "close its rows")
		})
		t.Run(mode+"/a savepoint after ROLLBACK", func(t *testing.T) {
			var late error
			handle(t, db, func(tx pgx.Tx) error {
				savepoint := must(tx.Begin(ctx))
				must(savepoint.Exec(ctx, "ROLLBACK"))
				late = errorOf(savepoint.Exec(ctx, "SELECT 1"))
				return nil
			})
			expect(t, late, pgx.ErrTxClosed)
		})
		t.Run(mode+"/a kept transaction", func(t *testing.T) {
			var kept pgx.Tx
			expect(t, handle(t, db, func(tx pgx.Tx) error { kept = tx; return nil }), nil)
			expect(t, errorOf(kept.Query(ctx, "SELECT 1")), pgx.ErrTxClosed)
			expect(t, kept.QueryRow(ctx, "SELECT 1").Scan(nil), pgx.ErrTxClosed)
			expect(t, kept.Conn() == nil, true)
		})
		t.Run(mode+"/a goroutine that is still reading", func(t *testing.T) {
			ended := make(chan error)
			err := handle(t, db, func(tx pgx.Tx) error {
				rows := must(tx.Query(ctx, "SELECT generate_series(1, 1e12)"))
				go func() { rows.Close(); ended <- rows.Err() }()
				return nil
			})
			expect(t, <-ended != nil, true)
			expectError(t, err, "wait for goroutines")
			expect(t, handle(t, db, func(pgx.Tx) error { return nil }), nil)
		})
	}
}

func TestSQLConnections(t *testing.T) {
	address := createDatabase(t)
	for _, driver := range []string{"pgx", "postgres"} {
		pool := must(sql.Open(driver, address))
		defer pool.Close()
		pool.SetMaxOpenConns(1)
		db := malotesql.Database(pool)
		t.Run(driver+"/open rows", func(t *testing.T) {
			expect(t, handle(t, db, func(tx *sql.Tx) error { return errorOf(tx.Query("SELECT generate_series(1, 3)")) }) != nil, true)
			expect(t, handle(t, db, func(*sql.Tx) error { return nil }), nil)
		})
		t.Run(driver+"/a context that outlives its handler", func(t *testing.T) {
			var kept context.Context
			s := malote.New("billing", db)
			malote.On(s, func(ctx context.Context, _ *sql.Tx, _ placed) error { kept = ctx; return nil }, malote.Emits(billed{}))
			must(s.TestDeliver(t.Context(), placed{"o"}))
			tx := must(pool.Begin())
			defer tx.Rollback()
			expect(t, s.Publish(kept, tx, billed{"o"}), nil)
		})
	}
}
