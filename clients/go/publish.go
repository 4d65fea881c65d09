package malote

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"
	"unicode/utf8"

	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"malote.invalid/malote/internal/payload"
	"malote.invalid/malote/internal/pipeline"
)

type publication struct {
	id            any
	headers       map[string]string
	recordHeaders map[string]string
}

// encodeHeaders returns JSON text, or nil if there are none.
func (p *publication) encodeHeaders() (any, error) {
	for _, headers := range []map[string]string{p.headers, p.recordHeaders} {
		for name, value := range headers {
			if !utf8.ValidString(name) || !utf8.ValidString(value) {
				return nil, fail("InvalidHeader", "the header %q is not valid UTF-8", name)
			}
		}
	}
	if len(p.headers)+len(p.recordHeaders) == 0 {
		return nil, nil
	}
	members := map[string]any{}
	for name, value := range p.headers {
		members[name] = value
	}
	if len(p.recordHeaders) > 0 {
		members[recordHeadersMember] = p.recordHeaders
	}
	text, err := json.Marshal(members)
	return string(text), err
}

// A PublishOption applies to one message.
type PublishOption func(*publication)

// ID identifies something that may arrive twice, such as a provider's webhook. A repeat publishes nothing.
func ID(id string) PublishOption {
	return func(p *publication) { p.id = id }
}

// Header adds a CloudEvents attribute.
func Header(name, value string) PublishOption {
	return func(p *publication) { p.headers[name] = value }
}

// Publish sends an event of a declared type if tx commits. In a handler, pass the handler's context and transaction.
//
// An undeclared type or a blank key is an error, and so is another transaction with a handler's context. Publish
// recognises a handler by its context, so with context.Background() it cannot notice a wrong transaction.
func (s *Service[Tx]) Publish(ctx context.Context, tx Tx, event Message, options ...PublishOption) error {
	_, err := s.publish(ctx, tx, event, nil, options)
	return err
}

// Schedule is [Service.Publish] at a later time. It returns the ID for [Service.Cancel].
func (s *Service[Tx]) Schedule(ctx context.Context, tx Tx, event Message, dueAt time.Time, options ...PublishOption) (string, error) {
	if dueAt.IsZero() {
		return "", fail("MissingTime", "%T is scheduled for the zero time", event)
	}
	return s.publish(ctx, tx, event, dueAt.UTC().Format(time.RFC3339Nano), options)
}

// Cancel cancels a scheduled event if tx commits. It returns false if the event has fired or is unknown.
func (s *Service[Tx]) Cancel(ctx context.Context, tx Tx, id string) (bool, error) {
	cancelled, err := s.call(ctx, tx, "malote.cancel($1::text::uuid)", id)
	return cancelled == "true", err
}

func (s *Service[Tx]) publish(ctx context.Context, tx Tx, event Message, dueAt any, options []PublishOption) (string, error) {
	if isDerived(event) {
		return "", fail("UndeclaredType", "%s is not an event; return a reply from its handler, or pass it to SendReply", label(event))
	}
	args, err := s.encode(event)
	if err != nil {
		return "", err
	}
	p := publication{headers: map[string]string{}}
	current, err := s.scopeOf(ctx, tx)
	if err != nil {
		return "", err
	}
	// In a delivery, the database adds the source and the sidecar's span, which is faster than reading headers.
	if !current.isDelivery {
		p.headers["source"] = s.name
	}
	if !current.isDelivery || !trace.SpanContextFromContext(ctx).IsRemote() {
		propagation.TraceContext{}.Inject(ctx, propagation.MapCarrier(p.headers))
	}
	for _, apply := range options {
		apply(&p)
	}
	data := "$2::text"
	if message, ok := event.(bytesMessage); ok {
		if strings.TrimSpace(message.bytes().ContentType) == "" {
			return "", fail("InvalidPayload", "%T needs a ContentType, such as application/octet-stream", event)
		}
		data, p.headers["datacontenttype"] = "decode($2::text, 'base64')", message.bytes().ContentType
	}
	headers, err := p.encodeHeaders()
	if err != nil {
		return "", err
	}
	args = append(args, headers, dueAt, p.id)
	parameters := "$1::text, " + data + ", $3::text, topic => $4::text, headers => $5::text::json, due_at => $6::text::timestamptz, id => $7::text"
	function := "malote.publish(" + parameters + ")"
	if current.position > 0 {
		function, args = "malote.publish_for($8::int, "+parameters+")", append(args, current.position)
	}
	// A single event's handler must see a refusal, so only what will pass is postponed. In a batch, a late failure is
	// harmless: the events are then delivered singly.
	_, isAccepted := s.accepted.Load(args[0])
	if isAccepted && current.isDelivery && !current.isDirect && dueAt == nil && current.tx == any(tx) && ctx.Err() == nil {
		var plain *pipeline.Event
		if headers == nil && p.id == nil {
			plain = current.plainEvent(args)
		}
		if (plain != nil || current.position > 0) && s.postpone(tx, plain, function, args) {
			return "", nil
		}
	}
	id, err := s.call(ctx, tx, function, args...)
	if err == nil && !isAccepted {
		s.accepted.Store(args[0], true)
	}
	return id, err
}

func (s *Service[Tx]) reply(ctx context.Context, tx Tx, command *subscription, reply Message) error {
	if reply == nil || reply.MessageType() != command.Done && reply.MessageType() != command.Refused {
		return fail("InvalidReply", "the handler of %s returned %s, which is not among its Replies", command.Type, label(reply))
	}
	args, err := s.encode(reply)
	if err != nil {
		return err
	}
	if current, ok := ctx.Value(scopeKey{}).(*scope); ok && current.position > 0 {
		current.reply = [3]string{args[0].(string), args[1].(string), args[3].(string)}
		return nil
	}
	return s.callByCommit(ctx, tx, "malote.reply($1::text, $2::text, $3::text, $4::text)", args...)
}

// callByCommit saves a round trip if the adapter can send the call with COMMIT.
func (s *Service[Tx]) callByCommit(ctx context.Context, tx Tx, function string, args ...any) (err error) {
	if !s.postpone(tx, nil, function, args) {
		_, err = s.call(ctx, tx, function, args...)
	}
	return err
}

// encode returns the type, payload (for [Bytes], in Base64), key and topic. A derived reply has no key, and gets that of its command.
func (s *Service[Tx]) encode(message Message) ([]any, error) {
	if result, ok := message.(functionResult); ok {
		data, err := marshal(result.Payload)
		return []any{result.Type, string(data), nil, result.Topic}, err
	}
	value := reflect.Indirect(reflect.ValueOf(bodyOf(message)))
	if !value.IsValid() {
		return nil, fail("UndeclaredType", "the message is nil")
	}
	t, key := s.emitted[message.MessageType()], message.MessageKey()
	if t == nil || t.goType != value.Type() {
		return nil, fail("UndeclaredType", "%s does not declare %T; pass it to Emits", s.name, message)
	}
	if strings.TrimSpace(key) == "" && !isDerived(message) {
		return nil, fail("MissingKey", "the key of %s is blank", t.Type)
	}
	if message, ok := message.(bytesMessage); ok {
		return []any{t.Type, base64.StdEncoding.EncodeToString(message.bytes().Data), key, nullIfEmpty(t.Topic)}, nil
	}
	data, err := encodeExactly(t.codec, bodyOf(message))
	return []any{t.Type, string(data), nullIfEmpty(key), nullIfEmpty(t.Topic)}, err
}

func encodeExactly(codec *payload.Codec, value any) ([]byte, error) {
	data, err := codec.EncodeExactly(value)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", fail("InvalidPayload", "cannot send %T", value), err)
	}
	return data, nil
}

func nullIfEmpty(text string) any {
	if text == "" {
		return nil
	}
	return text
}
