// Package malote handles and publishes events in the transactions of a PostgreSQL database, behind `malote sidecar`.
//
// Create a [Service], register its handlers, and serve it at the sidecar's URL. Registration must be complete before
// the service is used. As with [net/http.ServeMux], an invalid registration panics.
//
// # Connections
//
// Handlers hold at most three quarters of a pool, across all services that use it. Together with idempotent routes,
// they leave one connection free, unless the pool has only one. Further calls wait without a connection.
//
// A handler that ignores its context keeps its place in that share. If every place is held by a handler that has
// outlasted the sidecar's timeout, the service answers deliveries and probes with 503 and CapacityExhausted until one
// of them returns. The sidecar's /ready then fails. An effect's call holds no place, and a pool without a limit is
// never exhausted.
//
// # Errors
//
// A handler's error is logged with [log/slog]. A database error is logged with its type, SQLSTATE and constraint, but
// without a message that may quote values. Wrap it with %w, so that it is recognised.
//
// The sidecar gets only a name, by which it groups dead letters: the outermost exported error type, or a code such as
// SQLSTATE_23505, or else Error or Panic. Give an error its own type to repair its events separately. If the sidecar
// stores failure details, they have a stack only for a panic, or for an error that prints one with %+v.
package malote

import (
	"context"
	"encoding/json"
	"log/slog"
	"os"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"

	"malote.invalid/malote/internal/pipeline"
)

// A Message is an event, a command or a reply: a struct whose JSON is the payload, with value receivers.
// It may also have the methods MessageTopic() string, and MessageKeyedBy() string, which says what its key stands for.
// For an event whose payload is not JSON, see [Bytes].
//
// Payloads follow [encoding/json], with these differences:
//   - A field is required unless it is a pointer or has omitempty or omitzero. If a required field is missing or null,
//     at any depth, the message becomes a dead letter whose reason names the field.
//   - Names are case-sensitive. A field in another case is unknown, and so it is ignored.
//   - A number in an any is an [encoding/json.Number], so it is not rounded.
//   - Nil slices and maps are published as [] and {}.
//
// Publishing, replies, signals and a saga's start refuse a value that would not read back: invalid UTF-8, NaN,
// infinity, or a value that its own encoding changes, such as a masked string. These types get a warning when they are
// registered:
//   - A struct without exported fields, a struct with fields beside an embedded time.Time, and a map whose values need
//     a pointer for MarshalJSON. A value is refused if data would be lost.
//   - A marshaler without an unmarshaler, an interface with methods, and an embedded pointer to an unexported struct.
//     The value is sent, but its consumer needs another type.
//   - An unexported field with a json tag. Like every unexported field, it is omitted.
//
// The schema allows any value where a type has its own MarshalJSON (except time.Time) or contains itself, so `malote
// check` cannot compare those parts.
type Message interface {
	// MessageType returns a constant, such as "order.placed.v1".
	MessageType() string
	// MessageKey returns the ordering key, which must not be blank.
	MessageKey() string
}

// A Query selects at most one text value. Its arguments are strings, integers, Booleans or nil.
type Query struct {
	SQL  string
	Args []any
}

// A Database adapts a driver whose transactions have the type Tx. See the packages malotepgx and malotesql.
//
// An adapter of your own, or a wrapper around one of those, does not report CapacityExhausted.
type Database[Tx any] interface {
	// Transact begins a transaction, passes the result of first to work, executes last unless it is empty, and commits.
	// It rolls back after an error or a panic. A commit by work must not execute last.
	Transact(ctx context.Context, first Query, work func(tx Tx, result string) error, last string) error
	// Query returns the value, or "" for NULL or no row.
	Query(ctx context.Context, tx Tx, query Query) (string, error)
	// Same reports whether a and b are one transaction, or savepoints in it.
	Same(a, b Tx) bool
}

// A pipeliner is a [Database] that can postpone a statement whose result is unused. Its arguments may also be slices.
type pipeliner[Tx any] interface {
	Enqueue(tx Tx, call pipeline.Call) bool
}

// A Service is the [net/http.Handler] to which the sidecar delivers. It is safe for concurrent use.
type Service[Tx any] struct {
	settings
	name         string
	db           Database[Tx]
	handlers     map[string]*handler[Tx]
	emitted      map[string]*emitted
	sagas        map[string]json.RawMessage
	definitions  map[string][]*sagaBuilder          // by name, from the highest version down
	ownHandlers  map[string]map[string]*handler[Tx] // by type and version
	declaration  func() (body []byte, hash string)
	isDeclared   bool
	checkedReply optionalFunction
	inspected    map[reflect.Type]bool
	// Whether the database has the functions of fastpath.go.
	hasFastPath atomic.Bool
	// The types that malote.publish has accepted with the current schema and declarations.
	accepted sync.Map
	// The types in whose batches SQL has published ahead of held events.
	overtaken sync.Map
	// When each running attempt began, by idempotency key.
	running      sync.Map
	wasExhausted atomic.Bool
	// The last idempotency key that TestDeliver has given to each EffectFunc, by its topic and the saga's key.
	testKeys sync.Map
}

type settings struct {
	verifier   verifier
	skipVerify bool
	batch      int
	logger     func() *slog.Logger
}

// An Option configures a [Service].
type Option func(*settings)

// Secrets replaces the secrets in MALOTE_WEBHOOK_SECRETS. A signature by any of them is accepted.
func Secrets(secrets ...string) Option {
	return func(s *settings) { s.verifier = newVerifier(strings.Join(secrets, " ")) }
}

// InsecureSkipVerify accepts unsigned requests. Use it only where nothing but the sidecar can reach the endpoint.
func InsecureSkipVerify() Option {
	return func(s *settings) { s.skipVerify = true }
}

// DefaultBatch applies [Batch] to each handler of [On] that does not have that option. Batch(1) exempts a handler.
func DefaultBatch(size int) Option {
	require(size > 0, "the batch size must be positive")
	return func(s *settings) { s.batch = size }
}

// Logger replaces [slog.Default] as the log of failures.
func Logger(logger *slog.Logger) Option {
	return func(s *settings) { s.logger = func() *slog.Logger { return logger } }
}

// New returns the service with that name in malote.toml. It does not connect to the database.
func New[Tx any](name string, db Database[Tx], options ...Option) *Service[Tx] {
	s := &Service[Tx]{name: name, db: db, handlers: map[string]*handler[Tx]{}, emitted: map[string]*emitted{}, sagas: map[string]json.RawMessage{}}
	s.settings = settings{verifier: newVerifier(os.Getenv("MALOTE_WEBHOOK_SECRETS")), logger: slog.Default}
	s.definitions, s.ownHandlers = map[string][]*sagaBuilder{}, map[string]map[string]*handler[Tx]{}
	s.inspected = map[reflect.Type]bool{}
	s.declaration = sync.OnceValues(s.declare)
	for _, apply := range options {
		apply(&s.settings)
	}
	return s
}
