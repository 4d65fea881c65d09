package malote_test

import (
	"context"
	"database/sql"
	"strings"
	"testing"
	"time"

	"malote.invalid/malote"
	"malote.invalid/malote/malotesql"
)

// A program may keep AddSaga as a value, so it cannot get options.
var _ func(*malote.Service[*sql.Tx], malote.Saga[trip]) *malote.Sagas[*sql.Tx, trip] = malote.AddSaga

func versionOf(version int, hasOwn bool, steps ...malote.Step) malote.Saga[trip] {
	saga := tripWith(steps...)
	saga.Version, saga.OwnFunctions = version, hasOwn
	return saga
}

func giving[In, Out any](result Out) malote.SagaCommand {
	return malote.Func(func(context.Context, *sql.Tx, In) (Out, error) { return result, nil })
}

// inEachOrder registers the sagas in every rotation, forwards and backwards.
func inEachOrder(db malote.Database[*sql.Tx], sagas []malote.Saga[trip], test func(s *malote.Service[*sql.Tx], log func() string)) {
	for first := range sagas {
		for _, stride := range []int{1, len(sagas) - 1} {
			s, log := loggedService(db)
			for i := range sagas {
				malote.AddSaga(s, sagas[(first+i*stride)%len(sagas)])
			}
			test(s, log.String)
		}
	}
}

// replyTo returns the topic, type and payload of the reply to a version's command.
func replyTo(t *testing.T, s *malote.Service[*sql.Tx], version, kind, payload string) string {
	reply := must(s.TestDeliver(t.Context(), derivedEvent(kind, payload), malote.Header("malotesagaversion", version)))[0]
	return reply.Topic + " " + reply.Type + " " + reply.Payload
}

func TestAVersionRunsItsOwnFunctions(t *testing.T) {
	var ended int
	charge := malote.EffectFunc(func(context.Context, tripID, string) (ticket, error) { return ticket{"paid"}, nil })
	old := versionOf(1, true,
		malote.Send{Name: "price", Command: giving[tripID](ticket{"old"}), Undo: undoneBy(giving[tripID](ticket{"undone"})), When: malote.If(func(trip) bool { return true })},
		malote.Send{Name: "charge", Command: charge, Pivot: true},
	)
	current := func(version int) malote.Saga[trip] {
		return versionOf(version, false,
			malote.Send{Name: "price", Command: giving[stay](cost[int]{version}), When: isLong},
			malote.Send{Name: "charge", Command: external, Pivot: true},
		)
	}
	newest := current(3)
	old.AtEnd = malote.EndFunc(func(context.Context, *sql.Tx, trip, malote.Ending) error { ended = 1; return nil })
	newest.AtEnd = malote.EndFunc(func(context.Context, *sql.Tx, trip, malote.Ending) error { ended = 3; return nil })
	db := openPool(t)
	alone, _ := loggedService(db)
	malote.AddSaga(alone, newest)

	const state = `{"id":"t1","nights":1,"malote_status":"completed"}`
	inEachOrder(db, []malote.Saga[trip]{old, current(2), newest}, func(s *malote.Service[*sql.Tx], log func() string) {
		expect(t, replyTo(t, s, "1", "trip.price", `{"id":"t1"}`), `trip.replies trip.price.done {"ticket":"old"}`)
		expectError(t, replyTo(t, s, "1", "trip.price.undo", state), `{"ticket":"undone"}`)
		expectError(t, replyTo(t, s, "1", "trip.price.when", state), `{"holds":true}`)
		expectError(t, replyTo(t, s, "1", "trip.charge", state), `{"ticket":"paid"}`)
		for _, version := range []string{"2", "4", ""} {
			expectError(t, replyTo(t, s, version, "trip.price", state), `{"cents":3}`)
		}
		for version, want := range map[string]int{"1": 1, "3": 3} {
			must(s.TestDeliver(t.Context(), derivedEvent("trip.on-end", state), malote.Header("malotesagaversion", version)))
			expect(t, ended, want)
		}
		for _, list := range []string{"answers", "emits", "consumes"} {
			expect(t, jsonAt(s.Declaration(), list), jsonAt(alone.Declaration(), list))
		}
		expect(t, []string{jsonAt(s.Declaration(), "saga_options"), log()}, []string{`{"trip":{"own_functions":[1]}}`, ""})
	})
	expect(t, strings.Contains(string(alone.Declaration()), "saga_options"), false)
}

func TestAVersionWhoseFunctionsWillNotRunGetsOneWarning(t *testing.T) {
	with := func(version int, price, undo malote.SagaCommand) malote.Saga[trip] {
		return versionOf(version, false,
			malote.Send{Name: "hold", Command: giving[trip](cost[int]{version})},
			malote.Send{Name: "price", Command: price, Undo: undoneBy(undo)},
		)
	}
	first, second := stub[trip, none](), giving[trip](none{})
	inEachOrder(malotesql.Database(nil), []malote.Saga[trip]{with(1, first, first), with(2, second, second), with(3, first, first)},
		func(s *malote.Service[*sql.Tx], log func() string) {
			s.Declaration()
			expectError(t, log(), `set OwnFunctions in its Saga" saga=trip version=2 steps="price, price.undo"`)
			expect(t, strings.Count(log(), "\n"), 1)
		})
}

func TestVersionsThatCannotShareATypeAreRefused(t *testing.T) {
	plain := stub[trip, none]()
	step, effect := malote.Send{Name: "a", Command: plain}, malote.Send{Name: "a", Command: external, NothingToUndo: true}
	undone := malote.Send{Name: "a", Command: plain, Undo: undoneBy(plain)}
	for _, c := range []struct {
		want  string
		sagas []malote.Saga[trip]
	}{
		{"another kind of function", []malote.Saga[trip]{versionOf(1, true, step), versionOf(2, false, effect)}},
		{"another kind of function", []malote.Saga[trip]{versionOf(2, false, effect), versionOf(1, true, step)}},
		{"version 1 needs", []malote.Saga[trip]{versionOf(1, false, undone), versionOf(2, true, undone), versionOf(3, false, step)}},
		{"<nil>", []malote.Saga[trip]{versionOf(1, false, step), versionOf(2, false, effect)}},
	} {
		func() {
			defer func() { expectError(t, recover(), c.want) }()
			s, _ := loggedService(malotesql.Database(nil))
			for _, saga := range c.sagas {
				malote.AddSaga(s, saga)
			}
		}()
	}
}

func TestARenamedStepAnswersItsFormerName(t *testing.T) {
	step := malote.Send{Name: "quote", Command: giving[trip](cost[int]{2}), Undo: undoneBy(giving[trip](cost[int]{0})), When: isLong}
	unmarked := versionOf(2, false, step)
	step.RenamedFrom = "get price"
	renamed := versionOf(2, false, step)
	expect(t, renamed.Document(), unmarked.Document())

	const state = `{"id":"t1","nights":8}`
	db, old := openPool(t), versionOf(1, true, malote.Send{Name: "get price", Command: giving[trip](cost[int]{1})})
	s, _ := loggedService(db)
	malote.AddSaga(s, renamed)
	expect(t, replyTo(t, s, "1", "trip.get-price", state), `trip.replies trip.get-price.done {"cents":2}`)
	expect(t, replyTo(t, s, "1", "trip.get-price.undo", state), `trip.replies trip.get-price.undo.done {"cents":0}`)
	expect(t, replyTo(t, s, "1", "trip.get-price.when", state), `trip.replies trip.get-price.when.done {"holds":true}`)
	for i, want := range []string{`"trip.get-price" null`, `"trip.get-price.done" true`, `"trip.get-price.refused" true`} {
		expect(t, jsonAt(s.Declaration(), "emits", i, "type")+" "+jsonAt(s.Declaration(), "emits", i, "terminal"), want)
	}
	expect(t, jsonAt(s.Declaration(), "answers", 1, "topic"), `"trip.get-price"`)
	expect(t, jsonAt(s.Declaration(), "saga_options"), `{"trip":{"renamed":{"get price":"quote","get price.when":"quote.when"}}}`)
	inEachOrder(db, []malote.Saga[trip]{old, renamed}, func(s *malote.Service[*sql.Tx], _ func() string) {
		expectError(t, replyTo(t, s, "1", "trip.get-price", state), `{"cents":1}`)
		expectError(t, replyTo(t, s, "", "trip.get-price", state), `{"cents":2}`)
	})
}

func TestMistakesWithFormerNamesAreRefused(t *testing.T) {
	from := func(name, former string) malote.Step {
		return malote.Send{Name: name, Command: stub[trip, none](), RenamedFrom: former}
	}
	expectRefusals(t, map[string]malote.Saga[trip]{
		`"a" cannot be RenamedFrom "a"`:     tripWith(from("a", "a")),
		`"a" cannot be RenamedFrom "sleep"`: tripWith(from("a", "sleep"), malote.Sleep{For: time.Second}),
		`"b" cannot be RenamedFrom "c"`:     tripWith(from("a", "c"), from("b", "c")),
		"remove RenamedFrom":                tripWith(malote.Send{Command: notify{}, RenamedFrom: "a"}),
	})
}
