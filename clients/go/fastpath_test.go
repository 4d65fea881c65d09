package malote_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
)

// roundTrips lists the calls of malote, with a bar before each round trip.
type roundTrips struct{ strings.Builder }

var tracedCall = regexp.MustCompile(`begin\w*|finish\w*|publish\w*|COMMIT`)

func (r *roundTrips) TraceQueryStart(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryStartData) context.Context {
	r.WriteString("| " + tracedCall.FindString(data.SQL) + " ")
	return ctx
}

func (r *roundTrips) TraceBatchStart(ctx context.Context, _ *pgx.Conn, data pgx.TraceBatchStartData) context.Context {
	r.WriteString("| ")
	for _, query := range data.Batch.QueuedQueries {
		r.WriteString(tracedCall.FindString(query.SQL) + " ")
	}
	return ctx
}

func (*roundTrips) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData)     {}
func (*roundTrips) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}
func (*roundTrips) TraceBatchEnd(context.Context, *pgx.Conn, pgx.TraceBatchEndData)     {}

// A service's first delivery takes the ordinary functions, so the second, of the same tokens, must write its rows.
func TestFastPathTakesTwoRoundTripsAndWritesTheSameRows(t *testing.T) {
	address := createDatabase(t)
	admin := must(pgx.Connect(t.Context(), address))
	defer admin.Close(t.Context())
	text := func(sql string, args ...any) (value string) {
		must(0, admin.QueryRow(t.Context(), sql, args...).Scan(&value))
		return value
	}
	// a predefined role needs no cleanup
	grants := must(exec.Command(os.Getenv("MALOTE"), "grants", "application", "pg_monitor").Output())
	must(admin.Exec(t.Context(), string(grants)))
	must(admin.Exec(t.Context(), `INSERT INTO malote.lane (consumer, topic, key, dead) VALUES ('billing', 'placed.v1', '1', 1)`))

	compare := func(mode string, size int, emitted []malote.Message, expected string) {
		config, trips := must(pgxpool.ParseConfig(address+"&role=pg_monitor&default_query_exec_mode="+mode)), new(roundTrips)
		config.ConnConfig.Tracer = trips
		pool := must(pgxpool.NewWithConfig(t.Context(), config))
		defer pool.Close()
		s := malote.New("billing", malotepgx.Database(pool), malote.InsecureSkipVerify(), malote.DefaultBatch(size))
		var kept pgx.Tx
		malote.On(s, func(ctx context.Context, tx pgx.Tx, _ placed) error {
			kept = tx
			for _, event := range emitted {
				must(0, s.Publish(ctx, tx, event))
			}
			return nil
		}, malote.Emits(billed{}, placed{}))
		body := text(`SELECT json_agg(json_build_object('type', 'placed.v1', 'data', json_build_object('Order', n::text),
			'maloteattempt', malote.test_token('billing', gen_random_uuid(), 'placed.v1', n::text)))::text FROM generate_series(1, $1) n`, size)
		token := text("SELECT $1::json -> 0 ->> 'maloteattempt'", body)
		if size == 1 {
			body = strings.Trim(body, "[]")
		}
		deliver := func() string {
			must(admin.Exec(t.Context(), "DELETE FROM malote.outbox; DELETE FROM malote.inbox; DELETE FROM malote.flow; UPDATE malote.lane SET passed = 0"))
			trips.Reset()
			w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/events", strings.NewReader(body))
			r.Header.Set("Malote-Attempt", token)
			s.ServeHTTP(w, r)
			return fmt.Sprint(w.Code, text(`SELECT concat(
				ARRAY(SELECT (id, type, topic, key, headers, payload) FROM malote.outbox ORDER BY seq),
				ARRAY(SELECT (consumer, event_id, day, state, source, request) FROM malote.inbox ORDER BY 1),
				ARRAY(SELECT (type, key, event_id) FROM malote.flow ORDER BY 1), ARRAY(SELECT passed FROM malote.lane))`))
		}
		if ordinary, fast := deliver(), deliver(); ordinary != fast || trips.String() != expected {
			t.Errorf("%s, %d events: %s\n%s\n%s", mode, size, trips, ordinary, fast)
		}
		objects := kept.LargeObjects()
		if _, err := objects.Create(t.Context(), 0); !errors.Is(err, pgx.ErrTxClosed) {
			t.Errorf("a large object after the commit: %v", err)
		}
	}
	several := []malote.Message{placed{"a"}, billed{"a"}, placed{"a"}}
	for _, change := range []string{
		"",
		`INSERT INTO malote.declaration (service, id, release, strict_mode, content, emits)
		 VALUES ('billing', gen_random_uuid(), gen_random_uuid(), true, '{}', '{"placed.v1": ["orders"], "billed.v1": ["bills"]}')`,
		`INSERT INTO malote.setting VALUES ('flow:["billing","placed.v1",["billed.v1"]]', 1e10)`,
	} {
		must(admin.Exec(t.Context(), change))
		for _, mode := range queryModes {
			compare(mode, 1, several[:1], "| begin begin_event | finish_with_event COMMIT ")
			compare(mode, 1, several, "| begin begin_event | finish_with_events COMMIT ")
			compare(mode, 20, several, "| begin begin_events | finish_with_events COMMIT ")
		}
	}
	// more than malote.derived_id keeps in its list
	must(admin.Exec(t.Context(), "DELETE FROM malote.setting WHERE starts_with(name, 'flow:')"))
	compare(queryModes[0], 100, several, "| begin begin_events | finish_with_events COMMIT ")
}

func TestDefaultBatchSparesEffectsAndOwnSizes(t *testing.T) {
	s := malote.New("billing", malotepgx.Database(nil), malote.DefaultBatch(100))
	malote.On(s, func(context.Context, pgx.Tx, billed) error { return nil }, malote.Batch(1))
	malote.Effect(s, func(context.Context, placed, string) (int, error) { return 0, nil }, func(context.Context, pgx.Tx, int) error { return nil })
	var declared struct{ Consumes []struct{ Batch int } }
	must(0, json.Unmarshal(s.Declaration(), &declared))
	if sizes := fmt.Sprint(declared.Consumes); sizes != "[{1} {0}]" {
		t.Error(sizes)
	}
}
