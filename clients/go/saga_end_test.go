package malote_test

import (
	"context"
	"database/sql"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"malote.invalid/malote"
	"malote.invalid/malote/malotesql"
)

func endingWith[Tx any](run func(context.Context, Tx, trip, malote.Ending) error, steps ...malote.Step) malote.Saga[trip] {
	saga := tripWith(append(steps, malote.Sleep{For: time.Second})...)
	saga.AtEnd = malote.EndFunc(run)
	return saga
}

func ignoreEnd[Tx any](context.Context, Tx, trip, malote.Ending) error { return nil }

func TestAnEndFunctionIsAnEventOfTheService(t *testing.T) {
	s, saga := malote.New("shop", malotesql.Database(nil), malote.DefaultBatch(10)), endingWith(ignoreEnd[*sql.Tx])
	saga.Name = "long trip"
	malote.AddSaga(s, saga)
	expect(t, jsonAt(saga.Document(), "on_end"),
		`{"function":{"fields":{"cents":"state.cents","id":"state.id","nights":"state.nights","ticket":"state.ticket?"},"publish":"long-trip.on-end"}}`)
	expect(t, jsonAt(saga.Document(), "messages"), `{"long-trip.on-end":{"topic":"long-trip.on-end"}}`)
	for _, list := range []string{"consumes", "emits"} {
		expect(t, jsonAt(s.Declaration(), list, 0, "topic"), `"long-trip.on-end"`)
		expect(t, jsonAt(s.Declaration(), list, 0, "schema", "properties", "malote_reason"), `{"type":["string","null"]}`)
		expect(t, jsonAt(s.Declaration(), list, 0, "batch"), "null")
		expect(t, jsonAt(s.Declaration(), list, 0, "cannot_fail"), "null")
	}
}

func TestAnEndFunctionCommitsOnce(t *testing.T) {
	var got []any
	var result error
	s, _ := loggedService(openPool(t))
	s.Emits(billed{})
	malote.AddSaga(s, endingWith(func(ctx context.Context, tx *sql.Tx, state trip, ending malote.Ending) error {
		got = []any{state, ending}
		must(0, s.Publish(ctx, tx, billed{state.ID}))
		return result
	}))
	deliver := func(id, ending string) ([]malote.Published, error) {
		return s.TestDeliver(t.Context(), derivedEvent("trip.on-end", `{"id":"t1","nights":2,`+ending+`}`), malote.ID(id))
	}
	const completed = `"malote_status":"completed","malote_reason":null`
	result = malote.Refuse("no")
	expectError(t, errorOf(deliver("e1", completed)), "Refuse needs")
	result = nil
	expect(t, []int{len(must(deliver("e1", completed))), len(must(deliver("e1", completed)))}, []int{1, 0})
	expect(t, got, []any{trip{ID: "t1", Nights: 2}, malote.Ending{Status: malote.SagaCompleted}})
	must(deliver("e2", `"malote_status":"compensated","malote_reason":"declined"`))
	expect[any](t, got[1], malote.Ending{Status: malote.SagaCompensated, Reason: "declined"})
}

func TestAScenarioDoesNotListTheEndFunction(t *testing.T) {
	saga := endingWith(ignoreEnd[*sql.Tx])
	saga.OnEnd = map[malote.SagaStatus]malote.EndEvent{malote.SagaCompleted: {Event: billed{}, Fields: malote.Fields{"Order": path("state.id")}}}
	expect(t, saga.Check(t.Context()), nil)
	expect(t, must(saga.Scenario(trip{ID: "t1"}).Advance(time.Minute).Run(t.Context())).Published, []malote.Message{billed{"t1"}})
}

func TestMistakesWithEndFunctionsAreRefused(t *testing.T) {
	expectRefusals(t, map[string]malote.Saga[trip]{
		"cannot have a step": endingWith(ignoreEnd[*sql.Tx], malote.Sleep{Name: "on-end", For: time.Second}),
		"two steps use":      endingWith(ignoreEnd[*sql.Tx], malote.Send{Name: "on end", Command: stub[trip, none]()}),
		"takes pgx.Tx":       endingWith(ignoreEnd[pgx.Tx]),
	})
}
