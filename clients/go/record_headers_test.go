package malote_test

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
)

func TestRecordHeaders(t *testing.T) {
	type headers = map[string]string
	pool := must(pgxpool.New(t.Context(), createDatabase(t)))
	defer pool.Close()
	service := malote.New("shop", malotepgx.Database(pool))
	malote.On(service, func(ctx context.Context, tx pgx.Tx, e placed) error {
		clear(malote.Received(ctx).RecordHeaders()) // only a copy
		must(0, service.Publish(ctx, tx, billed(e)))
		must(0, service.Publish(ctx, tx, billed(e), malote.RecordHeaders(malote.Received(ctx).RecordHeaders())))
		_, err := service.Schedule(ctx, tx, billed(e), time.Now().Add(time.Hour),
			malote.RecordHeaders(headers{"a": "1"}), malote.RecordHeaders(headers{"b": "2"}))
		return err
	}, malote.Emits(billed{}))

	t.Run("a test delivers them and gets those published", func(t *testing.T) {
		for _, given := range []headers{{"tenant-id": "ação", "__TypeId__": "com.example.Order"}, {}} {
			var got []headers
			for _, p := range must(service.TestDeliver(t.Context(), placed{Order: "o1"}, malote.RecordHeaders(given))) {
				expect(t, p != malote.Published{}, true)
				got = append(got, p.RecordHeaders())
			}
			expect(t, got, []headers{{}, given, {"a": "1", "b": "2"}})
		}
	})
	t.Run("they must be UTF-8", func(t *testing.T) {
		tx := must(pool.Begin(t.Context()))
		defer tx.Rollback(t.Context())
		for _, invalid := range []headers{{"a": "\xff"}, {"\xff": "a"}} {
			expectError(t, service.Publish(t.Context(), tx, billed{"o1"}, malote.RecordHeaders(invalid)), "not valid UTF-8")
		}
	})
	t.Run("there are none outside a handler", func(t *testing.T) {
		expect(t, malote.Received(t.Context()).RecordHeaders(), headers{})
	})
}
