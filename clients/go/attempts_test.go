package malote_test

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
	"malote.invalid/malote/malotesql"
)

const placedEvent = `{"type":"placed.v1","data":{"Order":"o"}}`

func request(ctx context.Context, key, token, body string) *http.Request {
	r := httptest.NewRequestWithContext(ctx, "POST", "/events", strings.NewReader(body))
	r.Header = http.Header{"Idempotency-Key": {key}, "Webhook-Id": {key}, "Malote-Attempt": {token}}
	return r
}

// answer returns the status, the error's name and Retry-After.
func answer(s http.Handler, r *http.Request) string {
	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)
	return strings.TrimSpace(fmt.Sprintln(w.Code, w.Header().Get("Malote-Error"), w.Header().Get("Retry-After")))
}

func loggedService[Tx any](db malote.Database[Tx]) (*malote.Service[Tx], *bytes.Buffer) {
	log := new(bytes.Buffer)
	return malote.New("shop", db, malote.InsecureSkipVerify(), malote.Logger(slog.New(slog.NewTextHandler(log, nil)))), log
}

// admitting admits every request.
type admitting struct{ malote.Database[any] }

func (admitting) Transact(_ context.Context, _ malote.Query, work func(any, string) error, _ string) error {
	return work(nil, "true")
}

func TestAnAttemptDoesNotOverlapAnEarlierOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, log := loggedService[any](admitting{})
		first, disconnect := context.WithCancel(t.Context())
		hang := make(chan struct{})
		malote.On(s, func(ctx context.Context, _ any, _ placed) error {
			if ctx.Done() == first.Done() {
				<-hang
			}
			return nil
		}, malote.Batch(2))
		go answer(s, request(first, "a", "token", placedEvent))
		synctest.Wait()
		disconnect()
		for i, pause := range []time.Duration{0, 43 * time.Second, time.Hour} {
			time.Sleep(pause) // on the bubble's clock
			expect(t, answer(s, request(t.Context(), "a", "token", placedEvent)), "409 AttemptRunning "+[]string{"1", "10", "60"}[i])
		}
		expect(t, answer(s, request(t.Context(), "b", "token", placedEvent)), "204")
		expect(t, answer(s, request(t.Context(), "a", "", `[{"type":"placed.v1","maloteattempt":"token","data":{"Order":"o"}}]`)), "204")
		close(hang)
		synctest.Wait()
		expect(t, answer(s, request(t.Context(), "a", "token", placedEvent)), "204")
		expect(t, log.String(), "")
	})
}

func TestEveryEndingFreesAnAttemptsKey(t *testing.T) {
	s, _ := loggedService[any](admitting{})
	var end func()
	malote.On(s, func(context.Context, any, placed) error { end(); return nil })
	for _, end = range []func(){func() { panic("failed") }, func() { panic(http.ErrAbortHandler) }, runtime.Goexit} {
		var attempt sync.WaitGroup
		attempt.Go(func() { answer(s, request(t.Context(), "a", "token", placedEvent)) })
		attempt.Wait()
		end = func() {}
		expect(t, answer(s, request(t.Context(), "a", "token", placedEvent)), "204")
	}
}

type adapterTest[Tx any] func(t *testing.T, db malote.Database[Tx], admin *sql.DB)

// onEachAdapter gives each a pool of four connections, of which handlers get two.
func onEachAdapter(t *testing.T, onPgx adapterTest[pgx.Tx], onSQL adapterTest[*sql.Tx]) {
	address := createDatabase(t)
	admin, db, pool := must(sql.Open("pgx", address)), must(sql.Open("postgres", address)), must(pgxpool.New(t.Context(), address+"&pool_max_conns=4"))
	defer admin.Close()
	defer db.Close()
	defer pool.Close()
	db.SetMaxOpenConns(4)
	t.Run("pgx", func(t *testing.T) { onPgx(t, malotepgx.Database(pool), admin) })
	t.Run("sql", func(t *testing.T) { onSQL(t, malotesql.Database(db), admin) })
}

func newToken(admin *sql.DB, kind string, isCommand bool) (token string) {
	must(0, admin.QueryRow("SELECT malote.test_token('shop', gen_random_uuid(), $1, NULL, $2)", kind, isCommand).Scan(&token))
	return token
}

// stalling calls hang instead of a transaction's work.
type stalling[Tx any] struct {
	malote.Database[Tx]
	hang func() error
}

func (db stalling[Tx]) Transact(ctx context.Context, first malote.Query, _ func(Tx, string) error, last string) error {
	return db.Database.Transact(ctx, first, func(Tx, string) error { return cmp.Or(db.hang(), malote.Defer(0)) }, last)
}

func TestOverdueAttemptsExhaustTheCapacity(t *testing.T) {
	onEachAdapter(t, testCapacity, testCapacity)
}

func testCapacity[Tx any](t *testing.T, db malote.Database[Tx], admin *sql.DB) {
	s, log := loggedService(db)
	neighbour, _ := loggedService(db)
	started, release, ended := make(chan struct{}), make(chan struct{}), make(chan string)
	hang := func() error { started <- struct{}{}; <-release; return nil }
	malote.On(s, func(context.Context, Tx, placed) error { return hang() })
	malote.Effect(s, func(context.Context, billed, string) (none, error) { return none{}, cmp.Or(hang(), malote.Defer(0)) }, nil)
	recording, _ := loggedService(stalling[Tx]{db, hang})
	addCharge(recording, func(context.Context, string) error { return nil })
	start := func(s http.Handler, kind, timeout string) (key string) {
		token := newToken(admin, kind, false)
		r := request(t.Context(), token, token, `{"type":"`+kind+`","data":{"Order":"o","id":"o"}}`)
		r.Header.Set("Malote-Timeout", timeout)
		go func() { ended <- answer(s, r) }()
		<-started
		return token
	}
	end := func() { release <- struct{}{}; <-ended }
	probe := func(s http.Handler) string { return answer(s, httptest.NewRequest("HEAD", "/events", nil)) }

	for _, harmless := range []func(){
		func() { start(s, "placed.v1", "") },
		func() { start(s, "placed.v1", "3600000") },
		func() { start(s, "placed.v1", "9223372036854775807") },
		func() { start(s, "billed.v1", "0") },
		func() { start(recording, "trip.charge", "0") },
	} {
		start(s, "placed.v1", "0")
		harmless()
		expect(t, probe(s), "200")
		end()
		end()
	}
	for episode := range 2 {
		start(s, "placed.v1", "0")
		key := start(s, "placed.v1", "0")
		got := []string{probe(s), probe(neighbour), answer(s, request(t.Context(), key, "token", "{}"))}
		expect(t, got, slices.Repeat([]string{"503 CapacityExhausted"}, 3))
		expect(t, answer(s, httptest.NewRequest("GET", "/events", nil)), "200")
		end()
		expect(t, probe(s), "200")
		end()
		expect(t, strings.Count(log.String(), "overdue"), episode+1)
	}
}
