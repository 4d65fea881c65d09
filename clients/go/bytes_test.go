package malote_test

import (
	"context"
	"database/sql"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
	"malote.invalid/malote/malotesql"
)

type Scanned struct{ malote.Bytes }
type Archived struct{ malote.Bytes }

func (Scanned) MessageType() string  { return "parcel.scanned.v1" }
func (Archived) MessageType() string { return "parcel.archived.v1" }

type weighed struct {
	Scanned
	Grams int
}

func TestBytes(t *testing.T) {
	pool := must(pgxpool.New(t.Context(), createDatabase(t)))
	defer pool.Close()
	service := malote.New("archive", malotepgx.Database(pool))
	malote.On(service, func(ctx context.Context, tx pgx.Tx, e Scanned) error {
		return service.Publish(ctx, tx, Archived{malote.Bytes{Key: e.Key, Data: e.Data, ContentType: "application/x-archive"}})
	}, malote.Emits(Archived{}))
	malote.Effect(service, func(_ context.Context, e Archived, _ string) (Archived, error) { return e, nil },
		func(ctx context.Context, tx pgx.Tx, e Archived) error {
			must(0, service.Publish(ctx, tx, billed{e.Key}))
			_, err := service.Schedule(ctx, tx, e, time.Now().Add(time.Hour))
			return err
		}, malote.Emits(billed{}))
	binary := []byte(strings.Repeat("\x00\xff\\", 50))

	t.Run("a test delivers bytes and gets those published", func(t *testing.T) {
		for _, data := range [][]byte{binary, {}, []byte(" 1")} {
			published := must(service.TestDeliver(t.Context(), Scanned{malote.Bytes{Key: "p1", Data: data, ContentType: "application/json"}}))
			expect[malote.Message](t, published[0].Message, Archived{malote.Bytes{Key: "p1", Data: data, ContentType: "application/x-archive"}})
		}
	})
	t.Run("an effect gets bytes and may schedule them beside JSON", func(t *testing.T) {
		event := Archived{malote.Bytes{Key: "p1", Data: binary, ContentType: "application/avro"}}
		published := must(service.TestDeliver(t.Context(), event))
		expect(t, []malote.Message{published[0].Message, published[1].Message}, []malote.Message{billed{"p1"}, event})
		expect(t, published[1].DueAt.IsZero(), false)
	})
	t.Run("they need a key and a content type, and are no reply", func(t *testing.T) {
		tx := must(pool.Begin(t.Context()))
		defer tx.Rollback(t.Context())
		expectError(t, service.Publish(t.Context(), tx, Archived{malote.Bytes{ContentType: "a/b"}}), "is blank")
		expectError(t, service.Publish(t.Context(), tx, Archived{malote.Bytes{Key: "p1"}}), "needs a ContentType")
		_, err := service.SendReply(t.Context(), tx, "r1", Archived{})
		expectError(t, err, "must be JSON")
	})
}

func TestBytesAreOnlyForEventsWithoutOtherFields(t *testing.T) {
	refused := func(want string, register func(*malote.Service[*sql.Tx])) {
		defer func() { expectError(t, recover(), want) }()
		register(malote.New("archive", malotesql.Database(nil)))
	}
	refused("no other field", func(s *malote.Service[*sql.Tx]) { s.Emits(weighed{}) })
	refused("must be JSON", func(s *malote.Service[*sql.Tx]) {
		malote.Command(s, malote.Replies{Done: billed{}}, func(context.Context, *sql.Tx, Scanned) (malote.Message, error) { return billed{}, nil })
	})
	refused("must be JSON", func(s *malote.Service[*sql.Tx]) {
		malote.AddSaga(s, malote.Saga[placed]{Name: "wait", Version: 1, Key: "Order", Steps: []malote.Step{malote.WaitFor{Signal: Scanned{}, Within: time.Hour}}})
	})
}
