package malote_test

import (
	"context"
	"database/sql"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"malote.invalid/malote"
)

// scriptedReads answers each transaction with its next result of read_saga, and then repeats the last one.
type scriptedReads struct {
	malote.Database[any]
	results []string
	times   []time.Time
}

func (db *scriptedReads) Transact(_ context.Context, query malote.Query, work func(any, string) error, _ string) error {
	if strings.Contains(query.SQL, "explain_wait") {
		return errors.New("an older schema lacks this function")
	}
	result := db.results[min(len(db.times), len(db.results)-1)]
	db.times = append(db.times, time.Now())
	return work(nil, base64.StdEncoding.EncodeToString([]byte(result)))
}

var pausing = tripWith(malote.Sleep{Name: "paid", For: time.Hour, When: isLong}, malote.Sleep{Name: "say.when", For: time.Hour})

func scriptedSagas(results ...string) (*malote.Sagas[any, trip], *scriptedReads) {
	db := &scriptedReads{results: results}
	return malote.AddSaga(malote.New[any]("shop", db), pausing), db
}

func readAs(status, passed string) string {
	return fmt.Sprintf(`{"status":%q,"passed":[%s],"state":"{\"id\":\"t1\",\"nights\":8,\"when:paid\":true}"}`, status, passed)
}

func TestWaitEndsWithTheSagaOrTheStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, end := range []malote.SagaStatus{malote.SagaCompleted, malote.SagaCompensated, malote.SagaAbandoned} {
			for _, options := range [][]malote.WaitOption{nil, {malote.UntilStep("paid")}} {
				trips, db := scriptedSagas("null", readAs("stuck", `"paid.when"`), readAs("compensating", ""), readAs(string(end), ""))
				instance := must(trips.Wait(t.Context(), "t1", time.Hour, options...))
				expect(t, []any{instance.Status, instance.Passed, len(db.times)}, []any{end, []string(nil), 4})
			}
		}
		trips, db := scriptedSagas(readAs("running", ""), readAs("running", `"paid.when","paid","say.when"`))
		instance := must(trips.Wait(t.Context(), "t1", time.Hour, malote.UntilStep("paid")))
		expect(t, []any{instance.Passed, *instance.State, len(db.times)}, []any{[]string{"paid", "say.when"}, trip{ID: "t1", Nights: 8}, 2})
	})
}

func TestARenamedStepIsPassedUnderItsNewName(t *testing.T) {
	renamed := func(name, former string) malote.Step {
		return malote.Send{Name: name, RenamedFrom: former, Command: external, NothingToUndo: true}
	}
	synctest.Test(t, func(t *testing.T) {
		for i, c := range []struct{ name, today string }{{"a", "c"}, {"b", "c"}, {"a", "a"}, {"b", "b"}} {
			db := &scriptedReads{results: []string{fmt.Sprintf(`{"version":%d,"passed":["%s.when",%[2]q]}`, i+1, c.name)}}
			s := malote.New[any]("shop", db)
			trips := malote.AddSaga(s, versionOf(3, false, renamed("c", "b"), malote.Sleep{Name: "a", For: time.Hour}))
			malote.AddSaga(s, versionOf(2, false, renamed("b", "a")))
			instance := must(trips.Wait(t.Context(), "t1", time.Second, malote.UntilStep("c")))
			expect(t, []any{instance.Passed, len(db.times) == 1}, []any{[]string{c.today}, c.today == "c"})
		}
	})
}

func TestWaitReadsOnceMoreAtItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		trips, db := scriptedSagas(readAs("running", ""))
		expect(t, must(trips.Wait(t.Context(), "t1", time.Second)).Status, malote.SagaRunning)
		var virtualMillis []int64
		for _, read := range db.times {
			virtualMillis = append(virtualMillis, read.Sub(db.times[0]).Milliseconds())
		}
		expect(t, virtualMillis, []int64{0, 10, 30, 70, 150, 310, 560, 810, 1000})

		trips, _ = scriptedSagas("null")
		expect(t, must(trips.Wait(t.Context(), "t1", time.Second)), nil)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		expect(t, errors.Is(errorOf(trips.Wait(ctx, "t1", time.Hour)), context.DeadlineExceeded), true)
	})
}

func TestWaitRefusesAStepThatItCannotSee(t *testing.T) {
	trips, db := scriptedSagas(`{"status":"completed"}`)
	for _, name := range []string{"payed", "paid.when", ""} {
		expectError(t, errorOf(trips.Wait(t.Context(), "t1", 0, malote.UntilStep(name))), `choose from ["paid" "say.when"]`)
	}
	expect(t, len(db.times), 0)
	expectError(t, errorOf(trips.Wait(t.Context(), "t1", 0, malote.UntilStep("paid"))), "migrate the schema")
	expect(t, must(trips.Wait(t.Context(), "t1", 0)).Passed, nil)
}

// counting counts the statements after a transaction's first.
type counting[Tx any] struct {
	malote.Database[Tx]
	statements *int
}

func (db counting[Tx]) Query(ctx context.Context, tx Tx, query malote.Query) (string, error) {
	*db.statements++
	return db.Database.Query(ctx, tx, query)
}

func TestReadManyAndWait(t *testing.T) { onEachAdapter(t, testReadManyAndWait, testReadManyAndWait) }

func testReadManyAndWait[Tx any](t *testing.T, db malote.Database[Tx], _ *sql.DB) {
	var statements int
	s, log := loggedService[Tx](counting[Tx]{db, &statements})
	trips, keys := malote.AddSaga(s, pausing), []string{"t1", `é "2"`}
	malote.On(s, func(ctx context.Context, tx Tx, _ placed) error {
		for _, key := range keys {
			must(trips.Start(ctx, tx, trip{ID: key}))
		}
		expectError(t, errorOf(trips.Wait(ctx, "t1", 0)), "wait after the commit")
		statements = 0
		expect(t, must(trips.ReadMany(ctx, tx, nil)), map[string]*malote.SagaInstance[trip]{})
		found := must(trips.ReadMany(ctx, tx, []string{"unknown", keys[1], "t1", "t1"}))
		expect(t, []any{slices.Sorted(maps.Keys(found)), statements}, []any{keys, 1})
		for _, key := range keys {
			expect(t, found[key], must(trips.Read(ctx, tx, key)))
		}
		return nil
	})
	must(0, s.TestStoreSagas(t.Context()))
	must(s.TestDeliver(t.Context(), placed{"o1"}))
	expect(t, must(trips.Wait(t.Context(), keys[1], 0)).State.ID, keys[1])
	expect(t, must(trips.Wait(t.Context(), "t1", 0, malote.UntilStep("paid"))).Status, malote.SagaRunning)
	expect(t, strings.Count(log.String(), "has expired: no sidecar relays"), 1)
}
