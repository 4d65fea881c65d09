package main

import (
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
)

// A version is an entry of $CONFORMANCE_VERSIONS.
type version struct {
	Saga         string
	Version      int
	OwnFunctions bool `json:"own_functions"`
	OnEnd        bool `json:"on_end"`
	LacksSeats   bool `json:"lacks_seats"`
	MayBeRefused bool `json:"may_be_refused"`
	Steps        []versionStep
}

type versionStep struct {
	Name               string
	RenamedFrom        string `json:"renamed_from"`
	Effect, Undo, When bool
	Each, Edits, Waits bool
}

type oldTrip struct {
	ID    string   `json:"id"`
	Stops []string `json:"stops"`
	Note  *string  `json:"note"`
}

type trip struct {
	ID    string   `json:"id"`
	Stops []string `json:"stops"`
	Note  *string  `json:"note"`
	Seats *int     `json:"seats"`
}

type confirmed struct {
	ID string `json:"id"`
}

func (confirmed) MessageType() string  { return "trip.confirmed" }
func (c confirmed) MessageKey() string { return c.ID }

type withdrawn struct {
	By string `json:"by"`
}

func (withdrawn) MessageType() string  { return "trip.withdrawn" }
func (w withdrawn) MessageKey() string { return w.By }

type answer struct {
	Holds, Spoils bool
	ID            string
	Note          *string
}

// report tells the suite of a function's call.
func (v version) report(name string, t trip, details map[string]any) (answer, error) {
	details["id"], details["function"] = t.ID, fmt.Sprint(v.Version, " ", name)
	details["seats"] = t.Seats
	return callProvider[answer]("/call", details)
}

func (v version) function(name string, step versionStep) malote.SagaCommand {
	switch {
	case step.Each:
		return malote.EachFunc(func(_ context.Context, _ pgx.Tx, t trip, stop string) (malote.None, error) {
			_, err := v.report(name, t, map[string]any{"element": stop})
			return malote.None{}, err
		})
	case step.Edits:
		return malote.Func(func(_ context.Context, _ pgx.Tx, t trip) (trip, error) {
			a, err := v.report(name, t, map[string]any{})
			return trip{a.ID, t.Stops, a.Note, t.Seats}, err
		})
	case step.Effect:
		return malote.EffectFunc(func(ctx context.Context, t trip, key string) (malote.None, error) {
			effectKey, _ := malote.EffectKey(ctx) // only an undo has one
			_, err := v.report(name, t, map[string]any{"key": key, "effect_key": effectKey})
			return malote.None{}, err
		})
	}
	return malote.Func(func(_ context.Context, _ pgx.Tx, t trip) (malote.None, error) {
		a, err := v.report(name, t, map[string]any{})
		if a.Spoils {
			t.Stops[0] = "spoiled"
		}
		return malote.None{}, err
	})
}

func (v version) definition() malote.Saga[trip] {
	saga := malote.Saga[trip]{Name: v.Saga, Version: v.Version, Key: "id", Defaults: malote.Fields{"seats": 2}, OwnFunctions: v.OwnFunctions}
	for _, step := range v.Steps {
		if step.Waits {
			saga.Steps = append(saga.Steps, malote.WaitFor{Name: step.Name, Signal: confirmed{}, RefusedBy: withdrawn{}, Within: time.Hour})
			continue
		}
		send := malote.Send{Name: step.Name, RenamedFrom: step.RenamedFrom, Command: v.function(step.Name, step)}
		if step.Each {
			send.Each = malote.Path("state.stops")
		}
		if step.Undo {
			send.Undo = []malote.Undo{{Command: v.function(step.Name+".undo", step)}}
		}
		if step.When {
			send.When = malote.If(func(t trip) bool { return must(v.report(step.Name+".when", t, map[string]any{})).Holds })
		}
		saga.Steps = append(saga.Steps, send)
	}
	if v.OnEnd {
		saga.AtEnd = malote.EndFunc(func(_ context.Context, _ pgx.Tx, t trip, ending malote.Ending) error {
			_, err := v.report("on-end", t, map[string]any{"status": ending.Status, "reason": ending.Reason})
			return err
		})
	}
	return saga
}

func (v version) definitionWithoutSeats() malote.Saga[oldTrip] {
	run := malote.Func(func(context.Context, pgx.Tx, oldTrip) (malote.None, error) { return malote.None{}, nil })
	saga := malote.Saga[oldTrip]{Name: v.Saga, Version: v.Version, Key: "id"}
	for _, step := range v.Steps {
		send := malote.Send{Name: step.Name, Command: run}
		if step.When {
			send.When = malote.If(func(oldTrip) bool { return true })
		}
		saga.Steps = append(saga.Steps, send)
	}
	if v.OnEnd {
		saga.AtEnd = malote.EndFunc(func(context.Context, pgx.Tx, oldTrip, malote.Ending) error { return nil })
	}
	return saga
}

func addVersions(service *malote.Service[pgx.Tx], pool *pgxpool.Pool, mux *http.ServeMux) {
	var versions []version
	if err := json.Unmarshal(must(os.ReadFile(os.Getenv("CONFORMANCE_VERSIONS"))), &versions); err != nil {
		log.Fatal(err)
	}
	refusals := map[string]string{}
	for _, v := range versions {
		if refusal := v.register(service, pool, mux); refusal != "" {
			refusals[v.Saga] = refusal
		}
	}
	mux.HandleFunc("GET /refusals", func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, refusals) })
}

// register returns the library's message if it refuses a definition that may be refused.
func (v version) register(service *malote.Service[pgx.Tx], pool *pgxpool.Pool, mux *http.ServeMux) (refusal string) {
	if v.MayBeRefused {
		defer func() {
			if cause := recover(); cause != nil {
				refusal = fmt.Sprint(cause)
			}
		}()
	}
	path := fmt.Sprintf("%s/%d", v.Saga, v.Version)
	note := "first"
	stops := []string{"x", "y", "x"}
	if v.LacksSeats {
		sagas := malote.AddSaga(service, v.definitionWithoutSeats())
		addVersionRoutes(mux, path, pool, sagas, func(id string) oldTrip { return oldTrip{id, stops, &note} })
		return ""
	}
	seats := 5
	sagas := malote.AddSaga(service, v.definition())
	addVersionRoutes(mux, path, pool, sagas, func(id string) trip { return trip{id, stops, &note, &seats} })
	addHandleRoutes(mux, path, pool, sagas)
	return ""
}

func addVersionRoutes[S any](mux *http.ServeMux, path string, pool *pgxpool.Pool, sagas *malote.Sagas[pgx.Tx, S], newTrip func(id string) S) {
	mux.HandleFunc("/versions/"+path+"/{id}", func(w http.ResponseWriter, r *http.Request) {
		err := pgx.BeginFunc(r.Context(), pool, func(tx pgx.Tx) error {
			if r.Method == http.MethodPost {
				_, err := sagas.Start(r.Context(), tx, newTrip(r.PathValue("id")))
				return err
			}
			instance, err := sagas.Read(r.Context(), tx, r.PathValue("id"))
			if err != nil {
				return err
			}
			return json.NewEncoder(w).Encode(append([]string{}, instance.Passed...))
		})
		if err != nil {
			log.Print(err)
			w.WriteHeader(http.StatusInternalServerError)
		}
	})
}
