package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
)

// A shape is a step of a generated saga.
type shape struct {
	Name, Kind                  string
	Each, Undo, Optional, Pivot bool
	Plain                       bool
	Batch                       int  // of its saga
	WithinMs                    int  `json:"within_ms"`
	AtLeast                     int  `json:"at_least"`
	ChangesTotal                bool `json:"changes_total"`
	NothingToUndo               bool `json:"nothing_to_undo"`
}

type state struct {
	ID       string              `json:"id"`
	Total    int                 `json:"total"`
	Parts    map[string][]string `json:"parts"`
	Bookings map[string]string   `json:"bookings"`
	S0       string              `json:"s0,omitempty"`
	S1       string              `json:"s1,omitempty"`
	S2       string              `json:"s2,omitempty"`
	S3       string              `json:"s3,omitempty"`
	S4       string              `json:"s4,omitempty"`
	S5       string              `json:"s5,omitempty"`
	S6       string              `json:"s6,omitempty"`
	S7       string              `json:"s7,omitempty"`
}

type order struct {
	ID    string `json:"id"`
	Leg   string `json:"leg"`
	Total int    `json:"total"`
}

type booked struct {
	Booking string `json:"booking"`
}

type priced struct {
	Booking string `json:"booking"`
	Total   int    `json:"total"`
}

type release struct {
	ID      string  `json:"id"`
	Leg     string  `json:"leg"`
	Booking *string `json:"booking"`
}

// callProvider takes no context, like a call that cannot be taken back.
func callProvider[Out any](path string, body map[string]any) (result Out, err error) {
	response, err := http.Post(os.Getenv("CONFORMANCE_CONTROL")+path, "application/json", bytes.NewReader(must(json.Marshal(body))))
	if err != nil {
		return result, err
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		err = json.NewDecoder(response.Body).Decode(&result)
	case http.StatusPaymentRequired:
		err = malote.Refuse("declined")
	default:
		err = fmt.Errorf("the provider answered %s", response.Status)
	}
	return result, err
}

func insertRow[Out any](ctx context.Context, tx pgx.Tx, o order) (result Out, err error) {
	var id string
	const insert = "INSERT INTO booking (saga, leg, total) VALUES ($1, $2, $3) RETURNING id"
	if err := tx.QueryRow(ctx, insert, o.ID, o.Leg, o.Total).Scan(&id); err != nil {
		return result, err
	}
	return callProvider[Out]("/do", map[string]any{"id": o.ID, "leg": o.Leg, "total": o.Total, "booking": id})
}

func releaseRow(ctx context.Context, tx pgx.Tx, r release) (malote.None, error) {
	if _, err := tx.Exec(ctx, "UPDATE booking SET releases = releases + 1 WHERE id = $1", r.Booking); err != nil {
		return malote.None{}, err
	}
	return callProvider[malote.None]("/undo", map[string]any{"id": r.ID, "leg": r.Leg, "booking": r.Booking})
}

// releaseLeg undoes a plain step, which has left no booking in the state.
func releaseLeg(ctx context.Context, tx pgx.Tx, r order) (malote.None, error) {
	if _, err := tx.Exec(ctx, "UPDATE booking SET releases = releases + 1 WHERE saga = $1 AND leg = $2", r.ID, r.Leg); err != nil {
		return malote.None{}, err
	}
	return callProvider[malote.None]("/undo", map[string]any{"id": r.ID, "leg": r.Leg, "booking": nil})
}

func book[Out any](_ context.Context, o order, key string) (Out, error) {
	return callProvider[Out]("/do", map[string]any{"id": o.ID, "leg": o.Leg, "total": o.Total, "key": key})
}

func refund(ctx context.Context, r release, key string) (malote.None, error) {
	effectKey, err := malote.EffectKey(ctx)
	if err != nil {
		return malote.None{}, err
	}
	return callProvider[malote.None]("/undo", map[string]any{"id": r.ID, "leg": r.Leg, "booking": r.Booking, "key": key, "effect_key": effectKey})
}

func functions[Out any](kind string) (run, undo malote.SagaCommand) {
	if kind == "effect" {
		return malote.EffectFunc(book[Out]), malote.EffectFunc(refund)
	}
	return malote.Func(insertRow[Out]), malote.Func(releaseRow)
}

func (s shape) step() malote.Step {
	within := time.Duration(s.WithinMs) * time.Millisecond
	var when malote.Condition
	if s.AtLeast > 0 {
		when = malote.Path("state.total").Gte(s.AtLeast)
	}
	if s.Kind == "wait" {
		signal := func(word string) malote.Message {
			return malote.Derived{Type: s.Name + "." + word, Payload: malote.None{}}
		}
		return malote.WaitFor{Name: s.Name, Signal: signal("done"), RefusedBy: signal("refused"), Within: within, When: when, Optional: s.Optional}
	}
	run, undo := functions[booked](s.Kind)
	if s.ChangesTotal {
		run, undo = functions[priced](s.Kind)
	}
	send := malote.Send{Name: s.Name, Command: run, Within: within, When: when, Optional: s.Optional, Pivot: s.Pivot, NothingToUndo: s.NothingToUndo}
	if s.Plain {
		send.Command, send.Fields = malote.Func(insertRow[malote.None]), malote.Fields{"leg": s.Name}
		if s.Undo {
			send.Undo = []malote.Undo{{Command: malote.Func(releaseLeg), Fields: send.Fields}}
		}
		return send
	}
	leg, target := any(s.Name), s.Name
	if s.Each {
		send.Each, leg, target = malote.Path("state.parts."+s.Name), malote.Path("part"), "bookings[part]"
	}
	send.Fields, send.Done = malote.Fields{"leg": leg}, malote.Fields{target: malote.Path("reply.booking")}
	if s.Each && s.ChangesTotal {
		send.Done["total"] = malote.Path("reply.total")
	}
	if s.Undo {
		send.Undo = []malote.Undo{{Command: undo, Fields: malote.Fields{"leg": leg, "booking": malote.Path("state." + target + "?")}}}
	}
	return send
}

func withGeneratedSagas(url string) http.Handler {
	var shapes map[string][][]shape
	if err := json.Unmarshal(must(os.ReadFile(os.Getenv("CONFORMANCE_SAGAS"))), &shapes); err != nil {
		log.Fatal(err)
	}
	config := must(pgxpool.ParseConfig(url))
	config.MaxConns = connections
	pool := must(pgxpool.NewWithConfig(context.Background(), config))
	service, sagas := malote.New("generated", malotepgx.Database(pool)), map[string]*malote.Sagas[pgx.Tx, state]{}
	for name, stages := range shapes {
		saga := malote.Saga[state]{Name: name, Version: 1, Key: "id", Batch: stages[0][0].Batch}
		for _, stage := range stages {
			var group malote.Parallel
			for _, s := range stage {
				group = append(group, s.step())
			}
			if len(group) > 1 {
				saga.Steps = append(saga.Steps, group)
			} else {
				saga.Steps = append(saga.Steps, group[0])
			}
		}
		sagas[name] = malote.AddSaga(service, saga)
	}

	mux := http.NewServeMux()
	addVersions(service, pool, mux)
	mux.Handle("/events", service)
	mux.HandleFunc("POST /start/{saga}", func(w http.ResponseWriter, r *http.Request) {
		var s state
		err := json.NewDecoder(r.Body).Decode(&s)
		if err == nil {
			err = pgx.BeginFunc(r.Context(), pool, func(tx pgx.Tx) error {
				_, err := sagas[r.PathValue("saga")].Start(r.Context(), tx, s)
				return err
			})
		}
		if err != nil {
			log.Print(err)
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		w.WriteHeader(http.StatusNoContent)
	})
	return mux
}
