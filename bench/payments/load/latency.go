package main

import (
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"malote.dev/bench/payments/must"
)

// The rows of the payments $1 in each database, as the end of a query.
var rowsOfPayments = map[string]string{
	"payment":      "id FROM payments WHERE id = ANY($1)",
	"fraud":        "payment_id FROM decisions WHERE payment_id = ANY($1)",
	"ledger":       "payment_id FROM entries WHERE payment_id = ANY($1)",
	"notification": "payment_id FROM notifications WHERE payment_id = ANY($1)",
}

// latencies are milliseconds from the POST: p50 and p99 to the final state, and medians to the response and to each
// service's last commit.
func latencies(all []*payment) map[string]float64 {
	ended := func(p *payment) time.Time { return p.ended }
	values := map[string]float64{
		"p50":         quantile(all, 0.5, ended),
		"p99":         quantile(all, 0.99, ended),
		"at.accepted": quantile(all, 0.5, func(p *payment) time.Time { return p.accepted }),
	}
	sample := all[max(0, len(all)-2000):]
	for _, service := range services {
		commits := commitTimes(service, sample)
		values["at."+service] = quantile(sample, 0.5, func(p *payment) time.Time { return commits[p.id] })
	}
	return values
}

func quantile(all []*payment, q float64, at func(*payment) time.Time) float64 {
	var times []float64
	for _, p := range all {
		times = append(times, at(p).Sub(p.sent).Seconds()*1e3)
	}
	slices.Sort(times)
	return times[int(q*float64(len(times)-1))]
}

func commitTimes(service string, payments []*payment) map[string]time.Time {
	var ids []string
	for _, p := range payments {
		ids = append(ids, p.id)
	}
	db := connect(service)
	defer db.Close(ctx)
	rows := must.Get(db.Query(ctx, "SELECT pg_xact_commit_timestamp(xmin), "+rowsOfPayments[service], ids))
	var at time.Time
	var id string
	commits := map[string]time.Time{}
	must.Get(pgx.ForEachRow(rows, []any{&at, &id}, func() error {
		commits[id] = at
		return nil
	}))
	return commits
}
