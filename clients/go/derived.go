package malote

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"regexp"
)

// Returns is embedded in a command that has no reply types of its own. R is the struct of its result, or [None].
//
// The replies to stock.reserve.v1 are stock.reserve.done.v1 and stock.reserve.refused.v1. They have the command's key.
// If its topic is stock.v1, theirs is stock.replies.v1.
type Returns[R any] struct{}

// None is the result of a command or function that has none.
type None = struct{}

// Replies returns the zero value, which stands for the derived replies.
func (Returns[R]) Replies() Replies { return Replies{} }

func (Returns[R]) result() (zero R) { return zero }
func (r Returns[R]) anyResult() any { return r.result() }

// returning is a command that embeds Returns[R].
type returning[R any] interface {
	SagaCommand
	result() R
}

// Derived is a message without a Go type of its own: a derived reply, or the command of a [Func]. Tests find it in
// [Published] and [ScenarioResult], and can pass it to [Service.TestDeliver].
type Derived struct {
	Type, Topic string
	// Key is needed only for TestDeliver.
	Key     string
	Payload any
}

// MessageType returns d.Type.
func (d Derived) MessageType() string { return d.Type }

// MessageKey returns d.Key.
func (d Derived) MessageKey() string { return d.Key }

type refusal = struct {
	Reason string `json:"reason"`
}

// Done returns the successful reply to a command that embeds [Returns]. Only the command's type matters.
func Done[C returning[R], R any](command C, result R) Message {
	return derivedReply(command, "done", result)
}

// Refused is [Done] for the refusal. If the handler of a [Command] returns it, its writes commit, unlike with [Refuse].
func Refused[C returning[R], R any](command C, reason string) Message {
	return derivedReply(command, "refused", refusal{reason})
}

// Answer registers the handler of a command that embeds [Returns]. It returns the result, or the error of [Refuse].
// For a handler that returns [Pending], pass the command's Replies() to [Command].
func Answer[Tx any, C returning[R], R any](s *Service[Tx], handle func(ctx context.Context, tx Tx, command C) (R, error)) {
	AnswerEffect(s, noCall[C], handle)
}

// AnswerEffect is [Effect] for a command that embeds [Returns]. Either function may return the error of [Refuse].
func AnswerEffect[Tx any, C returning[R], V, R any](
	s *Service[Tx],
	call func(ctx context.Context, command C, key string) (V, error),
	record func(ctx context.Context, tx Tx, value V) (R, error),
) {
	var command C
	require(reflect.ValueOf(command).Kind() == reflect.Struct, "a message must be a struct value, not %T", command)
	require(command.Replies().Done == nil, "%T has its own Replies; register it with Command or CommandEffect", command)
	CommandEffect(s, Replies{}, call, func(ctx context.Context, tx Tx, value V) (Message, error) {
		result, err := record(ctx, tx, value)
		return Done(command, result), err
	})
}

// orDerived fills in the replies of a command that embeds Returns.
func (r Replies) orDerived(command Message) Replies {
	if c, ok := command.(interface{ anyResult() any }); ok && r.Done == nil && r.Refused == nil {
		return Replies{derivedReply(command, "done", c.anyResult()), derivedReply(command, "refused", refusal{})}
	}
	return r
}

func derivedReply(command Message, word string, body any) Derived {
	kind := command.MessageType()
	return Derived{Type: derive(kind, word), Topic: derive(cmp.Or(topicOf(command), kind), "replies"), Payload: body}
}

var versionSuffix = regexp.MustCompile(`\.v[0-9]+$`)

func derive(name, word string) string {
	version := versionSuffix.FindString(name)
	return name[:len(name)-len(version)] + "." + word + version
}

func isDerived(message Message) bool {
	_, ok := message.(Derived)
	return ok
}

// bodyOf returns the value whose JSON is the payload.
func bodyOf(message any) any {
	if d, ok := message.(Derived); ok {
		return d.Payload
	}
	return message
}

// withBody returns a message of the same type with another payload.
func withBody(like Message, body any) Message {
	if d, ok := like.(Derived); ok {
		d.Payload = body
		return d
	}
	return body.(Message)
}

func decodeLike(like Message, data string) (Message, error) {
	body := reflect.New(reflect.TypeOf(bodyOf(like)))
	err := unmarshal(data, body.Interface())
	return withBody(like, body.Elem().Interface()), err
}

// label names a message in an error.
func label(message Message) string {
	if isDerived(message) {
		return message.MessageType()
	}
	return fmt.Sprintf("%T", message)
}
