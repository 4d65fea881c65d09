// Package pipeline holds what a service and its adapters share to send a delivery's statements together.
package pipeline

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
)

// A Call is a statement whose result is unused, so that it can wait for the commit.
type Call struct {
	Statement func() (sql string, args []any)
	// Event is set if the statement publishes an event that the closing call can write in its place.
	Event *Event
}

// An Event has passed the checks of malote.publish. Its type, topic and key need no escapes in JSON.
type Event struct {
	Type, Topic, Key, Headers string
	Payload                   []byte
	Position                  int32 // of its cause in a batch, or 0
	Seed                      string
	Millis                    int64
}

// id is malote.derived_id. It adds the event to the counts.
func (e *Event) id(counts map[string]int) string {
	topic := e.Topic
	if topic == "" {
		topic = e.Type
	}
	subject := sha256.Sum256([]byte(e.Seed + `["` + topic + `", "` + e.Type + `", "` + e.Key + `"]`))
	hash := hex.EncodeToString(subject[:16])
	counts[hash]++
	digest := sha256.Sum256([]byte(hash + strconv.Itoa(counts[hash])))
	random := hex.EncodeToString(digest[:])
	return fmt.Sprintf("%012x7%s8%s", e.Millis, random[:3], random[49:])
}

func (e *Event) topic() *string {
	if e.Topic == "" {
		return nil
	}
	return &e.Topic
}

// Closing returns one statement that replaces the calls and finish_handler, or "" if there is none.
func Closing(calls []Call) (sql string, args []any) {
	if len(calls) == 0 || slices.ContainsFunc(calls, func(c Call) bool { return c.Event == nil }) {
		return "", nil
	}
	counts := map[string]int{}
	if e := calls[0].Event; len(calls) == 1 && e.Position == 0 {
		return "SELECT malote.finish_with_event($1::text, $2::text, $3::uuid, $4::text, $5::json, $6::bytea)",
			[]any{e.Type, e.topic(), e.id(counts), e.Key, e.Headers, e.Payload}
	}
	var (
		types, ids, keys, headers []string
		topics                    []*string
		typeNumbers, positions    []int32
		payloads                  [][]byte
	)
	for _, call := range calls {
		e := call.Event
		if !slices.Contains(types, e.Type) {
			types, topics = append(types, e.Type), append(topics, e.topic())
		}
		typeNumbers, positions = append(typeNumbers, int32(slices.Index(types, e.Type)+1)), append(positions, e.Position)
		ids, keys = append(ids, e.id(counts)), append(keys, e.Key)
		headers, payloads = append(headers, e.Headers), append(payloads, e.Payload)
	}
	return "SELECT malote.finish_with_events($1::text[], $2::text[], $3::int[], $4::int[], $5::text[]::uuid[], $6::text[], $7::text[], $8::bytea[])",
		[]any{types, topics, typeNumbers, positions, ids, keys, headers, payloads}
}

type batchKey struct{}

// ForBatch marks the context that begins the transaction of several events.
func ForBatch(ctx context.Context) context.Context { return context.WithValue(ctx, batchKey{}, true) }

// IsBatch reports whether ctx comes from [ForBatch].
func IsBatch(ctx context.Context) bool { return ctx.Value(batchKey{}) != nil }

type loggerKey struct{}

// WithLogger gives an adapter the service's log.
func WithLogger(ctx context.Context, log *slog.Logger) context.Context {
	return context.WithValue(ctx, loggerKey{}, log)
}

// Logger returns the log of [WithLogger], or else the default.
func Logger(ctx context.Context) *slog.Logger {
	if log, ok := ctx.Value(loggerKey{}).(*slog.Logger); ok {
		return log
	}
	return slog.Default()
}

// LimitLocks makes a batch's opening statement set the lock timeout first. Only an adapter that notices a caught
// timeout may use it.
func LimitLocks(opening string) string {
	return `SELECT CASE WHEN set_config('lock_timeout', CASE WHEN current_setting('lock_timeout')::interval
		BETWEEN '1ms' AND '20ms' THEN current_setting('lock_timeout') ELSE '20ms' END, true) IS NOT NULL
		THEN ` + strings.TrimPrefix(opening, "SELECT ") + " END"
}

// LockTimeout is the SQLSTATE with which a batch gives way.
const LockTimeout = "55P03"

// Overtaken is the SQLSTATE of malote.check_outbox_mark.
const Overtaken = "27000"

// Aborted is the SQLSTATE of a statement that follows an error.
const Aborted = "25P02"

// Withheld is the SQLSTATE with which malote.reply withholds an effect's refusal.
const Withheld = "55006"

// UndefinedFunction is the SQLSTATE of a call that needs a newer schema.
const UndefinedFunction = "42883"

// SQLState returns the code of a server's error, or "".
func SQLState(err error) string {
	var failed interface{ SQLState() string }
	if errors.As(err, &failed) {
		return failed.SQLState()
	}
	return ""
}
