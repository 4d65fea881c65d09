package main

import (
	"context"

	"github.com/jackc/pgx/v5"

	"malote.invalid/malote"
)

// The library needs a Go type for each event type.
type (
	receivedEvent struct{ Payment }
	approvedEvent struct{ Payment }
	rejectedEvent struct{ Payment }
	settledEvent  struct{ Payment }
	failedEvent   struct{ Payment }
)

func (receivedEvent) MessageType() string { return received }
func (approvedEvent) MessageType() string { return approved }
func (rejectedEvent) MessageType() string { return rejected }
func (settledEvent) MessageType() string  { return settled }
func (failedEvent) MessageType() string   { return failed }

func (p Payment) MessageKey() string { return p.From }

var eventTypes = map[string]anyEventType{
	received: eventTypeOf[receivedEvent]{},
	approved: eventTypeOf[approvedEvent]{},
	rejected: eventTypeOf[rejectedEvent]{},
	settled:  eventTypeOf[settledEvent]{},
	failed:   eventTypeOf[failedEvent]{},
}

type anyEventType interface {
	wrap(Payment) malote.Message
	subscribe(replacement)
}

type paymentEvent interface {
	~struct{ Payment }
	malote.Message
}

type eventTypeOf[E paymentEvent] struct{}

func (eventTypeOf[E]) wrap(p Payment) malote.Message { return E{p} }

func (eventTypeOf[E]) subscribe(r replacement) {
	malote.On(r.Service, func(ctx context.Context, tx pgx.Tx, event E) error {
		return r.handle(ctx, tx, struct{ Payment }(event).Payment)
	})
}
