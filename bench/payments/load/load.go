package main

import (
	"sync"
	"sync/atomic"
	"time"
)

// maxPayments ends a load before its time.
const maxPayments = 500_000

// maxOpen bounds an open loop whose contestant falls behind. The wait for a slot counts as latency.
const maxOpen = 2000

// load posts payments, and waits for the final state of each.
type load struct {
	client    *client
	watcher   *watcher
	clients   sync.WaitGroup
	started   atomic.Int64
	stopped   atomic.Bool
	rampUp    int           // the number of clients, or 1 in an open loop
	underWay  chan struct{} // closed when rampUp payments have ended
	exhausted chan struct{} // closed at maxPayments
	lock      sync.Mutex
	ended     []*payment
}

func startLoad(url string, c scenario, w *watcher) *load {
	l := &load{client: newClient(url, c), watcher: w, rampUp: c.size, underWay: make(chan struct{}), exhausted: make(chan struct{})}
	if c.isOpenLoop() {
		l.rampUp = 1
		l.clients.Go(func() { l.openLoop(time.Second / time.Duration(c.size)) })
		return l
	}
	for range c.size {
		l.clients.Go(l.closedLoop)
	}
	return l
}

// closedLoop posts the next payment when the previous one has ended.
func (l *load) closedLoop() {
	for l.mayStart() {
		l.pay(time.Now())
	}
}

// openLoop posts on a fixed schedule. Latency counts from the scheduled time, which avoids coordinated omission.
func (l *load) openLoop(interval time.Duration) {
	slots := make(chan struct{}, maxOpen)
	for due := time.Now(); l.mayStart(); due = due.Add(interval) {
		time.Sleep(time.Until(due))
		slots <- struct{}{}
		l.clients.Go(func() {
			l.pay(due)
			<-slots
		})
	}
}

func (l *load) pay(sent time.Time) {
	p := l.client.pay(sent)
	p.ended = l.watcher.await(p.id)
	l.lock.Lock()
	defer l.lock.Unlock()
	if l.ended = append(l.ended, p); len(l.ended) == l.rampUp {
		close(l.underWay)
	}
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
