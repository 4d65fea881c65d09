package malote_test

import (
	"cmp"
	"testing"
	"time"

	"malote.invalid/malote"
)

// noted is both a state and a command.
type noted[T any] struct {
	keyed
	Note T `json:"note"`
}

func (noted[T]) MessageType() string { return "noted.v1" }
func (noted[T]) Replies() replies    { return replies{Done: done{}} }

func sagaOf[S any](steps ...malote.Step) malote.Saga[S] {
	return malote.Saga[S]{Name: "fields", Version: 1, Key: "order", Steps: steps}
}

func stepOf(send malote.Send) map[string]any {
	return exactly(sagaOf[noted[*string]](send).Document())["steps"].([]any)[0].(map[string]any)
}

func TestANilPointerIsSentAsNull(t *testing.T) {
	for _, fields := range []malote.Fields{
		nil,
		{"note": path("state.note")},
		{"note": path("state.note?")},
		{"note": malote.OrNull("state.note")},
	} {
		step := stepOf(malote.Send{Command: noted[*string]{}, Fields: fields})
		expect[any](t, step["fields"].(map[string]any)["note"], map[string]any{"nullable": "state.note"})
	}
}

func TestANilInterfaceIsSentAsNull(t *testing.T) {
	state := noted[any]{keyed: keyed{"o1"}}
	saga := sagaOf[noted[any]](malote.Send{Command: noted[any]{}, Pivot: true})
	expect(t, must(saga.Scenario(state).Run(t.Context())).Sent, []malote.Message{state})
}

// sparse is like noted, but omits a zero note.
type sparse[T any] struct {
	keyed
	Note T `json:"note,omitempty"`
}

func (sparse[T]) MessageType() string { return "noted.v1" }

func TestANullInASignalClearsTheStateAndAnAbsentFieldDoesNot(t *testing.T) {
	old, next, key := "old", "new", keyed{"o1"}
	null := noted[*string]{key, nil}
	for _, c := range []struct {
		declared, sent malote.Message
		done           malote.Fields
		want           *string
	}{
		{null, null, nil, nil},
		{null, noted[*string]{key, &next}, nil, &next},
		{null, null, malote.Fields{"note": path("reply.note")}, nil},
		{null, null, malote.Fields{"note": malote.OrNull("reply.note")}, nil},
		{null, null, malote.Fields{"note": path("reply.note?")}, &old},
		{sparse[*string]{}, sparse[*string]{key, nil}, nil, &old},
		{sparse[string]{}, sparse[string]{key, ""}, nil, &old},
		// the sender may have another type
		{sparse[*string]{}, null, nil, nil},
		{sparse[string]{}, null, nil, nil},
	} {
		wait := malote.WaitFor{Signal: c.declared, Within: time.Hour, Done: c.done}
		pointer := must(sagaOf[noted[*string]](wait).Scenario(noted[*string]{key, &old}).Signal(c.sent).Run(t.Context()))
		expect(t, []any{pointer.Status, pointer.State.Note}, []any{malote.SagaCompleted, c.want})
		plain := must(sagaOf[sparse[string]](wait).Scenario(sparse[string]{key, old}).Signal(c.sent).Run(t.Context()))
		expect(t, plain.State.Note, *cmp.Or(c.want, new(string)))
	}
}

func TestANullLeavesAFieldWithADefault(t *testing.T) {
	saga := sagaOf[sparse[string]](malote.WaitFor{Signal: noted[*string]{}, Within: time.Hour})
	saga.Defaults = malote.Fields{"note": "basic"}
	state := sparse[string]{keyed{"o1"}, "old"}
	expect(t, must(saga.Scenario(state).Signal(noted[*string]{keyed: state.keyed}).Run(t.Context())).State, state)
}

func TestAnEmptyRetryPolicyIsKept(t *testing.T) {
	expect[any](t, stepOf(malote.Send{Command: refund{}, Retry: &malote.Retry{}})["retry"], map[string]any{})
	expect(t, stepOf(malote.Send{Command: refund{}})["retry"], nil)
}

func TestAZeroValueDoesNotStandInForAReply(t *testing.T) {
	wait, send := malote.WaitFor{Signal: noted[string]{}, Within: time.Hour}, malote.Send{Command: noted[string]{}}
	// an echo and an explicit path are unambiguous
	sagaOf[noted[string]](send, wait, send).Document()
	sagaOf[noted[string]](wait, malote.Send{Command: send.Command, Fields: malote.Fields{"note": path("state.note")}}).Document()
	defer func() { expectError(t, recover(), "add omitempty") }()
	sagaOf[noted[string]](wait, send).Document()
}

func TestAReplyNeverSetsTheKey(t *testing.T) {
	type state struct {
		Order string `json:"order,omitempty"`
	}
	result, err := sagaOf[state](malote.Send{Command: refund{}, Pivot: true}).Scenario(state{"o1"}).Reply(done{keyed{"other"}}).Run(t.Context())
	expect(t, []any{result.State, err}, []any{state{"o1"}, nil})
}

func TestTimesAreOrdered(t *testing.T) {
	noon := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	saga := sagaOf[noted[time.Time]](malote.Sleep{For: time.Second, When: path("state.note").Lt(noon)})
	expect(t, saga.Check(t.Context()), nil)
	for waiting, at := range []time.Time{noon, noon.Add(-time.Nanosecond).In(time.FixedZone("", 7200))} {
		expect(t, len(must(saga.Scenario(noted[time.Time]{keyed{"o1"}, at}).Run(t.Context())).Waiting), waiting)
	}
}

func TestDecimalsCompareByValue(t *testing.T) {
	note, key := path("state.note?"), keyed{"10.5"}
	for value, isEqual := range map[string]bool{"10.50": true, "10.500000000000000001": false, "9": false, "": false} {
		for _, operand := range []any{"10.5", path("state.order")} {
			for holds, when := range map[bool]malote.Condition{isEqual: note.EqDecimal(operand), !isEqual: note.NeDecimal(operand)} {
				result := must(sagaOf[sparse[string]](malote.Sleep{For: time.Second, When: when}).Scenario(sparse[string]{key, value}).Run(t.Context()))
				expect(t, []any{value, result.Status == malote.SagaRunning, result.Status == malote.SagaCompleted}, []any{value, holds, !holds})
			}
		}
	}
}
