package malote

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"reflect"
)

// serveFunction registers the function's handler. It returns false if a higher version of the saga has done so.
func (s *Service[Tx]) serveFunction(f function) bool {
	kind, replies, tx := f.command.Type, f.Replies(), reflect.TypeFor[Tx]()
	require(f.tx == nil || tx.AssignableTo(f.tx), "the function of %s takes %v, but the service's transactions are %v", kind, f.tx, tx)
	if h := s.handlers[kind]; h != nil && h.function != nil && h.function.saga.name == f.saga.name {
		older, newer := h.function, &f
		if older.saga.version > newer.saga.version {
			older, newer = newer, older
		}
		require(older.isEmpty || !newer.isEmpty, "version %d needs %s; keep the step's Undo, or give the step a new Name", older.saga.version, kind)
		if newer == h.function {
			return false
		}
		delete(s.handlers, kind)
		delete(s.emitted, kind)
		delete(s.emitted, h.Done)
	}
	h := s.subscribe(f.command, nil)
	h.function, h.Transactional = &f, f.tx != nil
	s.declareReplies(h, replies)
	if !h.Transactional {
		h.effect = func(ctx context.Context, data []byte, key string) (Message, error) {
			input, err := f.decode(data)
			if err != nil {
				return nil, err
			}
			output, err := f.call(ctx, s.logger(), key, input)
			return withBody(replies.Done, output), err
		}
		return true
	}
	h.prepare = func(_ context.Context, data []byte, _ string) (step[Tx], error) {
		if f.isEmpty {
			return s.replying(h, replies.Done), nil
		}
		input, err := f.decode(data)
		return func(ctx context.Context, tx Tx) error {
			output, err := f.call(ctx, s.logger(), tx, input)
			if err != nil {
				return err
			}
			return s.reply(ctx, tx, &h.subscription, withBody(replies.Done, output))
		}, err
	}
	return true
}

func (f function) decode(data []byte) (input any, err error) {
	command, err := decodeLike(f.command, string(f.withDefaults(data)))
	if err != nil {
		return nil, Reject("invalid payload: " + err.Error())
	}
	return bodyOf(command), nil
}

// withDefaults adds the fields that an earlier version of the saga does not send.
func (f function) withDefaults(data []byte) []byte {
	var members map[string]json.RawMessage
	if len(f.defaults) == 0 || json.Unmarshal(data, &members) != nil || members == nil {
		return data
	}
	for name, value := range f.defaults {
		if !isSet(members[name]) {
			members[name] = value.(json.RawMessage)
		}
	}
	data, _ = json.Marshal(members) // they are encoded already
	return data
}

// call runs the function, and fails if one of its changes would not reach the state.
func (f function) call(ctx context.Context, log *slog.Logger, txOrKey, input any) (any, error) {
	before := membersOf(input)
	output, err := f.run(ctx, txOrKey, input)
	if err != nil {
		return nil, err
	}
	// The function's copy of the input shares its maps, slices and pointers.
	kind, after, returned := f.command.Type, membersOf(input), membersOf(output)
	for name, field := range fieldsOf(input) {
		isCleared := reflect.TypeOf(input) == reflect.TypeOf(output) && isSet(before[name]) && !isSet(returned[name])
		switch {
		case name == f.saga.key && f.returnsState() && !bytes.Equal(before[name], returned[name]):
			return nil, fail("KeyChanged", "the function of %s changed the saga's key; return %s as it is", kind, name)
		case isCleared && field.IsOptional && (returned[name] == nil || !f.saga.mayStartUnset(name)):
			return nil, fail("LostChange", "the function of %s cleared %s, which would keep its value; return a struct in which it has no omitempty or omitzero, and is nil only if it may be unset", kind, name)
		case returned[name] == nil && !bytes.Equal(before[name], after[name]):
			return nil, fail("LostChange", "the function of %s changed %s in its input; return that field, or change a copy", kind, name)
		}
	}
	for _, field := range f.mayKeep {
		// No failure, because nil is also how a result leaves a field as it is.
		if !isSet(returned[field.name]) && (!field.isRead || isSet(before[field.target])) {
			field.warning.Do(func() {
				log.WarnContext(ctx, "malote: a function returned nil, which does not clear the state's field; to clear it, "+
					"remove omitempty or omitzero from the result's field, and its entry from Defaults", "type", kind, "field", field.target)
			})
		}
	}
	return output, nil
}

func isSet(member json.RawMessage) bool { return member != nil && string(member) != "null" }
