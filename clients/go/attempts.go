package malote

import (
	"context"
	"net/http"
	"strconv"
	"time"
)

// deliverAlone keeps a retry from overlapping an attempt for which the sidecar has stopped waiting.
func (s *Service[Tx]) deliverAlone(ctx context.Context, d delivery) error {
	if !d.isBatch && d.key != "" {
		if began, isRunning := s.running.LoadOrStore(d.key, time.Now()); isRunning {
			delay := (time.Since(began.(time.Time)) / 4).Truncate(time.Second)
			return &postponement{"AttemptRunning", min(delay, time.Minute)}
		}
		defer s.running.Delete(d.key)
	}
	return s.deliver(ctx, d)
}

// dueTime returns the time from which a request is overdue, or zero for never.
func dueTime(header http.Header) time.Time {
	millis, err := strconv.ParseUint(header.Get("Malote-Timeout"), 10, 40) // more bits could overflow a Duration
	if err != nil {
		return time.Time{}
	}
	return time.Now().Add(time.Duration(millis) * time.Millisecond)
}

// refuseIfExhausted sends the response if overdue attempts leave no connection to other handlers.
func (s *Service[Tx]) refuseIfExhausted(w http.ResponseWriter, r *http.Request) bool {
	db, ok := s.db.(interface{ IsExhausted() bool })
	if !ok || !db.IsExhausted() {
		s.wasExhausted.Store(false)
		return false
	}
	if !s.wasExhausted.Swap(true) {
		s.logger().ErrorContext(r.Context(), "malote: overdue attempts hold all of the handlers' connections; "+
			"a handler should return when its context is cancelled", "service", s.name)
	}
	w.Header().Set("Malote-Error", "CapacityExhausted")
	w.WriteHeader(http.StatusServiceUnavailable)
	return true
}
