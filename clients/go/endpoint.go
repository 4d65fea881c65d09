package malote

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"strings"
	"sync"
	"time"
	"unicode"
)

const maxRequestBytes = 8 << 20

// ServeHTTP answers the sidecar: POST delivers, GET returns the declaration, and HEAD is a probe.
//
// A router must pass all three methods:
//
//	r.Handle("/events", service)                // chi
//	r.Any("/events", gin.WrapH(service))        // Gin
//	e.Any("/events", echo.WrapHandler(service)) // Echo
func (s *Service[Tx]) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	declaration, hash := s.declaration()
	w.Header().Set("Malote-Declaration", hash)
	w.Header().Set("Malote-Runs", "1")
	if r.Method == http.MethodHead {
		s.refuseIfExhausted(w, r)
		return
	}
	if r.Method != http.MethodGet && r.Method != http.MethodPost {
		w.Header().Set("Allow", "GET, HEAD, POST")
		w.WriteHeader(http.StatusMethodNotAllowed)
		return
	}
	body, ok := readBody(w, r)
	if !ok {
		return
	}
	if !s.skipVerify {
		if err := s.verifier.verify(r.Header, body, time.Now()); err != nil {
			s.logger().WarnContext(r.Context(), "malote: request refused", "error", err)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
	}
	if r.Method == http.MethodGet {
		if r.Header.Get("Malote-Saga-States") == "1" { // sidecars of release 0.5.0 refuse unknown members
			declaration = s.withSagaStates(declaration)
		}
		w.Header().Set("Content-Type", "application/json")
		w.Write(declaration)
		return
	}
	if s.refuseIfExhausted(w, r) {
		return
	}
	d, ok := readDelivery(r.Header, body)
	if !ok {
		s.logger().WarnContext(r.Context(), "malote: request refused", "error", "expected a CloudEvent with a token; do not use --at-least-once")
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	d, err := s.deliverRun(w, r, d)
	status := d.status(err, w.Header())
	if status == http.StatusInternalServerError {
		s.logger().ErrorContext(r.Context(), "malote: handler failed",
			"type", d.events[0].Type, "id", d.events[0].ID, "events", len(d.events), "error", redact(err))
		if !s.skipVerify && r.Header.Get("Malote-Failure-Details") == "1" {
			detailsOf(err).send(w)
			return
		}
	}
	w.WriteHeader(status)
}

// readBody sends the response if it fails.
func readBody(w http.ResponseWriter, r *http.Request) ([]byte, bool) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxRequestBytes))
	if errors.As(err, new(*http.MaxBytesError)) {
		writeProblem(w, http.StatusRequestEntityTooLarge)
	} else if err != nil {
		writeProblem(w, http.StatusBadRequest)
	}
	return body, err == nil
}

func writeProblem(w http.ResponseWriter, status int) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	fmt.Fprintf(w, `{"type":"about:blank","title":%q,"status":%d}`, http.StatusText(status), status)
}

func readDelivery(header http.Header, body []byte) (delivery, bool) {
	// The sidecar's --header may replace the media type. Unlike Idempotency-Key, Webhook-Id is signed.
	d := delivery{isBatch: isArray(body), key: header.Get("Webhook-Id"), due: dueTime(header)}
	var err error
	if d.events, err = readEvents(body, d.isBatch); err != nil || len(d.events) == 0 {
		return d, false
	}
	first := &d.events[0]
	if !d.isBatch {
		first.Token, first.TraceParent, first.TraceState = header.Get("Malote-Attempt"), header.Get("Traceparent"), header.Get("Tracestate")
	}
	for i := range d.events {
		if event := &d.events[i]; isArray(event.Run) {
			if event.followers, err = readEvents(event.Run, true); err != nil {
				return d, false
			}
		}
	}
	return d, first.Token != ""
}

func isArray(data []byte) bool { return len(data) > 0 && data[0] == '[' }

func readEvents(body []byte, isBatch bool) (events []cloudEvent, err error) {
	if err := unmarshalEvents(body, isBatch, &events); err != nil {
		return nil, err
	}
	// few handlers need the other attributes
	attributes := sync.OnceValue(func() (all []map[string]any) {
		_ = unmarshalEvents(body, isBatch, &all) // it can only skip a number of the payload
		for _, members := range all {
			delete(members, "maloteattempt")
			delete(members, "maloteidempotencykey")
		}
		return all
	})
	for i := range events {
		events[i].Time, _ = time.Parse(time.RFC3339, events[i].Timestamp) // zero for a leap second, which Go lacks
		events[i].attributes = func() map[string]any { return attributes()[i] }
	}
	return events, nil
}

func unmarshalEvents[T any](body []byte, isBatch bool, events *[]T) error {
	if isBatch {
		return json.Unmarshal(body, events)
	}
	*events = make([]T, 1)
	return json.Unmarshal(body, &(*events)[0])
}

// status is statusOf, unless a batch asks for single deliveries.
func (d delivery) status(err error, header http.Header) int {
	switch {
	case len(d.events) > 1 && gaveWay(err):
		header.Set("Malote-Error", "BatchLockTimeout")
	case errors.Is(err, errNeedsOwnTransaction):
		header.Set("Malote-Error", "NeedsOwnTransaction")
	default:
		return statusOf(err, d.isBatch, header)
	}
	return http.StatusConflict
}

// statusOf returns the status for a delivery's result, and sets its headers.
func statusOf(err error, isBatch bool, header http.Header) int {
	var rejected *RejectError
	var deferred *DeferError
	var postponed *postponement
	switch {
	case errors.Is(err, errNotAdmitted) && isBatch:
		return http.StatusConflict
	case err == nil || errors.Is(err, errNotAdmitted):
		return http.StatusNoContent
	case errors.As(err, &rejected):
		reason := strings.TrimSpace(strings.Join(strings.FieldsFunc(rejected.Reason, unicode.IsControl), " "))
		header.Set("Malote-Reject", fmt.Sprintf("%.500s", cmp.Or(reason, "rejected")))
		return http.StatusUnprocessableEntity
	case errors.As(err, &deferred):
		return retryAfter(deferred.Delay, header)
	case errors.As(err, &postponed):
		header.Set("Malote-Error", postponed.name)
		return retryAfter(postponed.delay, header)
	}
	if errors.As(err, &unknownCommit{}) {
		header.Set("Malote-Commit", "unknown")
	}
	header.Set("Malote-Error", cmp.Or(errorName(err), "Error"))
	return http.StatusInternalServerError
}

func retryAfter(delay time.Duration, header http.Header) (status int) {
	header.Set("Retry-After", fmt.Sprintf("%.0f", max(1, math.Ceil(delay.Seconds()))))
	return http.StatusConflict
}
