package main

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// admit reports whether an event is new to processed_events. It also notes the delivery, so that a test can tell which
// implementation a duplicate has reached.
func admit(ctx context.Context, tx pgx.Tx, eventID, consumer, implementation string) (isNew bool, err error) {
	inserted, err := tx.Exec(ctx, `INSERT INTO processed_events (event_id, consumer) VALUES ($1, $2)
		ON CONFLICT DO NOTHING`, eventID, consumer)
	if err != nil {
		return false, err
	}
	isNew = inserted.RowsAffected() == 1
	_, err = tx.Exec(ctx, `INSERT INTO deliveries (event_id, implementation, is_new) VALUES ($1, $2, $3)`,
		eventID, implementation, isNew)
	return isNew, err
}
