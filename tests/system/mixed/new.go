package main

import (
	"cmp"
	"context"
	"net/http"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
)

type replacement struct {
	*malote.Service[pgx.Tx]
	name string
}

// runNew serves the sidecar's deliveries.
func runNew(ctx context.Context, name string, pool *pgxpool.Pool) {
	r := replacement{malote.New(name, malotepgx.Database(pool)), name}
	for _, eventType := range services[name].emits {
		r.Emits(eventTypes[eventType].wrap(Payment{}))
	}
	for _, eventType := range services[name].consumes {
		eventTypes[eventType].subscribe(r)
	}
	http.Handle("/events", r)
	serveAPI(pool, r.publish)
	serveHealth()
	<-ctx.Done()
}

func (r replacement) handle(ctx context.Context, tx pgx.Tx, p Payment) error {
	event := malote.Received(ctx)
	eventID := cmp.Or(event.RecordHeaders()["id"], event.ID)
	if isNew, err := admit(ctx, tx, eventID, r.name, "new"); err != nil || !isNew {
		return err
	}
	return services[r.name].handle(ctx, tx, event.Type, p, r.publish)
}

func (r replacement) publish(ctx context.Context, tx pgx.Tx, eventType string, p Payment) error {
	return r.Publish(ctx, tx, eventTypes[eventType].wrap(p))
}
