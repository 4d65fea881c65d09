package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"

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
	Steps        []struct {
		Name               string
		RenamedFrom        string `json:"renamed_from"`
		Effect, Undo, When bool
	}
}

type trip struct {
	ID string `json:"id"`
}

// report tells the suite of a function's call, and returns whether a condition holds.
func (v version) report(name string, t trip, details map[string]any) (bool, error) {
	details["id"], details["function"] = t.ID, fmt.Sprint(v.Version, " ", name)
	answer, err := callProvider[struct{ Holds bool }]("/call", details)
	return answer.Holds, err
}

func (v version) function(name string, isEffect bool) malote.SagaCommand {
	if isEffect {
		return malote.EffectFunc(func(ctx context.Context, t trip, key string) (malote.None, error) {
			effectKey, _ := malote.EffectKey(ctx) // only an undo has one
			_, err := v.report(name, t, map[string]any{"key": key, "effect_key": effectKey})
			return malote.None{}, err
		})
	}
	return malote.Func(func(_ context.Context, _ pgx.Tx, t trip) (malote.None, error) {
		_, err := v.report(name, t, map[string]any{})
		return malote.None{}, err
	})
}

func (v version) definition() malote.Saga[trip] {
	saga := malote.Saga[trip]{Name: v.Saga, Version: v.Version, Key: "id", OwnFunctions: v.OwnFunctions}
	for _, step := range v.Steps {
		send := malote.Send{Name: step.Name, RenamedFrom: step.RenamedFrom, Command: v.function(step.Name, step.Effect)}
		if step.Undo {
			send.Undo = []malote.Undo{{Command: v.function(step.Name+".undo", step.Effect)}}
		}
		if step.When {
			send.When = malote.If(func(t trip) bool { return must(v.report(step.Name+".when", t, map[string]any{})) })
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

func addVersions(service *malote.Service[pgx.Tx], pool *pgxpool.Pool, mux *http.ServeMux) {
	var versions []version
	if err := json.Unmarshal(must(os.ReadFile(os.Getenv("CONFORMANCE_VERSIONS"))), &versions); err != nil {
		log.Fatal(err)
	}
	for _, v := range versions {
		sagas := malote.AddSaga(service, v.definition())
		mux.HandleFunc(fmt.Sprintf("/versions/%s/%d/{id}", v.Saga, v.Version), func(w http.ResponseWriter, r *http.Request) {
			err := pgx.BeginFunc(r.Context(), pool, func(tx pgx.Tx) error {
				if r.Method == http.MethodPost {
					_, err := sagas.Start(r.Context(), tx, trip{r.PathValue("id")})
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
}
