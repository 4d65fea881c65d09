package malote_test

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
	"malote.invalid/malote/malotesql"
)

type placed struct{ Order string }
type billed struct{ Order string }

func (placed) MessageType() string  { return "placed.v1" }
func (e placed) MessageKey() string { return e.Order }
func (billed) MessageType() string  { return "billed.v1" }
func (billed) MessageTopic() string { return "bills" }
func (e billed) MessageKey() string { return e.Order }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// template names the migrated database that tests copy, once it exists.
var template string

func TestMain(m *testing.M) {
	m.Run()
	if template != "" {
		administer("DROP DATABASE " + template)
	}
}

func addressOf(database string) string {
	address := must(url.Parse(os.Getenv("MALOTE_TEST_POSTGRES")))
	address.Path, address.RawQuery = database, "sslmode=disable"
	return address.String()
}

func administer(statement string) {
	admin := must(sql.Open("pgx", addressOf("postgres")))
	defer admin.Close()
	must(admin.Exec(statement))
}

func newDatabase(options ...string) string {
	name := "go_" + strings.ToLower(rand.Text())
	administer("CREATE DATABASE " + name + " " + strings.Join(options, " "))
	return name
}

func migrate(t *testing.T, database string) {
	if output, err := exec.Command(os.Getenv("MALOTE"), "migrate", "--store", addressOf(database)).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
}

// createDatabase copies the template, unless there are options for CREATE DATABASE.
func createDatabase(t *testing.T, options ...string) string {
	if os.Getenv("MALOTE_TEST_POSTGRES") == "" || os.Getenv("MALOTE") == "" {
		t.Fatal("run `scripts/clients go`, or set MALOTE_TEST_POSTGRES and MALOTE")
	}
	isCopy := len(options) == 0
	if isCopy {
		if template == "" {
			template = newDatabase()
			migrate(t, template)
		}
		options = []string{"TEMPLATE", template, "STRATEGY FILE_COPY"}
	}
	name := newDatabase(options...)
	t.Cleanup(func() { administer("DROP DATABASE " + name + " WITH (FORCE)") })
	if !isCopy {
		migrate(t, name)
	}
	return addressOf(name)
}

func TestDrivers(t *testing.T) {
	address := createDatabase(t)
	for _, mode := range queryModes {
		t.Run("pgx "+mode, func(t *testing.T) {
			pool := must(pgxpool.New(t.Context(), address+"&pool_max_conns=1&default_query_exec_mode="+mode))
			defer pool.Close()
			testDriver(t, malotepgx.Database(pool), pgx.Tx.Commit)
		})
	}
	for _, driver := range []string{"pgx", "postgres"} {
		t.Run("sql "+driver, func(t *testing.T) {
			db := must(sql.Open(driver, address))
			defer db.Close()
			db.SetMaxOpenConns(1)
			testDriver(t, malotesql.Database(db), func(tx *sql.Tx, _ context.Context) error { return tx.Commit() })
		})
	}
}

// testDriver takes a pool of one connection, so that a leak shows.
func testDriver[Tx any](t *testing.T, db malote.Database[Tx], commit func(Tx, context.Context) error) {
	type work = func(context.Context, Tx) error
	const order = `o'1 \ "é"`
	var next work
	s := malote.New("billing", db, malote.Logger(slog.New(slog.DiscardHandler)))
	handle := func(ctx context.Context, tx Tx, e placed) error {
		if err := s.Publish(ctx, tx, billed(e)); err != nil {
			t.Error(err)
		}
		return next(ctx, tx)
	}
	malote.On(s, handle, malote.Emits(billed{}))
	route := s.Idempotent(func(w http.ResponseWriter, r *http.Request, tx Tx) error {
		fmt.Fprint(w, "\x00\xff", rand.Text())
		return handle(r.Context(), tx, placed{order})
	})
	post := func(key string) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/bills", strings.NewReader("\x00\xff"))
		r.Header.Set("X-Idempotency-Key", key)
		route.ServeHTTP(w, r)
		return w
	}
	events := func() (count string) {
		read := func(_ Tx, result string) error { count = result; return nil }
		must(0, db.Transact(t.Context(), malote.Query{SQL: "SELECT count(*)::text FROM malote.outbox"}, read, ""))
		return count
	}
	ignoring := func(statement string) work {
		return func(ctx context.Context, tx Tx) error {
			db.Query(ctx, tx, malote.Query{SQL: statement})
			s.Publish(ctx, tx, billed{order})
			return nil
		}
	}

	id, before := rand.Text(), events()
	for name, mistake := range map[string]work{
		"an error":           func(context.Context, Tx) error { return errors.New("failed") },
		"a panic":            func(context.Context, Tx) error { panic("failed") },
		"a commit":           func(ctx context.Context, tx Tx) error { commit(tx, ctx); return nil },
		"a blank key":        func(ctx context.Context, tx Tx) error { return s.Publish(ctx, tx, billed{" "}) },
		"an undeclared type": func(ctx context.Context, tx Tx) error { return s.Publish(ctx, tx, placed{order}) },
		"a failed statement": ignoring("SELECT 1/0"),
		"COMMIT":             ignoring("COMMIT"),
		"ROLLBACK":           ignoring("ROLLBACK"),
	} {
		next = mistake
		if _, err := s.TestDeliver(t.Context(), placed{order}, malote.ID(id)); err == nil || post(id).Code != 500 || events() != before {
			t.Fatalf("%s did not roll back: %v", name, err)
		}
	}

	next = func(context.Context, Tx) error { runtime.Goexit(); return nil }
	var exited sync.WaitGroup
	exited.Go(func() { s.TestDeliver(t.Context(), placed{order}, malote.ID(id)) })
	exited.Wait()

	due := time.Date(2100, 1, 1, 0, 0, 0, 0, time.FixedZone("", 3600))
	next = func(ctx context.Context, tx Tx) error {
		must(s.Schedule(ctx, tx, &billed{"for " + malote.Received(ctx).Attribute("tenant")}, due, malote.Header("tenant", "t")))
		cancelled := must(s.Schedule(ctx, tx, billed{"never"}, due, malote.ID(rand.Text())))
		if !must(s.Cancel(ctx, tx, cancelled)) || must(s.Cancel(ctx, tx, cancelled)) {
			t.Error("only the first Cancel should return true")
		}
		return nil
	}
	got := must(s.TestDeliver(t.Context(), placed{order}, malote.ID(id), malote.Header("tenant", "t")))
	if len(got) != 2 || got[0].Message != (billed{order}) || got[0].Topic != "bills" || got[1].Key != "for t" || !got[1].DueAt.Equal(due) {
		t.Errorf("published %+v", got)
	}
	first, before := post(id), events()
	if got := must(s.TestDeliver(t.Context(), placed{order}, malote.ID(id))); len(got) > 0 {
		t.Errorf("a duplicate published %+v", got)
	}
	if repeat := post(id); first.Code != 200 || repeat.Body.String() != first.Body.String() || events() != before {
		t.Errorf("%+v was repeated as %+v", first, repeat)
	}
	if got := post("\xff"); got.Code != 400 {
		t.Errorf("a malformed key got %+v", got)
	}

	for _, reply := range []malote.Message{billed{order}, placed{order}, nil} {
		s := malote.New("billing", db)
		s.Emits(placed{})
		malote.Command(s, malote.Replies{Done: billed{}}, func(context.Context, Tx, placed) (malote.Message, error) { return reply, nil })
		got, err := s.TestDeliver(t.Context(), placed{order})
		if isValid := reply == (billed{order}); isValid != (err == nil) || isValid && (!got[0].IsReply || got[0].Message != reply) {
			t.Errorf("the reply %#v gave %+v, %v", reply, got, err)
		}
	}
}

const upload = "--b\r\nContent-Disposition: form-data; name=a; filename=f\r\n\r\n%d\r\n--b--"

func TestIdempotentBehindMiddlewareThatReadsTheBody(t *testing.T) {
	pool := must(pgxpool.New(t.Context(), createDatabase(t)))
	defer pool.Close()
	s := malote.New("billing", malotepgx.Database(pool), malote.Logger(slog.New(slog.DiscardHandler)))
	route := s.Idempotent(func(http.ResponseWriter, *http.Request, pgx.Tx) error { return nil })
	parse := func(r *http.Request) { r.PostFormValue("csrf") }
	for _, c := range []struct {
		mediaType, body string
		middleware      func(*http.Request)
		want            [3]int
	}{
		{"application/x-www-form-urlencoded", "amount=%d", parse, [3]int{200, 200, 422}},
		{"application/json", "%d", parse, [3]int{200, 200, 422}},
		{"application/json", "%d", func(r *http.Request) { must(io.ReadAll(r.Body)) }, [3]int{500, 500, 500}},
		{"multipart/form-data; boundary=b", "--b\r\nContent-Disposition: form-data; name=a\r\n\r\n%d\r\n--b--", parse, [3]int{200, 200, 422}},
		{"multipart/form-data; boundary=b", upload, parse, [3]int{200, 200, 422}},
		{"multipart/form-data; boundary=b", upload, func(r *http.Request) { must(must(r.MultipartReader()).NextPart()) }, [3]int{500, 500, 500}},
		{"application/json", "%d\n", func(r *http.Request) { must(r.Body.Read(make([]byte, 1))) }, [3]int{500, 500, 500}},
	} {
		key, got := rand.Text(), [3]int{}
		for i, amount := range []int{1, 1, 2} {
			w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/", strings.NewReader(fmt.Sprintf(c.body, amount)))
			r.Header = http.Header{"Content-Type": {c.mediaType}, "Idempotency-Key": {key}}
			c.middleware(r)
			route.ServeHTTP(w, r)
			got[i] = w.Code
		}
		if got != c.want {
			t.Errorf("%s: got %v, want %v", c.mediaType, got, c.want)
		}
	}
}

type countingConn struct {
	net.Conn
	writes *atomic.Int64
}

func (c countingConn) Write(data []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(data)
}

func TestPgxAddsTwoRoundTripsToAHandler(t *testing.T) {
	var writes atomic.Int64
	config := must(pgxpool.ParseConfig(createDatabase(t) + "&pool_max_conns=1"))
	config.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return false }
	config.ConnConfig.DialFunc = func(_ context.Context, network, address string) (net.Conn, error) {
		conn, err := net.Dial(network, address)
		return countingConn{conn, &writes}, err
	}
	pool := must(pgxpool.NewWithConfig(t.Context(), config))
	defer pool.Close()
	s := malote.New("billing", malotepgx.Database(pool), malote.InsecureSkipVerify())
	malote.On(s, func(ctx context.Context, tx pgx.Tx, e placed) error {
		return pgx.BeginFunc(ctx, tx, func(savepoint pgx.Tx) error { return s.Publish(ctx, savepoint, billed(e)) })
	}, malote.Emits(billed{}))
	for range 3 { // the first deliveries inspect the schema and prepare the statements
		var token string
		must(0, pool.QueryRow(t.Context(), "SELECT malote.test_token('billing', gen_random_uuid(), 'placed.v1', 'o', false)").Scan(&token))
		w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/", strings.NewReader(`{"type":"placed.v1","data":{"Order":"o"}}`))
		r.Header.Set("Malote-Attempt", token)
		writes.Store(0)
		if s.ServeHTTP(w, r); w.Code != 204 {
			t.Fatalf("%+v", w)
		}
	}
	if added := writes.Load() - 3; added != 2 {
		t.Errorf("%d round trips besides SAVEPOINT, publish and RELEASE", added)
	}
}
