package malote

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"time"

	"go.opentelemetry.io/otel/trace"

	"malote.invalid/malote/internal/pipeline"
)

// errRefused rolls back a route that has answered with 400 or more.
var errRefused = errors.New("malote: the route refused the request")

// A Route handles an HTTP request in a transaction, which it must not end itself.
type Route[Tx any] func(w http.ResponseWriter, r *http.Request, tx Tx) error

type routeSettings struct{ caller func(*http.Request) string }

// A RouteOption configures [Service.Idempotent].
type RouteOption func(*routeSettings)

// Caller scopes keys to the authenticated caller. Without it, a client that repeats another's request gets that response.
func Caller(identify func(*http.Request) string) RouteOption {
	return func(s *routeSettings) { s.caller = identify }
}

// Idempotent runs the route once for each Idempotency-Key. The response is stored in the route's transaction, sent
// after the commit, and replayed for a repeat. A status of 400 or more rolls back the route's work. An error or a panic
// rolls back everything, and sends 500.
//
// Requests are limited to 8 MiB, and responses to 1 MiB. Middleware that reads the body must restore it, unless it
// parses a form. A multipart form is compared without its boundary.
//
// Flush sends nothing before the commit, a write after the route's return fails, and [net/http.ErrAbortHandler] is a
// panic like any other. A disconnect or [net/http.TimeoutHandler] rolls back unless the commit has begun, so the client
// should repeat its request.
//
// Respond through the route's w. Gin's and Echo's c.JSON bypass it, so the response may precede the commit, and its
// body is not stored; a warning is logged. Pass path parameters to the route with [net/http.Request.SetPathValue].
//
//	r.Method("POST", "/orders", route)         // chi
//	r.POST("/orders", gin.WrapH(route))        // Gin
//	e.POST("/orders", echo.WrapHandler(route)) // Echo
func (s *Service[Tx]) Idempotent(route Route[Tx], options ...RouteOption) http.Handler {
	config := routeSettings{caller: func(*http.Request) string { return "" }}
	for _, apply := range options {
		apply(&config)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, ok := readBody(w, r)
		if !ok {
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body)) // the caller may be in a form
		caller, recorder := config.caller(r), newRecorder(w)
		res, err := s.runRoute(route, recorder, r, body, caller)
		if recorder.isBypassed {
			s.logger().WarnContext(r.Context(), "malote: the route responded before its commit, and repeats get no body; "+
				"write to the route's ResponseWriter, not to the framework's context", "route", r.Pattern)
		}
		if err == nil {
			res.send(w)
			return
		}
		s.logger().ErrorContext(r.Context(), "malote: request failed", "route", r.Pattern, "error", redact(err))
		if sent := stateOf(w); recorder.isBypassed && sent.isWritten && sent.status < http.StatusBadRequest {
			// only a broken connection can withdraw that success
			http.NewResponseController(w).SetWriteDeadline(time.Unix(1, 0))
		}
		writeProblem(w, http.StatusInternalServerError)
	})
}

func (s *Service[Tx]) runRoute(route Route[Tx], w *recorder, r *http.Request, body []byte, caller string) (res response, err error) {
	// This includes http.ErrAbortHandler, which a framework's recovery may turn into an empty 200.
	defer recoverInto(&err)
	if body, err = restoreBody(r, body); err != nil {
		return res, err
	}
	ctx := r.Context()
	if !trace.SpanContextFromContext(ctx).IsValid() {
		ctx = continueTrace(ctx, r.Header.Get("Traceparent"), r.Header.Get("Tracestate"))
	}
	begin := Query{
		"SELECT malote.begin_request($1::text, $2::text, $3::text, $4::text, decode($5::text, 'base64'), $6::text)::text",
		[]any{s.name, idempotencyKey(r.Header), r.Method, target(r), base64.StdEncoding.EncodeToString(body), nullIfEmpty(caller)},
	}
	res, err = s.respondOnce(ctx, begin, func(tx Tx) (response, error) { return route.record(w, r.WithContext(ctx), tx) })
	if errors.As(err, new(*RefuseError)) {
		return res, errCannotRefuse
	}
	if !errors.Is(err, errRefused) {
		return res, err
	}
	if res.status >= http.StatusInternalServerError {
		return res, nil // it is never stored
	}
	// After a rollback to a savepoint, a goroutine of the route could still write. It cannot reach a new transaction.
	return s.respondOnce(ctx, begin, func(Tx) (response, error) { return res, nil })
}

// respondOnce returns the database's response to a repeat, or else stores the result of respond.
func (s *Service[Tx]) respondOnce(ctx context.Context, begin Query, respond func(Tx) (response, error)) (res response, err error) {
	err = s.db.Transact(pipeline.WithLogger(ctx, s.logger()), begin, func(tx Tx, stored string) (err error) {
		if stored != "" {
			res, err = loadResponse(stored)
			return cmp.Or(err, errNotAdmitted)
		}
		if res, err = respond(tx); err == nil {
			_, err = s.db.Query(ctx, tx, res.store())
		}
		return err
	}, "")
	if errors.Is(err, errNotAdmitted) {
		return res, nil
	}
	return res, err
}

func (route Route[Tx]) record(w *recorder, outer *http.Request, tx Tx) (res response, err error) {
	defer func() {
		var invalid error
		res, invalid = w.close()
		if err = cmp.Or(err, invalid); err == nil && res.status >= http.StatusBadRequest {
			err = errRefused
		}
	}()
	current := scope{tx: tx}
	return res, current.run(outer.Context(), func(ctx context.Context) error {
		r := outer.WithContext(ctx)
		defer func() {
			// the server removes the temporary files of only its own request
			if r.MultipartForm != nil && outer.MultipartForm == nil {
				r.MultipartForm.RemoveAll()
			}
		}()
		return route(w, r, tx)
	})
}
