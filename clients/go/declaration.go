package malote

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"malote.invalid/malote/internal/payload"
)

type messageType struct {
	Type    string         `json:"type"`
	Topic   string         `json:"topic,omitempty"`
	KeyedBy string         `json:"keyed_by,omitempty"`
	Schema  map[string]any `json:"schema"`

	zero   Message
	goType reflect.Type
	codec  *payload.Codec
}

// A subscription is an entry of "consumes", or of "answers" if it has replies.
type subscription struct {
	messageType
	Emits      []string `json:"emits,omitempty"`
	CannotFail bool     `json:"cannot_fail,omitempty"`
	Start      string   `json:"start,omitempty"`
	Projection string   `json:"projection,omitempty"`
	Batch      int      `json:"batch,omitempty"`
	Bytes      bool     `json:"bytes,omitempty"`
	Done       string   `json:"done,omitempty"`
	Refused    string   `json:"refused,omitempty"`
	ReplyTopic string   `json:"reply_topic,omitempty"`

	Transactional bool `json:"transactional,omitempty"`

	emits []Message
}

func (s *subscription) isCommand() bool { return s.Done != "" }

type emitted struct {
	messageType
	Terminal   bool     `json:"terminal,omitempty"`
	MustLeadTo *outcome `json:"must_lead_to,omitempty"`
}

type outcome struct {
	Types  []string `json:"types"`
	Within string   `json:"within"`
}

// A HandlerOption describes the handler of an event.
type HandlerOption func(*subscription)

// Emits declares the types that the handler publishes, given as zero values.
func Emits(messages ...Message) HandlerOption {
	return func(s *subscription) { s.emits = append(s.emits, messages...) }
}

// Batch lets up to size events share a request and a transaction. After a failure, they are delivered singly.
// They also share now() and SET LOCAL settings, such as those for row-level security.
//
// A batch that waits for a lock gives way, and its events are delivered singly. With database/sql, that needs
// malotesql.Guard. With an adapter of your own, the batch waits, and can deadlock with your other transactions.
func Batch(size int) HandlerOption {
	require(size > 0, "the batch size must be positive")
	return func(s *subscription) { s.Batch = size }
}

// CannotFail declares that the handler needs no failure event.
func CannotFail() HandlerOption {
	return func(s *subscription) { s.CannotFail = true }
}

// Start sets where a type that is new to the service starts: "earliest" (the default), "now", or an RFC 3339 time.
func Start(position string) HandlerOption {
	return func(s *subscription) { s.Start = position }
}

// Projection names the projection that the handler maintains, for `malote consumer rebuild`.
func Projection(name string) HandlerOption {
	return func(s *subscription) { s.Projection = name }
}

// An EmitOption describes a published type.
type EmitOption func(*emitted)

// Terminal declares that the type needs no consumer.
func Terminal() EmitOption {
	return func(e *emitted) { e.Terminal = true }
}

// MustLeadTo requires that one of the outcomes follows each event in time, with the same key.
func MustLeadTo(within time.Duration, outcomes ...Message) EmitOption {
	require(within >= time.Millisecond && len(outcomes) > 0, "MustLeadTo needs an outcome, and at least a millisecond")
	rule := outcome{Within: fmt.Sprintf("%dms", within.Milliseconds())}
	if within%time.Second == 0 {
		rule.Within = fmt.Sprintf("%ds", within/time.Second)
	}
	for _, message := range outcomes {
		rule.Types = append(rule.Types, message.MessageType())
	}
	return func(e *emitted) { e.MustLeadTo = &rule }
}

// Emits declares a type that the service publishes, given as its zero value.
func (s *Service[Tx]) Emits(message Message, options ...EmitOption) {
	t := s.describe(message, payload.Written)
	if s.emitted[t.Type] == nil {
		s.emitted[t.Type] = &emitted{messageType: t}
	}
	entry := s.emitted[t.Type]
	require(entry.goType == t.goType, "both %v and %v have the type %s", entry.goType, t.goType, t.Type)
	for _, apply := range options {
		apply(entry)
	}
}

// Declaration returns the service's types and schemas: the JSON file that `declaration` names in malote.toml.
// It omits the nested fields and undos of sagas, so write the file of a service with sagas by `malote declaration`.
func (s *Service[Tx]) Declaration() []byte {
	body, _ := s.declaration()
	return slices.Clone(body)
}

func (s *Service[Tx]) declare() (body []byte, hash string) {
	s.isDeclared = true
	s.warnOfReplacedFunctions()
	file := struct {
		Service  string            `json:"service"`
		Consumes []subscription    `json:"consumes,omitempty"`
		Emits    []*emitted        `json:"emits,omitempty"`
		Answers  []subscription    `json:"answers,omitempty"`
		Sagas    []json.RawMessage `json:"sagas,omitempty"`

		SagaOptions map[string]sagaOptions `json:"saga_options,omitempty"`
	}{Service: s.name, SagaOptions: s.sagaOptions()}
	for _, name := range slices.Sorted(maps.Keys(s.handlers)) {
		if h := s.handlers[name]; h.isCommand() {
			file.Answers = append(file.Answers, h.subscription)
		} else {
			entry := h.subscription
			_, entry.Bytes = h.zero.(bytesMessage)
			file.Consumes = append(file.Consumes, entry)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.emitted)) {
		file.Emits = append(file.Emits, s.emitted[name])
	}
	for _, name := range slices.Sorted(maps.Keys(s.sagas)) {
		file.Sagas = append(file.Sagas, s.sagas[name])
	}
	body, _ = json.MarshalIndent(file, "", "  ") // all of these types can be encoded
	body = append(body, '\n')
	return body, fmt.Sprintf("%x", sha256.Sum256(body))
}

func (s *Service[Tx]) describe(message Message, direction payload.Direction) messageType {
	require(!s.isDeclared, "%s is registered after the service's first use", label(message))
	body := bodyOf(message)
	require(reflect.ValueOf(body).Kind() == reflect.Struct, "a message must be a struct value, not %T", body)
	t := messageType{Type: message.MessageType(), Topic: topicOf(message), zero: message, goType: reflect.TypeOf(body)}
	require(t.Type != "", "MessageType of %T must return a constant that is not empty", message)
	if keyed, ok := reflect.New(t.goType).Interface().(interface{ MessageKeyedBy() string }); ok && !isDerived(message) {
		t.KeyedBy = keyed.MessageKeyedBy()
	}
	if _, ok := message.(bytesMessage); ok {
		isAlone := t.goType.NumField() == 1 && t.goType.Field(0).Type == reflect.TypeFor[Bytes]()
		require(isAlone, "%T must embed malote.Bytes by value, and have no other field", message)
		t.Schema = map[string]any{} // `malote check` refuses a missing schema, but not an empty one
		return t
	}
	codec, err := payload.For(t.goType)
	require(err == nil, "%T: %v", body, err)
	t.codec, t.Schema = codec, codec.Schema(direction)
	s.warnOfRisks(t.goType)
	return t
}

func (s *Service[Tx]) warnOfRisks(t reflect.Type) {
	if codec, err := payload.For(t); err == nil && !s.inspected[t] {
		s.inspected[t] = true
		for _, risk := range codec.Risks() {
			s.logger().Warn("malote: a payload may not read back", "type", t.String(), "reason", risk)
		}
	}
}

func topicOf(message Message) string {
	if d, ok := message.(Derived); ok {
		return d.Topic
	}
	// a pointer has the methods of both kinds of receiver
	if routed, ok := reflect.New(reflect.Indirect(reflect.ValueOf(message)).Type()).Interface().(interface{ MessageTopic() string }); ok {
		return routed.MessageTopic()
	}
	return ""
}

// require reports an invalid registration.
func require(holds bool, format string, args ...any) {
	if !holds {
		panic("malote: " + fmt.Sprintf(format, args...))
	}
}
