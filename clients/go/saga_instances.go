package malote

import (
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"reflect"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"malote.invalid/malote/internal/payload"
)

// SagaStatus is the status of an instance.
type SagaStatus string

// The statuses. The last three are final.
const (
	SagaRunning      SagaStatus = "running"
	SagaCompensating SagaStatus = "compensating"
	SagaStuck        SagaStatus = "stuck"
	SagaCompleted    SagaStatus = "completed"
	SagaCompensated  SagaStatus = "compensated"
	SagaAbandoned    SagaStatus = "abandoned"
)

// A SagaInstance is the result of [Sagas.Read].
type SagaInstance[S any] struct {
	ID      string     `json:"id"`
	Version int        `json:"version"`
	Status  SagaStatus `json:"status"`
	Reason  string     `json:"reason"`
	// State is nil if no state is stored, or if it does not match S, as that of another version may not.
	State     *S        `json:"-"`
	StateJSON string    `json:"state"`
	Waiting   []Waiting `json:"waiting"`
	// Passed names the steps that are done, skipped or left out, in order, but no refused optional step.
	// A renamed step has its new name. It is nil once the saga has turned back.
	Passed []string `json:"passed,omitempty"`
}

// Waiting describes a step that waits.
type Waiting struct {
	Step  string    `json:"step"`
	Since time.Time `json:"since"`
	Until time.Time `json:"until"`
}

// Sagas gives access to a saga's instances, by business key. Each change takes effect if tx commits.
type Sagas[Tx, S any] struct {
	service      *Service[Tx]
	name         string
	version      int
	key          payload.Field
	documents    map[bool]string // by whether the service has a higher version
	built        *sagaBuilder
	checkedStart optionalFunction
	explainedAt  atomic.Pointer[time.Time]
}

// AddSaga declares a saga for the sidecar to coordinate, and registers the functions of its steps.
//
// Each version that you keep needs its own call. Its instances run the functions of the highest registered version that
// has them, unless it sets OwnFunctions. If its own functions differ from those, it gets one warning, at the first
// request or call of [Service.Declaration]. Closures of one function literal count as equal.
//
// OwnFunctions also covers undos, conditions and AtEnd, each with its own input and result types. A name cannot then be
// a [Func] in one version and an [EffectFunc] in another.
func AddSaga[Tx, S any](s *Service[Tx], saga Saga[S]) *Sagas[Tx, S] {
	name, built := fmt.Sprintf("%s version %d", saga.Name, saga.Version), saga.build()
	require(!s.isDeclared, "the saga %s is registered after the service's first use", name)
	require(s.sagas[name] == nil, "%s already has the saga %s", s.name, name)
	s.sagas[name] = built.document
	s.warnOfRisks(reflect.TypeFor[S]())
	for _, warning := range built.warnings {
		s.logger().Warn("malote: "+warning, "saga", name)
	}
	s.addVersion(built)
	for kind, message := range built.sent {
		if _, isFunction := built.functions[kind]; !isFunction {
			s.Emits(message)
			built.allowOmitted(kind, s.emitted[kind].Schema)
		}
	}
	return &Sagas[Tx, S]{service: s, name: saga.Name, version: saga.Version, key: built.state[saga.Key], documents: map[bool]string{false: built.documentForStart(false), true: built.documentForStart(true)}, built: built}
}

// Start returns false if a saga with the state's key exists. It fails if the stored document of this version differs.
func (s *Sagas[Tx, S]) Start(ctx context.Context, tx Tx, state S) (bool, error) {
	data, err := marshal(state)
	if err == nil {
		err = unmarshal(string(data), new(S))
	}
	if err != nil {
		return false, fail("InvalidState", "the state of %s: %v", s.name, redact(err))
	}
	const unchecked = "the saga starts without a comparison with its stored document"
	if canCheck, err := s.service.has(ctx, tx, &s.checkedStart, "start_checked_saga", unchecked, "saga", s.name); err != nil {
		return false, err
	} else if !canCheck {
		return s.call(ctx, tx, "malote.start_saga($1::text, $2::text, $3::text, $4::int)", string(data), s.version)
	}
	document := s.documents[s.service.definitions[s.name][0] != s.built]
	result, err := s.service.call(ctx, tx, "malote.start_checked_saga($1::text, $2::text, $3::text)", s.service.name, document, string(data))
	return result == "true", err
}

// Signal returns false if the saga has ended or can no longer use the signal, as after a different one. The repeat of an
// accepted signal returns true. An unknown key is [ErrNotFound].
func (s *Sagas[Tx, S]) Signal(ctx context.Context, tx Tx, key string, signal Message) (bool, error) {
	data, err := marshal(signal)
	if err != nil {
		return false, err
	}
	if own := keyIn(data, s.key.Name); own != "" && s.identity(own) != s.identity(key) {
		return false, fail("WrongKey", "%s of %T differs from the key of the saga that it is sent to; pass the same key, or rename the field if it means something else", s.key.Name, signal)
	}
	return s.call(ctx, tx, "malote.signal_saga($1::text, $2::text, $3::text, $4::text, $5::text)", key, signal.MessageType(), string(data))
}

// keyIn returns a payload's string or number as text, or "" if that field is unset or has its zero value.
func keyIn(data json.RawMessage, name string) (key string) {
	var fields map[string]json.RawMessage
	var number json.Number
	if json.Unmarshal(data, &fields) == nil && json.Unmarshal(fields[name], &key) != nil &&
		json.Unmarshal(fields[name], &number) == nil && number != "0" {
		return number.String()
	}
	return key
}

var uuidKey = regexp.MustCompile(strings.ReplaceAll(`(?i)^([0-9a-f]{32}|U|[{]U[}]|urn:uuid:U)$`, "U", `[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`))

// identity is equal for the spellings of a key that select the same saga in the database.
func (s *Sagas[Tx, S]) identity(key string) string {
	if uuidKey.MatchString(key) {
		return strings.NewReplacer("urn:uuid:", "", "-", "", "{", "", "}", "").Replace(strings.ToLower(key))
	}
	if number, ok := new(big.Int).SetString(key, 10); ok && s.key.Kind == "integer" {
		return number.String()
	}
	return key
}

// Cancel requests compensation. It returns false if it is known to be too late. An unknown key is [ErrNotFound].
func (s *Sagas[Tx, S]) Cancel(ctx context.Context, tx Tx, key, reason string) (bool, error) {
	return s.call(ctx, tx, "malote.cancel_saga($1::text, $2::text, $3::text, $4::text)", key, nullIfEmpty(reason))
}

const readSaga = "malote.read_saga($1::text, $2::text, $3::text)"

// Read returns nil for an unknown key.
func (s *Sagas[Tx, S]) Read(ctx context.Context, tx Tx, key string) (instance *SagaInstance[S], err error) {
	row, err := s.service.call(ctx, tx, asciiResult(readSaga), s.service.name, s.name, key)
	if err == nil {
		err = readResult(row, &instance)
	}
	if err != nil {
		return nil, err
	}
	return s.complete(instance), nil
}

// ReadMany is [Sagas.Read] for many keys, in one statement. Its result has the keys that exist, as they are given.
func (s *Sagas[Tx, S]) ReadMany(ctx context.Context, tx Tx, keys []string) (map[string]*SagaInstance[S], error) {
	const query = "SELECT json_agg(malote.read_saga($1::text, $2::text, k) ORDER BY n) " +
		"FROM json_array_elements_text($3::text::json) WITH ORDINALITY AS keys (k, n)"
	found := map[string]*SagaInstance[S]{}
	if len(keys) == 0 {
		return found, nil
	}
	var instances []*SagaInstance[S]
	row, err := s.service.call(ctx, tx, asciiResult(query), s.service.name, s.name, jsonText(keys))
	if err == nil {
		err = readResult(row, &instances)
	}
	if err != nil {
		return nil, err
	}
	for i, instance := range instances {
		if instance != nil {
			found[keys[i]] = s.complete(instance)
		}
	}
	return found, nil
}

// complete turns a result of read_saga into that of Read.
func (s *Sagas[Tx, S]) complete(instance *SagaInstance[S]) *SagaInstance[S] {
	if instance == nil {
		return nil
	}
	if state := new(S); unmarshal(instance.StateJSON, state) == nil {
		instance.State = state
	}
	instance.Passed = s.passed(instance)
	return instance
}

// passed uses this version's names, and omits conditions. It is nil if empty, as in an instance that is written without it.
func (s *Sagas[Tx, S]) passed(instance *SagaInstance[S]) (steps []string) {
	for _, step := range instance.Passed {
		if step = s.service.renamed(step, instance.Version, s.built); !s.built.isCondition(step) {
			steps = append(steps, step)
		}
	}
	return steps
}

func (s *Sagas[Tx, S]) call(ctx context.Context, tx Tx, function string, args ...any) (bool, error) {
	result, err := s.service.call(ctx, tx, function, append([]any{s.service.name, s.name}, args...)...)
	return result == "true", markNotFound(err)
}

// marshal encodes a value whose type need not be declared.
func marshal(value any) (json.RawMessage, error) {
	if !reflect.Indirect(reflect.ValueOf(value)).IsValid() {
		return nil, fail("UndeclaredType", "the message is nil")
	}
	if _, ok := value.(bytesMessage); ok {
		return nil, fail("InvalidPayload", onlyEvents, value)
	}
	codec, err := payload.For(reflect.TypeOf(value))
	if err != nil {
		return nil, err
	}
	return encodeExactly(codec, value)
}

func unmarshal(text string, into any) error {
	codec, err := payload.For(reflect.TypeOf(into).Elem())
	if err != nil {
		return err
	}
	return codec.Decode([]byte(text), into)
}
