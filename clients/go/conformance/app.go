package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"malote.invalid/malote"
)

// Boom is the error whose name the suite expects.
type Boom struct{}

func (Boom) Error() string { return "private detail" }

var kept atomic.Value

type row interface{ Scan(into ...any) error }

type app[Tx any] struct {
	*malote.Service[Tx]
	begin            func(context.Context) (Tx, error)
	commit, rollback func(Tx, context.Context) error
	exec             func(context.Context, Tx, string, ...any) error
	query            func(context.Context, Tx, string, ...any) row
	sagas            *malote.Sagas[Tx, result]
}

func (a app[Tx]) routes() http.Handler {
	s, emits, replies := a.Service, malote.Emits(done{}, due{}), malote.Replies{Done: accepted{}, Refused: refused{}}
	a.sagas = malote.AddSaga(s, malote.Saga[result]{
		Name: "job", Version: 1, Key: "key",
		Steps: []malote.Step{malote.WaitFor{Signal: signal{}, Within: time.Hour, Done: malote.Fields{"number": malote.Path("reply.number")}}},
		OnEnd: map[malote.SagaStatus]malote.EndEvent{
			// the event keeps the id of the job that started the saga, not that of the signal
			malote.SagaCompleted: {Event: done{}, Fields: malote.Fields{"id": malote.Path("state.id")}},
		},
	})
	s.Emits(done{}, malote.Terminal())
	s.Emits(blob{}, malote.Terminal())
	s.Emits(batch{})
	s.Emits(due{}, malote.MustLeadTo(30*time.Second, done{}))
	malote.On(s, func(ctx context.Context, tx Tx, e event) error { return a.run(ctx, tx, e.job) }, emits)
	malote.On(s, func(ctx context.Context, tx Tx, e batch) error { return a.run(ctx, tx, e.job) }, emits, malote.Batch(10))
	malote.On(s, func(context.Context, Tx, empty) error { return nil })
	malote.On(s, func(ctx context.Context, tx Tx, e opaque) error {
		return a.run(ctx, tx, job{result{e.Key, fmt.Sprintf("%x %s", e.Data, e.ContentType), 0}, []string{"write"}})
	}, malote.Batch(10))
	malote.Effect(s, func(_ context.Context, e effect, key string) (job, error) { return ask(e.job, key) }, a.run, emits)
	malote.Command(s, replies, func(ctx context.Context, tx Tx, c command) (malote.Message, error) { return a.answer(ctx, tx, c.job) })
	malote.Command(s, replies, func(ctx context.Context, tx Tx, c undo) (malote.Message, error) { return a.answer(ctx, tx, c.job) })
	malote.CommandEffect(s, replies, func(_ context.Context, c call, key string) (job, error) { return ask(c.job, key) }, a.answer)

	mux := http.NewServeMux()
	mux.Handle("/events", s)
	mux.HandleFunc("POST /plain", a.plain)
	mux.Handle("POST /jobs", s.Idempotent(a.create, malote.Caller(func(r *http.Request) string { return r.Header.Get("X-Caller") })))
	return mux
}

func (a app[Tx]) plain(w http.ResponseWriter, r *http.Request) {
	ctx := propagation.TraceContext{}.Extract(r.Context(), propagation.HeaderCarrier(r.Header))
	var j job
	err := json.NewDecoder(r.Body).Decode(&j)
	if err == nil {
		err = a.runInNewTransaction(ctx, j)
	}
	if err != nil {
		log.Print(err)
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

func (a app[Tx]) create(w http.ResponseWriter, r *http.Request, tx Tx) error {
	var j job
	body := r.Body
	if file, _, err := r.FormFile("job"); err == nil {
		defer file.Close()
		body = file
	}
	if err := json.NewDecoder(body).Decode(&j); err != nil {
		return err
	}
	if err := a.run(r.Context(), tx, j); err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Location", "/jobs/"+j.ID)
	w.WriteHeader(int(j.Number))
	switch ending := r.Header.Get("X-Ending"); ending {
	case "handled":
		return Boom{}
	case "stream", "broken_stream":
		fmt.Fprint(w, " ")
		if err := http.NewResponseController(w).Flush(); err != nil {
			return err
		}
		if ending == "broken_stream" {
			panic(Boom{})
		}
	}
	return json.NewEncoder(w).Encode(map[string]string{"id": j.ID, "nonce": rand.Text()})
}

func (a app[Tx]) answer(ctx context.Context, tx Tx, j job) (malote.Message, error) {
	if j.Number == 0 {
		return malote.Pending(j.Key), a.run(ctx, tx, j)
	}
	if j.Number < 0 {
		return refused{j.result}, a.run(ctx, tx, j)
	}
	return accepted{j.result}, a.run(ctx, tx, j)
}

func (a app[Tx]) runInNewTransaction(ctx context.Context, j job) error {
	tx, err := a.begin(ctx)
	if err != nil {
		return err
	}
	defer a.rollback(tx, ctx)
	if err := a.run(ctx, tx, j); err != nil {
		return err
	}
	return a.commit(tx, ctx)
}

func (a app[Tx]) run(ctx context.Context, tx Tx, j job) error {
	for _, step := range j.Steps {
		if err := a.step(ctx, tx, j, step); err != nil {
			return err
		}
	}
	return nil
}

func (a app[Tx]) step(ctx context.Context, tx Tx, j job, step string) error {
	write := func(key any, err error) error {
		if err != nil {
			return err
		}
		return a.exec(ctx, tx, "INSERT INTO entry (id, key, number, trace) VALUES ($1, $2, $3, $4)",
			j.ID, fmt.Sprint(key), j.Number, trace.SpanContextFromContext(ctx).TraceID().String())
	}
	switch name, argument, _ := strings.Cut(step, ":"); name {
	case "write":
		return write(j.Key, nil)
	case "count":
		var number int64
		if err := a.query(ctx, tx, "SELECT number FROM tally WHERE id = $1", argument).Scan(&number); err != nil {
			return err
		}
		return write(number, a.exec(ctx, tx, "UPDATE tally SET number = number + 1 WHERE id = $1", argument))
	case "publish":
		return a.Publish(ctx, tx, done{j.result})
	case "publish_bytes":
		return a.Publish(ctx, tx, blob{malote.Bytes{Key: j.Key, Data: must(hex.DecodeString(argument)), ContentType: "application/x-job"}})
	case "forward":
		var headers map[string]string
		if err := json.Unmarshal([]byte(argument), &headers); err != nil {
			return err
		}
		return a.Publish(ctx, tx, batch{job{j.result, []string{"write_record_headers"}}}, malote.RecordHeaders(headers))
	case "write_record_headers":
		if malote.Received(ctx).Attribute("maloterecordheaders") != "" {
			return Boom{}
		}
		return write(string(must(json.Marshal(malote.Received(ctx).RecordHeaders()))), nil)
	case "schedule":
		return write(a.Schedule(ctx, tx, due{j.result}, time.Now().Add(time.Duration(must(strconv.Atoi(argument)))*time.Second)))
	case "cancel":
		return write(a.Cancel(ctx, tx, argument))
	case "send_reply":
		return write(a.SendReply(ctx, tx, cmp.Or(argument, j.Key), accepted{j.result}))
	case "start_saga":
		return write(a.sagas.Start(ctx, tx, j.result))
	case "signal_saga":
		return write(a.sagas.Signal(ctx, tx, j.Key, signal{j.result}))
	case "cancel_saga":
		return write(a.sagas.Cancel(ctx, tx, j.Key, ""))
	case "read_saga":
		found, err := a.sagas.Read(ctx, tx, j.Key)
		if found == nil {
			return write("none", err)
		}
		return write(fmt.Sprintf("%s %d", found.Status, found.State.Number), err)
	case "ask":
		asked, err := ask(j, "")
		if err != nil {
			return err
		}
		return a.run(ctx, tx, asked)
	case "raise", "publish_on_pool": // a pool is no Tx
		return Boom{}
	case "panic":
		panic(Boom{})
	case "reject":
		return malote.Reject("não: ✗\nend")
	case "defer":
		return malote.Defer(time.Second)
	case "sql":
		return a.exec(ctx, tx, argument)
	case "commit":
		return a.commit(tx, ctx)
	case "rollback":
		return a.rollback(tx, ctx)
	case "publish_elsewhere":
		return a.runInNewTransaction(ctx, job{j.result, []string{"publish"}})
	case "publish_undeclared":
		return a.Publish(ctx, tx, undeclared{j.result})
	case "publish_unreadable":
		return a.Publish(ctx, tx, done{result{j.ID + "\xff", j.Key, j.Number}})
	case "keep":
		kept.Store(tx)
		return nil
	case "kept":
		return a.step(ctx, kept.Load().(Tx), j, argument)
	case "try":
		_ = a.step(ctx, tx, j, argument)
		return nil
	}
	return fmt.Errorf("unknown step %q", step)
}

// ask returns the job with the steps that the suite chooses. It ignores cancellation, so that a request can be late.
func ask(j job, key string) (job, error) {
	request := must(http.NewRequest(http.MethodGet, os.Getenv("CONFORMANCE_CONTROL")+"/"+j.ID, nil))
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return j, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return j, Boom{}
	}
	j.Steps = nil
	err = json.NewDecoder(response.Body).Decode(&j.Steps)
	return j, err
}
