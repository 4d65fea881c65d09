package business

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
)

// Serve answers POST /payment with the id that accept returns.
func Serve(accept func(ctx context.Context, key string, p Payment) (string, error)) {
	http.HandleFunc("GET /ready", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("POST /payment", func(w http.ResponseWriter, r *http.Request) {
		var p Payment
		key := r.Header.Get("Idempotency-Key")
		if json.NewDecoder(r.Body).Decode(&p) != nil || p.Amount <= 0 || key == "" {
			http.Error(w, "bad request", http.StatusBadRequest)
			return
		}
		id, err := accept(r.Context(), key, p)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.WriteHeader(http.StatusAccepted)
		fmt.Fprintf(w, `{"id":%q,"status":"CREATED"}`, id)
	})
	log.Fatal(http.ListenAndServe(os.Getenv("HTTP"), nil))
}
