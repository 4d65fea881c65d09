package main

import (
	"sync"
	"sync/atomic"
	"time"
)

// maxPayments ends a load before its time.
const maxPayments = 500_000

// load is a number of clients, each of which posts a payment, waits for its final state, and posts the next.
type load struct {
	client    *client
	clients   sync.WaitGroup
	started   atomic.Int64
	stopped   atomic.Bool
	underWay  chan struct{} // closed when as many payments have ended as there are clients
	exhausted chan struct{} // closed at maxPayments
	lock      sync.Mutex
	ended     []*payment
}

func startLoad(url string, c scenario, w *watcher) *load {
	l := &load{client: newClient(url, c), underWay: make(chan struct{}), exhausted: make(chan struct{})}
	for range c.clients {
		l.clients.Go(func() {
			for l.mayStart() {
				p := l.client.pay()
				p.ended = w.await(p.id)
				l.lock.Lock()
				if l.ended = append(l.ended, p); len(l.ended) == c.clients {
					close(l.underWay)
				}
				l.lock.Unlock()
			}
		})
	}
	return l
}

func (l *load) mayStart() bool {
	n := l.started.Add(1)
	if n == maxPayments {
		close(l.exhausted)
	}
	return n <= maxPayments && !l.stopped.Load()
}

// runFor lets the clients work for so long, or until maxPayments.
func (l *load) runFor(length time.Duration) {
	select {
	case <-time.After(length):
	case <-l.exhausted:
	}
}

// stop waits for the open payments, and returns all in the order of their ends.
func (l *load) stop() []*payment {
	l.stopped.Store(true)
	l.clients.Wait()
	l.client.http.CloseIdleConnections()
	return l.ended
}
