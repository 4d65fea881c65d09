package malote_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"malote.invalid/malote"
	"malote.invalid/malote/malotesql"
)

func serve(ctx context.Context, h http.Handler, key string) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, "POST", "/", strings.NewReader(upload))
	r.Header = http.Header{"Idempotency-Key": {key}, "Content-Type": {"multipart/form-data; boundary=b"}}
	h.ServeHTTP(w, r)
	return w
}

// interleaved lets a route's goroutine run just before the response is stored.
type interleaved struct {
	malote.Database[*sql.Tx]
	late func()
}

func (d *interleaved) Query(ctx context.Context, tx *sql.Tx, query malote.Query) (string, error) {
	if strings.Contains(query.SQL, "finish_request") {
		d.late()
	}
	return d.Database.Query(ctx, tx, query)
}

// frameworkWriter is like Echo's.
type frameworkWriter struct {
	http.ResponseWriter
	Status    int
	Committed bool
}

func (w *frameworkWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func TestTheResponseAndTheCommitAgree(t *testing.T) {
	pool := must(sql.Open("pgx", createDatabase(t)))
	defer pool.Close()
	must(pool.Exec("CREATE TABLE work ()"))
	db := &interleaved{malotesql.Database(pool), func() {}}
	s := malote.New("billing", db, quiet)
	route := func(respond http.HandlerFunc) http.Handler {
		return s.Idempotent(func(w http.ResponseWriter, r *http.Request, tx *sql.Tx) error {
			must(tx.Exec("INSERT INTO work DEFAULT VALUES"))
			db.late = func() { tx.Exec("INSERT INTO work DEFAULT VALUES"); fmt.Fprint(w, "late") }
			respond(w, r)
			return nil
		})
	}
	committed := func() bool { return must(must(pool.Exec("DELETE FROM work")).RowsAffected()) > 0 }
	blocked := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-t.Context().Done() })
	for name, c := range map[string]struct {
		respond http.HandlerFunc
		status  int
	}{
		"no response": {func(http.ResponseWriter, *http.Request) {}, 200},
		"a flush":     {func(w http.ResponseWriter, _ *http.Request) { w.(http.Flusher).Flush() }, 200},
		"an abort": {func(w http.ResponseWriter, _ *http.Request) {
			http.NewResponseController(w).Flush()
			panic(http.ErrAbortHandler)
		}, 500},
		"a refusal":        {http.NotFound, 404},
		"an inner timeout": {http.TimeoutHandler(blocked, 0, "").ServeHTTP, 503},
	} {
		t.Run(name, func(t *testing.T) {
			w := serve(t.Context(), route(c.respond), rand.Text())
			expect(t, []any{w.Code, committed(), strings.Contains(w.Body.String(), "late")}, []any{c.status, c.status == 200, false})
		})
	}
	t.Run("a disconnect behind TimeoutHandler", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		ended, inner := make(chan any), route(func(http.ResponseWriter, *http.Request) { cancel() })
		outer := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { inner.ServeHTTP(w, r); ended <- nil })
		w := serve(ctx, http.TimeoutHandler(outer, time.Hour, ""), rand.Text())
		<-ended
		expect(t, []any{w.Code, committed()}, []any{503, false})
	})
	t.Run("a refusal through the framework", func(t *testing.T) {
		serve(t.Context(), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			outer := &frameworkWriter{ResponseWriter: w}
			route(func(http.ResponseWriter, *http.Request) { outer.Status, outer.Committed = 400, true }).ServeHTTP(outer, r)
		}), rand.Text())
		expect(t, committed(), false)
	})
	t.Run("a failure after a success through the framework", func(t *testing.T) {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			outer := &frameworkWriter{ResponseWriter: w}
			r.Header.Set("Idempotency-Key", rand.Text())
			route(func(http.ResponseWriter, *http.Request) {
				outer.Status, outer.Committed = 201, true
				w.WriteHeader(201)
				panic("failed")
			}).ServeHTTP(outer, r)
		}))
		defer server.Close()
		expect(t, errorOf(server.Client().Post(server.URL, "", nil)) != nil, true)
	})
	t.Run("temporary files", func(t *testing.T) {
		t.Setenv("TMPDIR", t.TempDir())
		w := serve(t.Context(), route(func(_ http.ResponseWriter, r *http.Request) { must(0, r.ParseMultipartForm(0)) }), rand.Text())
		expect(t, []int{w.Code, len(must(os.ReadDir(os.TempDir())))}, []int{200, 0})
	})
}

func TestADriversErrorIsLoggedWithoutValues(t *testing.T) {
	address := createDatabase(t)
	for _, driver := range []string{"pgx", "postgres"} {
		pool := must(sql.Open(driver, address))
		defer pool.Close()
		cast := errorOf(pool.Exec("SELECT $1::text::int", "secret"))
		for want, err := range map[string]error{
			"SQLSTATE 22P02":        errors.Join(fmt.Errorf("wrapped: %w", cast)),
			"22P02":                 fmt.Errorf("flattened: %v", cast),
			"constraint short":      errorOf(pool.Exec("CREATE TABLE t (v text CONSTRAINT short CHECK (false)); INSERT INTO t VALUES ('secret')")),
			"23514":                 errorOf(pool.Exec("DO $$ BEGIN RAISE check_violation USING MESSAGE = 'secret'; END $$")),
			"absent":                errorOf(pool.Exec("TABLE absent")),
			"no request is running": errorOf(pool.Exec("SELECT malote.finish_request(200, '[]', 'secret')")),
			"Scan error":            pool.QueryRow("SELECT 'secret'").Scan(new(int)),
			"arg":                   errorOf(pool.Exec("SELECT $1::int", placed{"secret"})),
		} {
			for _, panics := range []bool{false, true} {
				var log bytes.Buffer
				s := malote.New("billing", malotesql.Database(pool), malote.Logger(slog.New(slog.NewJSONHandler(&log, nil))))
				serve(t.Context(), s.Idempotent(func(http.ResponseWriter, *http.Request, *sql.Tx) error {
					if panics {
						panic(err)
					}
					return err
				}), "k")
				if got := log.String(); strings.Contains(got, "secret") || !strings.Contains(got, want) || panics != strings.Contains(got, "_test.go") {
					t.Errorf("%s, %s: %.300s", driver, want, got)
				}
			}
		}
	}
}
