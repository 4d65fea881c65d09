package business

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// Step is one commit of a payment, for contestants that orchestrate it in one function. It returns the reason of a refusal.
type Step struct {
	Name string
	Run  func(context.Context, Payment) (string, error)
}

// Steps opens the four databases. A single statement gets no BEGIN and COMMIT of its own.
func Steps() []Step {
	payment, ledger := Open("payment"), Open("ledger")
	single := func(name string, db DB, run func(context.Context, DB, Payment) error) Step {
		return Step{name, func(ctx context.Context, p Payment) (string, error) { return p.Reason, run(ctx, db, p) }}
	}
	settle := func(ctx context.Context, p Payment) (reason string, err error) {
		err = pgx.BeginFunc(ctx, ledger, func(tx pgx.Tx) (err error) {
			reason, err = Settle(ctx, tx, p)
			return err
		})
		return reason, err
	}
	return []Step{single("record", payment, Record), single("assess", Open("fraud"), Assess), {"settle", settle},
		single("end", payment, End), single("notify", Open("notification"), Notify)}
}
