package malote

import (
	"encoding/json"
	"fmt"
	"net/http"
)

// Even with every character escaped, the body fits into the 64 KiB that the sidecar reads.
const maxMessageRunes, maxStackRunes = 2000, 8000

type failureDetails struct {
	Message string `json:"message"`
	Stack   string `json:"stack,omitempty"`
}

// detailsOf finds a stack only for a panic, or for an error that prints one with %+v.
func detailsOf(err error) failureDetails {
	if own, ok := err.(*failure); ok && own.panicked != nil {
		return *own.panicked
	}
	details := failureDetails{Message: fmt.Sprint(err)}
	if verbose := fmt.Sprintf("%+v", err); verbose != details.Message {
		details.Stack = verbose
	}
	return details
}

func (d failureDetails) send(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "application/vnd.malote.failure+json")
	w.WriteHeader(http.StatusInternalServerError)
	json.NewEncoder(w).Encode(failureDetails{shorten(d.Message, maxMessageRunes), shorten(d.Stack, maxStackRunes)})
}

func shorten(text string, limit int) string {
	runes := []rune(text)
	if len(runes) <= limit {
		return text
	}
	return string(runes[:limit/2-1]) + "…" + string(runes[len(runes)-limit/2:])
}
