package malote

import (
	"context"
	"reflect"
)

// An Ending says how a saga has ended.
type Ending struct {
	// Status is SagaCompleted, SagaCompensated or SagaAbandoned.
	Status SagaStatus
	// Reason is "" if there is none.
	Reason string
}

// An EndHandler is the result of [EndFunc]. The zero value is no function.
type EndHandler[S any] struct{ function *function }

// EndFunc makes a function a saga's AtEnd. It handles the event SAGA.on-end like a handler of [On], so it commits once
// for each end, and is retried after an error. It cannot refuse.
func EndFunc[Tx, S any](run func(ctx context.Context, tx Tx, state S, ending Ending) error) EndHandler[S] {
	f := newFunction(reflect.TypeFor[Tx](), run, func(ctx context.Context, tx Tx, state S, extra withEnding) (None, error) {
		ending := Ending{Status: extra.Status}
		if extra.Reason != nil {
			ending.Reason = *extra.Reason
		}
		return None{}, run(ctx, tx, state, ending)
	})
	f.role = asEnd
	return EndHandler[S]{&f}
}

const endStep = "on-end"

type withEnding struct {
	Status SagaStatus `json:"malote_status"`
	Reason *string    `json:"malote_reason"`
}

func (b *sagaBuilder) endFunction(f function) object {
	require(!b.hasStep(endStep), "a saga with AtEnd cannot have a step %q; change its Name", endStep)
	f = b.bind(f, endStep, "")
	b.addFunction(f, Undo{}, false)
	return object{"publish": f.command.Type, "fields": b.outgoing(f.command, nil, "")}
}
