package malote_test

import (
	"bytes"
	"context"
	"database/sql"
	"log/slog"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
	"malote.invalid/malote/malotesql"
)

func TestTextSurvivesEachEncoding(t *testing.T) {
	for _, encoding := range []string{"LATIN1", "SQL_ASCII"} {
		address := createDatabase(t, "TEMPLATE template0 LOCALE 'C' ENCODING", encoding)
		reader := must(sql.Open("postgres", address))
		defer reader.Close()
		for _, mode := range queryModes {
			if mode == "simple_protocol" {
				mode += "&client_encoding=UTF8" // pgx's own error asks for it
			}
			pool := must(pgxpool.New(t.Context(), address+"&default_query_exec_mode="+mode))
			defer pool.Close()
			t.Run(encoding+"/"+mode, func(t *testing.T) { testText(t, malotepgx.Database(pool), reader) })
		}
		for _, driver := range []string{"pgx", "postgres"} {
			pool := must(sql.Open(driver, address))
			defer pool.Close()
			t.Run(encoding+"/"+driver, func(t *testing.T) { testText(t, malotesql.Database(pool), reader) })
		}
	}
}

func testText[Tx any](t *testing.T, db malote.Database[Tx], reader *sql.DB) {
	s := malote.New("billing", db)
	malote.On(s, func(ctx context.Context, tx Tx, e placed) error { return s.Publish(ctx, tx, billed(e)) }, malote.Emits(billed{}))
	expect[any](t, must(s.TestDeliver(t.Context(), placed{"pão"}))[0].Message, billed{"pão"})
	var key, data string
	must(0, reader.QueryRow("DELETE FROM malote.outbox RETURNING key, payload").Scan(&key, &data))
	expect(t, key+data, `pão{"Order":"pão"}`)
}

func TestARiskyTypeGetsOneWarning(t *testing.T) {
	var log bytes.Buffer
	s := malote.New[any]("billing", nil, malote.Logger(slog.New(slog.NewTextHandler(&log, nil))))
	s.Emits(named[time.Time]{})
	s.Emits(noted[error]{})
	s.Emits(noted[error]{})
	expect(t, strings.Count(log.String(), "WARN"), 1)
	expectError(t, log.String(), "note is an interface")
}

// doubled converts its value whenever it is decoded.
type doubled int

func (d *doubled) UnmarshalJSON(data []byte) error {
	number, err := strconv.Atoi(string(data))
	*d = doubled(2 * number)
	return err
}

func TestStartRefusesWhatPublishRefuses(t *testing.T) {
	db := must(sql.Open("postgres", createDatabase(t)))
	defer db.Close()
	expectRefusal(t, db, "\xff")
	expectRefusal(t, db, math.NaN())
	expectRefusal(t, db, doubled(1))
	expectRefusal(t, db, struct{ hidden int }{1})
	expectRefusal[any](t, db, []string{"\xff"})
}

func expectRefusal[T any](t *testing.T, db *sql.DB, note T) {
	s, _ := loggedService(malotesql.Database(db))
	value := noted[T]{Note: note}
	value.Order = "o1"
	s.Emits(value)
	sagas := malote.AddSaga(s, sagaOf[noted[T]](malote.Sleep{For: time.Hour}))
	tx := must(db.Begin())
	defer tx.Rollback()
	expectError(t, s.Publish(t.Context(), tx, value), "cannot send")
	_, err := sagas.Start(t.Context(), tx, value)
	expectError(t, err, "cannot send")
}
