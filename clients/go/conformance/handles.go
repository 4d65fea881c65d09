package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
)

// arguments is the body of any route under /handles.
type arguments struct {
	Key      string
	Keys     []string
	WithinMs int `json:"within_ms"`
	Step, ID *string
}

func describe(instance *malote.SagaInstance[trip]) map[string]any {
	if instance == nil {
		return nil
	}
	waiting := []string{}
	for _, each := range instance.Waiting {
		waiting = append(waiting, each.Step)
	}
	return map[string]any{
		"id":      instance.ID,
		"version": instance.Version,
		"status":  instance.Status,
		"reason":  instance.Reason,
		"state":   instance.State,
		"waiting": waiting,
		"passed":  append([]string{}, instance.Passed...),
	}
}

func writeJSON(w http.ResponseWriter, value any) {
	if err := json.NewEncoder(w).Encode(value); err != nil {
		log.Print(err)
	}
}

func addHandleRoutes(mux *http.ServeMux, path string, pool *pgxpool.Pool, sagas *malote.Sagas[pgx.Tx, trip]) {
	route := func(name string, call func(context.Context, arguments) (any, error)) {
		mux.HandleFunc("POST /handles/"+path+"/"+name, func(w http.ResponseWriter, r *http.Request) {
			var given arguments
			if err := json.NewDecoder(r.Body).Decode(&given); err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
			result, err := call(r.Context(), given)
			if err != nil {
				http.Error(w, err.Error(), http.StatusUnprocessableEntity)
				return
			}
			writeJSON(w, result)
		})
	}
	route("wait", func(ctx context.Context, given arguments) (any, error) {
		var options []malote.WaitOption
		if given.Step != nil {
			options = append(options, malote.UntilStep(*given.Step))
		}
		instance, err := sagas.Wait(ctx, given.Key, time.Duration(given.WithinMs)*time.Millisecond, options...)
		return map[string]any{"instance": describe(instance)}, err
	})
	route("read-many", func(ctx context.Context, given arguments) (any, error) {
		described := map[string]any{}
		err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			found, err := sagas.ReadMany(ctx, tx, given.Keys)
			for key, instance := range found {
				described[key] = describe(instance)
			}
			return err
		})
		return described, err
	})
	route("signal", func(ctx context.Context, given arguments) (any, error) {
		var signal malote.Message = withdrawn{By: "suite"}
		if given.ID != nil {
			signal = confirmed{ID: *given.ID}
		}
		var isAccepted bool
		err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) (err error) {
			isAccepted, err = sagas.Signal(ctx, tx, given.Key, signal)
			return err
		})
		return isAccepted, err
	})
}
