package main

import (
	"log"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"malote.dev/bench/payments/must"
)

// watcher learns of final states from the payment database, so that all contestants are observed alike.
type watcher struct {
	db   *pgx.Conn
	lock sync.Mutex
	open map[string]chan time.Time
}

// startWatcher returns a watcher that runs until the program ends.
func startWatcher() *watcher {
	w := &watcher{db: connect("payment"), open: map[string]chan time.Time{}}
	go func() {
		for {
			// a longer pause for more payments keeps its share of the CPU small
			time.Sleep(time.Duration(1+w.poll()/16) * time.Millisecond)
		}
	}()
	return w
}

// await returns when the payment was first seen in a final state.
func (w *watcher) await(id string) time.Time {
	ended := make(chan time.Time, 1)
	w.lock.Lock()
	w.open[id] = ended
	w.lock.Unlock()
	select {
	case at := <-ended:
		return at
	case <-time.After(patience):
		log.Fatalf("payment %s has not ended after %s", id, patience)
		return time.Time{}
	}
}

// poll asks for all open payments in one statement, and returns their number.
func (w *watcher) poll() int {
	w.lock.Lock()
	ids := slices.Collect(maps.Keys(w.open))
	w.lock.Unlock()
	if len(ids) == 0 {
		return 0
	}
	rows := must.Get(w.db.Query(ctx, `SELECT id FROM payments WHERE id = ANY($1) AND status IN ('SETTLED', 'REJECTED', 'FAILED')`, ids))
	ended, now := must.Get(pgx.CollectRows(rows, pgx.RowTo[string])), time.Now()
	w.lock.Lock()
	defer w.lock.Unlock()
	for _, id := range ended {
		w.open[id] <- now
		delete(w.open, id)
	}
	return len(ids)
}
