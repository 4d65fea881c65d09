// Package share limits how many of a pool's connections malote holds.
package share

import (
	"context"
	"runtime"
	"sync"
	"weak"
)

// A Share keeps a quarter of a pool from handlers. It keeps one connection from all transactions, so that those which
// also query the pool cannot deadlock.
type Share struct {
	mutex         sync.Mutex
	size          int
	handlers, all chan struct{}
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

// Run waits for a slot, and holds it during work. The size is the pool's current limit, or 0 if it has none.
func (s *Share) Run(ctx context.Context, size int, isHandler bool, work func() error) error {
	for _, slots := range s.limits(size, isHandler) {
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return work()
}

func (s *Share) limits(size int, isHandler bool) []chan struct{} {
	if size == 0 {
		return nil
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if size != s.size {
		s.size, s.handlers, s.all = size, make(chan struct{}, max(1, min(size*3/4, size-2))), make(chan struct{}, max(1, size-1))
	}
	if isHandler {
		return []chan struct{}{s.handlers, s.all} // in this order, a backlog does not queue before routes
	}
	return []chan struct{}{s.all}
}
