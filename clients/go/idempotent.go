package malote

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/http"
	"strings"

	"go.opentelemetry.io/otel/trace"
)

const maxResponseBytes = 1 << 20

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
		res := &response{header: http.Header{}}
		if err := s.runRoute(route, res, r, body, config.caller(r)); err != nil && !errors.Is(err, errNotAdmitted) {
			s.logger().ErrorContext(r.Context(), "malote: request failed", "route", r.Pattern, "error", err)
			writeProblem(w, http.StatusInternalServerError)
			return
		}
		// keep the cookies of outer middleware
		res.header["Set-Cookie"] = append(w.Header()["Set-Cookie"], res.header["Set-Cookie"]...)
		maps.Copy(w.Header(), res.header)
		w.WriteHeader(res.status)
		w.Write(res.body)
	})
}

func (s *Service[Tx]) runRoute(route Route[Tx], res *response, r *http.Request, body []byte, caller string) (err error) {
	defer recoverInto(&err)
	if body, err = comparableBody(r, body); err != nil {
		return err
	}
	ctx := r.Context()
	if !trace.SpanContextFromContext(ctx).IsValid() {
		ctx = continueTrace(ctx, r.Header.Get("Traceparent"), r.Header.Get("Tracestate"))
	}
	begin := Query{
		"SELECT malote.begin_request($1::text, $2::text, $3::text, $4::text, decode($5::text, 'base64'), $6::text)::text",
		[]any{s.name, idempotencyKey(r.Header), r.Method, target(r), base64.StdEncoding.EncodeToString(body), nullIfEmpty(caller)},
	}
	return s.db.Transact(ctx, begin, func(tx Tx, stored string) error {
		if stored != "" {
			return res.load(stored)
		}
		if _, err := s.db.Query(ctx, tx, Query{SQL: "SAVEPOINT malote_request"}); err != nil {
			return err
		}
		r := r.WithContext(context.WithValue(ctx, scopeKey{}, scope{tx: tx}))
		r.Body = io.NopCloser(bytes.NewReader(body))
		if err := route(res, r, tx); err != nil {
			return err
		}
		return s.finishRequest(ctx, tx, res)
	}, "")
}

func (s *Service[Tx]) finishRequest(ctx context.Context, tx Tx, res *response) error {
	if res.err != nil {
		return res.err
	}
	res.WriteHeader(http.StatusOK)
	if res.status >= http.StatusBadRequest {
		if _, err := s.db.Query(ctx, tx, Query{SQL: "ROLLBACK TO SAVEPOINT malote_request"}); err != nil {
			return err
		}
	}
	headers := [][2]string{}
	for name, values := range res.header {
		for _, value := range values {
			headers = append(headers, [2]string{name, value})
		}
	}
	_, err := s.db.Query(ctx, tx, Query{
		"SELECT malote.finish_request($1::int, $2::text::json, decode($3::text, 'base64'))::text",
		[]any{res.status, jsonText(headers), base64.StdEncoding.EncodeToString(res.body)},
	})
	return err
}

// comparableBody restores a form that middleware has parsed. Without their bodies, different requests would be repeats.
func comparableBody(r *http.Request, body []byte) ([]byte, error) {
	switch {
	case len(body) > 0 || r.ContentLength == 0:
		return body, nil
	case r.MultipartForm == nil && len(r.PostForm) > 0:
		return []byte(r.PostForm.Encode()), nil
	case r.MultipartForm != nil || r.ContentLength > 0:
		return nil, errors.New("malote: middleware has consumed the request's body; it must restore Request.Body")
	}
	return body, nil
}

// idempotencyKey joins repeated headers, which the database then refuses as malformed.
func idempotencyKey(header http.Header) any {
	for _, name := range []string{"Idempotency-Key", "X-Idempotency-Key"} {
		if values := header.Values(name); len(values) > 0 {
			return strings.ToValidUTF8(strings.Join(values, ", "), "\uFFFD")
		}
	}
	return nil
}

// target prefers the request line, which http.StripPrefix leaves unchanged.
func target(r *http.Request) string {
	uri := r.RequestURI
	if !strings.HasPrefix(uri, "/") {
		uri = r.URL.RequestURI()
	}
	return strings.ToValidUTF8(uri, "\uFFFD")
}

// A response is buffered until its transaction has committed.
type response struct {
	status int
	header http.Header
	body   []byte
	err    error
}

func (r *response) Header() http.Header { return r.header }

func (r *response) WriteHeader(status int) {
	if r.status == 0 && status >= http.StatusOK {
		r.status = status
	}
}

func (r *response) Write(data []byte) (int, error) {
	r.WriteHeader(http.StatusOK)
	if len(r.body)+len(data) > maxResponseBytes {
		r.err = errors.New("malote: the response exceeds 1 MiB")
		return 0, r.err
	}
	r.body = append(r.body, data...)
	return len(data), nil
}

// load reads a result of begin_request, and returns errNotAdmitted.
func (r *response) load(text string) error {
	var stored struct {
		Status  int
		Headers [][2]string
		Body    []byte
	}
	if err := json.Unmarshal([]byte(text), &stored); err != nil {
		return err
	}
	r.status, r.body = stored.Status, stored.Body
	for _, header := range stored.Headers {
		r.header.Add(header[0], header[1])
	}
	return errNotAdmitted
}
