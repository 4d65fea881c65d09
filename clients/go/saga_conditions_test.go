package malote_test

import (
	"strings"
	"testing"
	"time"

	"malote.invalid/malote"
)

var isLong = malote.If(func(t trip) bool { return t.Nights > 7 })

func TestAConditionIsAStepBeforeItsStage(t *testing.T) {
	saga := tripWith(
		malote.Parallel{malote.Send{Command: notify{}, NothingToUndo: true, When: isLong}, malote.Sleep{For: time.Second, When: isLong}},
		malote.WaitFor{Name: "is ok", Signal: approved{}, Within: time.Hour, When: isLong},
	)
	document := saga.Document()
	expect(t, jsonAt(document, "steps", 0), `{"done":{"when:guest:notify:v1":"reply.holds"},`+
		`"fields":{"cents":"state.cents","id":"state.id","nights":"state.nights","ticket":"state.ticket?"},`+
		`"name":"guest.notify.v1.when","nothing_to_undo":true,"send":"trip.guest.notify.v1.when","stuck_on_failure":true}`)
	expect(t, jsonAt(document, "steps", 1, "name"), `"sleep.when"`)
	expect(t, jsonAt(document, "steps", 2, "parallel", 0, "when"), `{"eq":true,"path":"state.when:guest:notify:v1"}`)
	expect(t, jsonAt(document, "steps", 2, "parallel", 1, "when", "path"), `"state.when:sleep"`)
	expect(t, jsonAt(document, "steps", 3, "send"), `"trip.is-ok.when"`)
	expect(t, jsonAt(document, "steps", 4, "when", "path"), `"state.when:is ok"`)
	expect(t, jsonAt(document, "state", "when:is ok"), `"boolean?"`)
	expect(t, saga.Check(t.Context()), nil)
}

func TestAConditionHasTheLimitsOfAFunctionStepOnly(t *testing.T) {
	limited := func(name string, command malote.SagaCommand) malote.Step {
		return malote.Send{Name: name, Command: command, When: isLong, Within: 5 * time.Second, Retry: &malote.Retry{Attempts: 2}, NothingToUndo: true}
	}
	saga := tripWith(limited("a", stub[trip, none]()), limited("b", external), limited("c", notify{}),
		malote.WaitFor{Signal: approved{}, Within: time.Hour, When: isLong})
	for i, want := range []string{`"5s" {"attempts":2}`, `"5s" {"attempts":2}`, "null null", "null null"} {
		expect(t, jsonAt(saga.Document(), "steps", 2*i, "within")+" "+jsonAt(saga.Document(), "steps", 2*i, "retry"), want)
	}
	expect(t, saga.Check(t.Context()), nil)
}

func TestAConditionLeavesTheStatesOwnFields(t *testing.T) {
	type state struct {
		keyed
		Holds []string `json:"holds,omitempty"`
	}
	saga := sagaOf[state](malote.Sleep{For: time.Second, When: malote.If(func(state) bool { return true })})
	expect(t, jsonAt(saga.Document(), "steps", 0, "done"), `{"when:sleep":"reply.holds"}`)
}

func TestScenariosAnswerAConditionByName(t *testing.T) {
	start := tripWith(malote.Sleep{For: time.Hour, When: isLong}).Scenario(trip{ID: "t1"})
	result := must(start.Done("sleep.when", malote.Fields{"holds": true}).Run(t.Context()))
	expect(t, []any{result.Waiting, result.State}, []any{[]string{"sleep"}, trip{ID: "t1"}})
	expect(t, must(start.Done("sleep.when", malote.Fields{"holds": false}).Run(t.Context())).Status, malote.SagaCompleted)
	defer func() { expectError(t, recover(), `needs Fields{"holds": true}`) }()
	start.Done("sleep.when", nil)
}

func TestAConditionRepliesOrFails(t *testing.T) {
	s, _ := loggedService(openPool(t))
	malote.AddSaga(s, tripWith(
		malote.Sleep{For: time.Hour, When: isLong},
		malote.Sleep{Name: "never", For: time.Hour, When: malote.If(func(trip) bool { panic(malote.Refuse("no")) })},
	))
	for nights, want := range map[int]string{7: `{"holds":false}`, 8: `{"holds":true}`} {
		reply := must(s.TestDeliver(t.Context(), malote.Derived{Type: "trip.sleep.when", Key: "t1", Payload: trip{Nights: nights}}))[0]
		expect(t, []string{reply.Type, reply.Payload}, []string{"trip.sleep.when.done", want})
	}
	_, err := s.TestDeliver(t.Context(), malote.Derived{Type: "trip.never.when", Key: "t1", Payload: trip{}})
	expectError(t, err, "panic")
}

func TestMistakesWithConditionsAreRefused(t *testing.T) {
	plain := stub[trip, none]()
	expectRefusals(t, map[string]malote.Saga[trip]{
		"cannot take If":      tripWith(malote.Send{Name: "a", Command: plain, Undo: []malote.Undo{{Command: plain, When: isLong}}}),
		"must take the state": tripWith(malote.Sleep{For: time.Hour, When: malote.If(func(*trip) bool { return true })}),
		"at most 55":          tripWith(malote.Sleep{Name: strings.Repeat("a", 56), For: time.Hour, When: isLong}),
		"Name of the other":   tripWith(malote.Sleep{For: time.Hour, When: isLong}, malote.Sleep{Name: "sleep.when", For: time.Hour}),
	})
	defer func() { expectError(t, recover(), "cannot contain If") }()
	malote.Any(isLong, path("state.nights").Eq(1))
}
