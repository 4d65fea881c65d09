package malote

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"reflect"
	"slices"
	"strings"
	"time"

	"malote.invalid/malote/internal/payload"
)

// Published is a message that a handler has published, scheduled or replied.
type Published struct {
	ID      string    `json:"id"`
	Type    string    `json:"type"`
	Topic   string    `json:"topic"`
	Key     string    `json:"key"`
	Payload string    `json:"payload"`
	DueAt   time.Time `json:"due_at"`
	IsReply bool      `json:"is_reply"`
	// Message is the payload as a value of its declared type, or nil if there is none.
	Message Message `json:"-"`
	// RecordHeadersJSON is a JSON object, or "". A map would keep programs from comparing values with ==.
	RecordHeadersJSON string `json:"record_headers,omitempty"`
}

// RecordHeaders returns the headers that the message was given with [RecordHeaders].
func (p Published) RecordHeaders() map[string]string { return readRecordHeaders(p.RecordHeadersJSON) }

// TestDeliver delivers an event or a command without a sidecar, and returns what its handler published, or the
// handler's error. It commits, so use a test database. A repeated [ID] makes a duplicate, which publishes nothing.
//
// In an Undo, [EffectKey] returns the key of the effect's last delivery with that message key, or else a new one.
// Header("maloteeffectkey", key) replaces it. Header("malotesagaversion", "1") addresses a saga's version that has
// OwnFunctions.
//
// Deliver a saga's function as Derived{Type: "purchase.charge.undo", Key: "o1", Payload: state}. For an [EachFunc], add
// malote_element to the state's fields. For an [EndFunc], add malote_status and malote_reason.
func (s *Service[Tx]) TestDeliver(ctx context.Context, message Message, options ...PublishOption) ([]Published, error) {
	event, err := s.testEvent(ctx, message, options)
	if err == nil {
		err = s.deliver(ctx, delivery{events: []cloudEvent{event}, key: event.ID})
	}
	if errors.Is(err, errNotAdmitted) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	published, err := s.testPublished(ctx, event.ID)
	if err != nil {
		return nil, err
	}
	// these carry a saga's start, signals and cancellation
	published = slices.DeleteFunc(published, func(p Published) bool { return strings.HasSuffix(p.Type, ".saga-timer.v1") })
	var headersByID map[string]string
	if err := s.queryJSON(ctx, &headersByID, publishedRecordHeaders, event.ID); err != nil {
		return nil, err
	}
	for i, p := range published {
		published[i].RecordHeadersJSON = headersByID[p.ID]
		if t := s.emitted[p.Type]; t != nil && p.Message == nil {
			like := t.zero
			if h := s.handlerOf(event.Metadata); h.function != nil && p.Type == h.Done {
				like = h.function.Replies().Done
			}
			if published[i].Message, err = decodeLike(like, p.Payload); err != nil {
				return nil, err
			}
		}
	}
	return published, nil
}

// publishedWithBytes is malote.test_published, with the payloads of the listed types in "data".
const publishedWithBytes = `
	SELECT json_agg(json_build_object(
	         'id', id, 'type', type, 'topic', coalesce(topic, type), 'key', coalesce(key, id::text), 'due_at', due_at,
	         'content_type', headers ->> 'datacontenttype', 'is_reply', headers ->> 'malotesagaoperation' IS NOT NULL,
	         'data', CASE WHEN is_bytes THEN encode(payload, 'base64') END,
	         'payload', CASE WHEN NOT is_bytes THEN convert_from(payload, 'UTF8') END) ORDER BY created_at, seq)::text
	  FROM (SELECT id, type, topic, key, headers, payload, NULL AS due_at, created_at, seq FROM malote.outbox UNION ALL
	        SELECT id, type, topic, key, headers, payload, due_at, created_at, NULL FROM malote.scheduled) AS e,
	       CAST(to_jsonb(type) <@ $2::text::jsonb AS boolean) AS is_bytes
	 WHERE headers ->> 'causationid' = $1::text::uuid::text`

// publishedRecordHeaders has them by event ID. strpos spares parsing the headers of other tests' events.
const publishedRecordHeaders = `
	SELECT json_object_agg(id, headers ->> 'maloterecordheaders')
	  FROM (SELECT id, headers FROM malote.outbox UNION ALL SELECT id, headers FROM malote.scheduled) AS e,
	       CAST($1::text::uuid AS text) AS cause
	 WHERE CASE WHEN strpos(headers::text, cause) > 0 THEN headers ->> 'causationid' = cause END`

// testPublished sets Message only for [Bytes].
func (s *Service[Tx]) testPublished(ctx context.Context, id string) (published []Published, err error) {
	var ofBytes []string
	for name, t := range s.emitted {
		if _, ok := t.zero.(bytesMessage); ok {
			ofBytes = append(ofBytes, name)
		}
	}
	if ofBytes == nil {
		err = s.queryJSON(ctx, &published, "SELECT malote.test_published($1::text::uuid)::text", id)
		return published, err
	}
	var rows []struct {
		Published
		Data        []byte `json:"data"`
		ContentType string `json:"content_type"`
	}
	err = s.queryJSON(ctx, &rows, publishedWithBytes, id, jsonText(ofBytes))
	for _, row := range rows {
		if slices.Contains(ofBytes, row.Type) {
			message := reflect.New(s.emitted[row.Type].goType)
			message.Interface().(bytesReceiver).setBytes(Bytes{row.Key, row.Data, row.ContentType})
			row.Payload, row.Message = string(row.Data), message.Elem().Interface().(Message)
		}
		published = append(published, row.Published)
	}
	return published, err
}

func (e *cloudEvent) setPayload(message Message) error {
	if message, ok := message.(bytesMessage); ok {
		e.Binary, e.ContentType = slices.Clone(message.bytes().Data), message.bytes().ContentType
		return nil
	}
	body := cmp.Or[any](bodyOf(message), None{})
	codec, err := payload.For(reflect.TypeOf(body))
	if err == nil {
		e.Data, err = codec.Encode(body)
	}
	return err
}

func (s *Service[Tx]) testEvent(ctx context.Context, message Message, options []PublishOption) (event cloudEvent, err error) {
	p := publication{id: rand.Text(), headers: map[string]string{}}
	for _, apply := range options {
		apply(&p)
	}
	attributes := map[string]any{}
	for name, value := range p.headers {
		attributes[name] = value
	}
	if len(p.recordHeaders) > 0 {
		attributes[recordHeadersMember] = jsonText(p.recordHeaders)
	}
	event.Metadata = Metadata{Type: message.MessageType(), Source: cmp.Or(p.headers["source"], "test"), Key: message.MessageKey(), Time: time.Now()}
	event.attributes = func() map[string]any { return attributes }
	if err := event.setPayload(message); err != nil {
		return event, err
	}
	h := s.handlerOf(event.Metadata)
	err = s.queryJSON(ctx, &event, `
		SELECT json_build_object('id', id, 'maloteattempt', malote.test_token($1::text, id, $3::text, $4::text, $5::boolean))::text
		  FROM CAST(left(encode(sha256(convert_to($2::text, 'UTF8')), 'hex'), 32) AS uuid) AS id`,
		s.name, p.id, event.Type, event.Key, h != nil && h.isCommand())
	if h != nil && h.effect != nil {
		topic := h.function.command.Topic // an effect has it as its type, and shares it with its undo
		if step := [2]string{topic, event.Key}; event.Type == topic {
			s.testKeys.Store(step, event.ID)
		} else if attributes[effectKeyAttribute] == nil {
			attributes[effectKeyAttribute], _ = s.testKeys.LoadOrStore(step, rand.Text())
		}
	}
	return event, err
}

func (s *Service[Tx]) queryJSON(ctx context.Context, into any, sql string, args ...any) error {
	return s.db.Transact(ctx, asciiQuery("SELECT "+asciiResult(sql), args), func(_ Tx, text string) error { return readResult(text, into) }, "")
}
