package malote

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"sync"
	"time"
)

const maxResponseBytes = 1 << 20

// A response is withheld until its transaction has ended.
type response struct {
	status int
	header http.Header
	body   []byte
}

func (r response) send(w http.ResponseWriter) {
	// keep the cookies of outer middleware
	r.header["Set-Cookie"] = append(w.Header()["Set-Cookie"], r.header["Set-Cookie"]...)
	maps.Copy(w.Header(), r.header)
	w.WriteHeader(r.status)
	w.Write(r.body)
}

func (r response) store() Query {
	headers := [][2]string{}
	for name, values := range r.header {
		for _, value := range values {
			headers = append(headers, [2]string{name, value})
		}
	}
	return Query{
		"SELECT malote.finish_request($1::int, $2::text::json, decode($3::text, 'base64'))::text",
		[]any{r.status, jsonText(headers), base64.StdEncoding.EncodeToString(r.body)},
	}
}

// loadResponse reads a result of begin_request.
func loadResponse(text string) (response, error) {
	var stored struct {
		Status  int
		Headers [][2]string
		Body    []byte
	}
	err := json.Unmarshal([]byte(text), &stored)
	r := response{stored.Status, http.Header{}, stored.Body}
	for _, header := range stored.Headers {
		r.header.Add(header[0], header[1])
	}
	return r, err
}

var errLateResponse = errors.New("malote: the route has returned; it must wait for goroutines that write its response")

// A recorder is a route's ResponseWriter. It has no Unwrap or Hijack, through which a response could precede the commit.
type recorder struct {
	client http.ResponseWriter
	before writerState

	mutex    sync.Mutex
	recorded response
	err      error
	// The route has responded through its framework's context.
	isBypassed bool
}

func newRecorder(client http.ResponseWriter) *recorder {
	return &recorder{client: client, before: stateOf(client), recorded: response{header: http.Header{}}}
}

func (r *recorder) Header() http.Header {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.recorded.header
}

func (r *recorder) WriteHeader(status int) {
	r.whileOpen(func() error {
		if status > 999 {
			r.err = fmt.Errorf("malote: invalid status %d", status)
		} else if status >= http.StatusOK {
			r.recorded.status = cmp.Or(r.recorded.status, status)
		}
		return nil
	})
}

func (r *recorder) Write(data []byte) (written int, err error) {
	r.WriteHeader(http.StatusOK)
	err = r.whileOpen(func() error {
		if len(r.recorded.body)+len(data) > maxResponseBytes {
			r.err = errors.New("malote: the response exceeds 1 MiB")
		} else {
			r.recorded.body, written = append(r.recorded.body, data...), len(data)
		}
		return r.err
	})
	return written, err
}

// Flush sends nothing, but lets a route that streams run.
func (*recorder) Flush() {}

// EnableFullDuplex and SetReadDeadline have nothing to do, because the body has been read.
func (*recorder) EnableFullDuplex() error         { return nil }
func (*recorder) SetReadDeadline(time.Time) error { return nil }

func (r *recorder) SetWriteDeadline(deadline time.Time) error {
	return r.whileOpen(func() error { return http.NewResponseController(r.client).SetWriteDeadline(deadline) })
}

func (r *recorder) whileOpen(change func() error) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.err != nil {
		return r.err
	}
	return change()
}

// close returns a response that the route's goroutines can no longer change.
func (r *recorder) close() (response, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	res, err := r.recorded, r.err
	r.recorded.header, r.err = http.Header{}, errLateResponse
	if now := stateOf(r.client); res.status == 0 && now != r.before {
		res.status, r.isBypassed = now.status, true
	}
	return response{cmp.Or(res.status, http.StatusOK), res.header.Clone(), res.body}, err
}

// A writerState is what the writers of Gin and Echo tell of their response.
type writerState struct {
	status    int
	isWritten bool
}

func stateOf(w http.ResponseWriter) writerState {
	if gin, ok := w.(interface {
		Status() int
		Written() bool
	}); ok {
		return writerState{gin.Status(), gin.Written()}
	}
	if fieldOf[bool](w, "Committed") {
		return writerState{fieldOf[int](w, "Status"), true}
	}
	return writerState{}
}
