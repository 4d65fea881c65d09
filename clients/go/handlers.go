package malote

import (
	"cmp"
	"context"

	"malote.invalid/malote/internal/payload"
)

type handler[Tx any] struct {
	subscription
	prepare  preparation[Tx]
	function *function // of a saga's step
	// It replaces prepare for an EffectFunc, and returns the reply.
	effect func(ctx context.Context, data []byte, key string) (Message, error)
}

// A preparation runs before the transaction, and returns what runs in it.
type preparation[Tx any] func(ctx context.Context, event *cloudEvent, key string) (step[Tx], error)

type step[Tx any] func(context.Context, Tx) error

// Replies holds the zero values of a command's reply types. Refused is optional.
type Replies struct{ Done, Refused Message }

// On registers the handler of an event. Its transaction commits if it returns nil, and rolls back after an error or
// a panic. The handler must not end the transaction itself.
//
// A handler that ignores a failed statement is retried; use a savepoint to recover from one. Close rows and batches,
// and wait for goroutines that use the transaction, before you return. Open rows fail the attempt, and a later
// statement gets pgx.ErrTxClosed or sql.ErrTxDone.
//
// The context holds the event's OpenTelemetry trace, which [Service.Publish] passes on. It is cancelled when the
// sidecar stops waiting. Until the handler returns, this process defers the event's retries.
func On[Tx any, E Message](s *Service[Tx], handle func(ctx context.Context, tx Tx, event E) error, options ...HandlerOption) {
	h := register(s, noCall[E], handle, options)
	h.Batch = cmp.Or(h.Batch, s.batch)
}

// Effect registers an external call for an event. The call runs outside any transaction and may be repeated, always
// with the same idempotency key. Its result is passed to record, which is a handler as for [On].
func Effect[Tx any, E Message, R any](
	s *Service[Tx],
	call func(ctx context.Context, event E, key string) (R, error),
	record func(ctx context.Context, tx Tx, result R) error,
	options ...HandlerOption,
) {
	h := register(s, call, record, options)
	require(h.Batch == 0, "the effect of %s cannot take batches", h.Type)
}

// Command registers the handler of a saga's command, which returns one of the replies, or [Pending]. A refusal commits too.
// If the command embeds [Returns], its replies are those of [Done] and [Refused].
func Command[Tx any, C Message](s *Service[Tx], replies Replies, handle func(ctx context.Context, tx Tx, command C) (Message, error)) {
	CommandEffect(s, replies, noCall[C], handle)
}

// CommandEffect is [Effect] for a saga's command: record returns one of the replies.
func CommandEffect[Tx any, C Message, R any](
	s *Service[Tx],
	replies Replies,
	call func(ctx context.Context, command C, key string) (R, error),
	record func(ctx context.Context, tx Tx, result R) (Message, error),
) {
	var h *handler[Tx]
	h = register(s, func(ctx context.Context, command C, key string) (called[C, R], error) {
		result, err := call(ctx, command, key)
		return called[C, R]{command, result}, err
	}, func(ctx context.Context, tx Tx, c called[C, R]) error {
		reply, err := record(ctx, tx, c.result)
		if err != nil {
			return err
		}
		if reference, ok := reply.(pending); ok {
			return s.replyLater(ctx, tx, string(reference), s.replyKeys(&h.subscription, c.command))
		}
		return s.reply(ctx, tx, &h.subscription, reply)
	}, nil)
	s.declareReplies(h, replies.orDerived(h.zero))
}

func (s *Service[Tx]) replying(h *handler[Tx], reply Message) step[Tx] {
	return func(ctx context.Context, tx Tx) error { return s.reply(ctx, tx, &h.subscription, reply) }
}

func (s *Service[Tx]) declareReplies(h *handler[Tx], replies Replies) {
	require(replies.Done != nil, "the command %s needs Replies.Done", h.Type)
	requireJSON(h.zero, replies.Done, replies.Refused)
	s.Emits(replies.Done)
	h.Done = replies.Done.MessageType()
	h.ReplyTopic = s.emitted[h.Done].Topic
	if replies.Refused != nil {
		s.Emits(replies.Refused)
		h.Refused = replies.Refused.MessageType()
		if s.emitted[h.Refused].Topic != h.ReplyTopic {
			h.ReplyTopic = "" // each reply has its topic under "emits"
		}
	}
}

type called[C, R any] struct {
	command C
	result  R
}

func noCall[M Message](_ context.Context, message M, _ string) (M, error) { return message, nil }

func register[Tx any, M Message, R any](
	s *Service[Tx],
	call func(context.Context, M, string) (R, error),
	record func(context.Context, Tx, R) error,
	options []HandlerOption,
) *handler[Tx] {
	h := s.subscribe(*new(M), options)
	h.prepare = func(ctx context.Context, event *cloudEvent, key string) (step[Tx], error) {
		var message M
		if err := event.decode(h.codec, &message); err != nil {
			return nil, err
		}
		result, err := call(ctx, message, key)
		return func(ctx context.Context, tx Tx) error { return record(ctx, tx, result) }, err
	}
	return h
}

func (s *Service[Tx]) subscribe(message Message, options []HandlerOption) *handler[Tx] {
	h := &handler[Tx]{}
	h.messageType = s.describe(message, payload.Read)
	require(s.handlers[h.Type] == nil, "%s already has a handler", h.Type)
	for _, apply := range options {
		apply(&h.subscription)
	}
	for _, message := range h.emits {
		s.Emits(message)
		h.Emits = append(h.Emits, message.MessageType())
	}
	s.handlers[h.Type] = h
	return h
}
