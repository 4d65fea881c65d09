// Package share limits how many of a pool's connections malote holds.
package share

import (
	"context"
	"runtime"
	"sync"
	"time"
	"weak"
)

// A Share keeps a quarter of a pool from handlers. It keeps one connection from all transactions, so that those which
// also query the pool cannot deadlock.
type Share struct {
	mutex   sync.Mutex
	current *slots
}

// slots are those of one size of the pool.
type slots struct {
	size          int
	handlers, all chan struct{}
	// When the attempts that hold the handlers' slots become overdue. It needs the share's mutex.
	dueTimes map[*time.Time]bool
}

var byPool sync.Map

// Of returns the same share to every service on the pool.
func Of[Pool any](pool *Pool) *Share {
	key := weak.Make(pool)
	share, isKnown := byPool.LoadOrStore(key, new(Share))
	if !isKnown && pool != nil {
		runtime.AddCleanup(pool, byPool.Delete, any(key))
	}
	return share.(*Share)
}

type dueKey struct{}

// WithDueTime tells [Share.Run] from when a handler's attempt is overdue. Zero means never.
func WithDueTime(ctx context.Context, due time.Time) context.Context {
	return context.WithValue(ctx, dueKey{}, due)
}

// Run waits for a slot, and holds it during work. The size is the pool's current limit, or 0 if it has none.
func (s *Share) Run(ctx context.Context, size int, isHandler bool, work func() error) error {
	if size == 0 {
		return work()
	}
	current := s.slotsFor(size)
	limits := []chan struct{}{current.handlers, current.all} // in this order, a backlog does not queue before routes
	if !isHandler {
		limits = limits[1:]
	}
	for _, limit := range limits {
		select {
		case limit <- struct{}{}:
			defer func() { <-limit }()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if due, _ := ctx.Value(dueKey{}).(time.Time); isHandler && !due.IsZero() {
		s.locked(func() { current.dueTimes[&due] = true })
		defer s.locked(func() { delete(current.dueTimes, &due) })
	}
	return work()
}

// IsExhausted reports whether overdue attempts hold all of the handlers' slots.
func (s *Share) IsExhausted(size int) bool {
	if size == 0 {
		return false
	}
	current, now, overdue := s.slotsFor(size), time.Now(), 0
	s.locked(func() {
		for due := range current.dueTimes {
			if !now.Before(*due) {
				overdue++
			}
		}
	})
	return overdue == cap(current.handlers)
}

func (s *Share) slotsFor(size int) *slots {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.current == nil || s.current.size != size {
		handlers, all := max(1, min(size*3/4, size-2)), max(1, size-1)
		s.current = &slots{size, make(chan struct{}, handlers), make(chan struct{}, all), map[*time.Time]bool{}}
	}
	return s.current
}

func (s *Share) locked(work func()) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	work()
}
