package malote

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"malote.invalid/malote/internal/pipeline"
	"malote.invalid/malote/internal/share"
)

// Metadata holds the CloudEvents attributes of a delivered message.
type Metadata struct {
	ID            string    `json:"id"`
	Type          string    `json:"type"`
	Source        string    `json:"source"`
	Key           string    `json:"partitionkey"`
	Time          time.Time `json:"-"`
	CorrelationID string    `json:"correlationid"`
	CausationID   string    `json:"causationid"`

	attributes func() map[string]any
}

// Attribute returns any attribute, such as one set by [Header], or "".
func (m Metadata) Attribute(name string) string {
	if name == recordHeadersMember {
		return ""
	}
	return m.member(name)
}

func (m Metadata) member(name string) (value string) {
	if m.attributes != nil {
		value, _ = m.attributes()[name].(string)
	}
	return value
}

type metadataKey struct{}

// Received returns the metadata of the message that is being handled. Outside a handler, it is zero.
func Received(ctx context.Context) Metadata {
	metadata, _ := ctx.Value(metadataKey{}).(Metadata)
	return metadata
}

type cloudEvent struct {
	Metadata
	Timestamp   string          `json:"time"`
	Data        json.RawMessage `json:"data"`
	Binary      []byte          `json:"data_base64"`
	ContentType string          `json:"datacontenttype"`
	Token       string          `json:"maloteattempt"`
	TraceParent string          `json:"traceparent"`
	TraceState  string          `json:"tracestate"`
	// An array holds the later steps of a run. A producer's attribute with that name is a string.
	Run json.RawMessage `json:"maloterun"`
	// Only a later step has it.
	IdempotencyKey string `json:"maloteidempotencykey"`

	followers []cloudEvent // from Run
}

func (e *cloudEvent) payload() []byte {
	switch {
	case e.Data != nil:
		return e.Data
	case e.Binary != nil:
		return e.Binary
	}
	return []byte("{}")
}

// within adds the event's trace and metadata to ctx.
func (e *cloudEvent) within(ctx context.Context) context.Context {
	return context.WithValue(continueTrace(ctx, e.TraceParent, e.TraceState), metadataKey{}, e.Metadata)
}

// A delivery is one request of the sidecar, or a later step of its run: an event, or a batch of one type.
type delivery struct {
	events  []cloudEvent
	isBatch bool
	// It is set once the handler is known.
	isCommandBatch bool
	key            string
	due            time.Time // when the sidecar stops waiting, if that is known
}

func (d delivery) begin() Query {
	if !d.isBatch {
		return Query{"SELECT malote.begin_handler($1::text)::text", []any{d.events[0].Token}}
	}
	if d.isCommandBatch {
		return Query{"SELECT malote.begin_commands($1::text::json)::text", []any{jsonText(d.tokens())}}
	}
	return Query{"SELECT malote.begin_batch($1::text::json)::text", []any{jsonText(d.tokens())}}
}

// last is never empty, because adapters tell a handler's transaction by it.
func (d delivery) last() string {
	if d.isCommandBatch {
		return "SELECT 1" // the closing call has an argument, so it is part of the work
	}
	return "SELECT malote.finish_handler()"
}

func (d delivery) tokens() []string {
	tokens := make([]string, len(d.events))
	for i := range d.events {
		tokens[i] = d.events[i].Token
	}
	return tokens
}

func (s *Service[Tx]) deliver(ctx context.Context, d delivery) (err error) {
	defer recoverInto(&err)
	h := s.handlerOf(d.events[0].Metadata)
	if h == nil {
		return fail("NoHandler", "%s has no handler for %s", s.name, d.events[0].Type)
	}
	for _, event := range d.events {
		if d.isBatch && (h.Batch == 0 || s.handlerOf(event.Metadata) != h) {
			return fail("InvalidBatch", "the handler of %s does not take this batch", h.Type)
		}
	}
	d.isCommandBatch = d.isBatch && h.isCommand()
	if h.effect != nil {
		err = s.attemptEffect(ctx, d, h)
	} else {
		err = s.attempt(ctx, d, h.prepare)
	}
	var refused *RefuseError
	if !errors.As(err, &refused) {
		return err
	}
	reply := s.emitted[h.Refused]
	if reply == nil || !isDerived(reply.zero) {
		return errCannotRefuse
	}
	if d.isBatch {
		return errNeedsOwnTransaction
	}
	// The admission has rolled back with the handler's writes, so the token is still valid.
	err = s.attemptReply(ctx, d, h, withBody(reply.zero, refusal{refused.Reason}))
	if h.effect != nil && pipeline.SQLState(err) == pipeline.Withheld {
		return s.withhold(ctx, &d.events[0])
	}
	return err
}

// attemptReply runs a transaction that only replies.
func (s *Service[Tx]) attemptReply(ctx context.Context, d delivery, h *handler[Tx], reply Message) error {
	return s.attempt(ctx, d, func(context.Context, *cloudEvent, string) (step[Tx], error) { return s.replying(h, reply), nil })
}

func (s *Service[Tx]) attempt(ctx context.Context, d delivery, prepare preparation[Tx]) (err error) {
	contexts, steps := make([]context.Context, len(d.events)), make([]step[Tx], len(d.events))
	for i, event := range d.events {
		contexts[i] = event.within(ctx)
		if steps[i], err = prepare(contexts[i], &d.events[i], d.key); err != nil {
			return err
		}
	}
	if len(d.events) > 1 {
		ctx = pipeline.ForBatch(ctx)
	}
	ctx = pipeline.WithLogger(ctx, s.logger())
	begin, admissions := s.opening(d)
	isCommitting := false
	err = s.db.Transact(share.WithDueTime(ctx, d.due), begin, func(tx Tx, result string) error {
		admitted, hasFastPath := strings.CutSuffix(result, fastPathMark)
		if hasFastPath {
			s.hasFastPath.Store(true)
		}
		if admitted != "true" {
			return errNotAdmitted
		}
		var replies [][3]string
		for i, run := range steps {
			current := scope{tx: tx, isDelivery: true}
			if d.isBatch {
				_, wasOvertaken := s.overtaken.Load(d.events[0].Type)
				current.position, current.isDirect = i+1, wasOvertaken || !s.hasFastPath.Load()
			}
			if admissions != nil {
				current.admission = &admissions[i]
			}
			if err := current.run(contexts[i], func(ctx context.Context) error { return run(ctx, tx) }); err != nil {
				return err
			}
			if d.isCommandBatch {
				replies = append(replies, current.reply)
			}
		}
		isCommitting = true
		if d.isCommandBatch {
			return s.callByCommit(ctx, tx, "malote.finish_with_replies($1::text::json)", jsonText(replies))
		}
		return nil
	}, d.last())
	if state := pipeline.SQLState(err); state == pipeline.Overtaken && d.isBatch {
		s.overtaken.Store(d.events[0].Type, true)
	} else if mayBeOutdated(state) {
		s.hasFastPath.Store(false)
		s.accepted.Clear()
	}
	if err != nil && isCommitting {
		return markUnknownCommit(err)
	}
	return err
}

// opening returns the opening call, and the events' admissions if it takes the fast path.
func (s *Service[Tx]) opening(d delivery) (Query, []admission) {
	if !s.hasFastPath.Load() {
		begin := d.begin()
		return Query{begin.SQL + probeFastPath, begin.Args}, nil
	}
	admissions := readAdmissions(d.events)
	if admissions == nil {
		return d.begin(), nil
	}
	begin := d.beginFast(admissions)
	if _, takesSlices := s.db.(pipeliner[Tx]); !takesSlices {
		for i, arg := range begin.Args {
			begin.Args[i] = withoutSlice(arg)
		}
	}
	return begin, admissions
}

// continueTrace makes the sender's span current, unless a middleware has started a span in that trace.
func continueTrace(ctx context.Context, parent, state string) context.Context {
	remote := propagation.TraceContext{}.Extract(ctx, propagation.MapCarrier{"traceparent": parent, "tracestate": state})
	if trace.SpanContextFromContext(remote).TraceID() == trace.SpanContextFromContext(ctx).TraceID() {
		return ctx
	}
	return remote
}

func jsonText[T []string | [][2]string | [][3]string | map[string]string](value T) string {
	text, _ := json.Marshal(value) // these types can always be encoded
	return string(text)
}
