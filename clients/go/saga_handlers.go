package malote

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"reflect"
	"slices"

	"malote.invalid/malote/internal/payload"
)

// declareFunction makes the function the handler of its type, in place of a lower version's.
func (s *Service[Tx]) declareFunction(f function) {
	kind := f.command.Type
	if h := s.handlers[kind]; h != nil && h.function != nil && h.function.saga.name == f.saga.name {
		delete(s.handlers, kind)
		delete(s.emitted, kind)
		delete(s.emitted, h.Done)
		delete(s.emitted, h.Refused)
	}
	h := s.subscribe(f.command, nil)
	if f.role != asEnd {
		h.Transactional = f.tx != nil
		s.declareReplies(h, f.Replies())
	}
	if h.Transactional && !f.isUndo() {
		h.Batch = f.saga.batch
	}
	if f.renamed != "" { // the versions that await these replies need not be registered
		s.Emits(f.Replies().Done, Terminal())
		s.Emits(f.Replies().Refused, Terminal())
	}
	s.implement(h, f)
	s.Emits(f.command)
	extend(h.Schema, s.describe(withBody(f.command, f.extra), payload.Read).Schema)
	extend(s.emitted[kind].Schema, s.describe(withBody(f.command, f.extra), payload.Written).Schema)
	f.saga.allowOmitted(f.ownType(), s.emitted[kind].Schema)
	if f.isEmpty {
		f.saga.allowOmitted(f.ownType(), h.Schema)
	}
}

// extend adds the fields of another struct's schema.
func extend(schema, other map[string]any) {
	maps.Copy(schema["properties"].(map[string]any), other["properties"].(map[string]any))
	schema["required"] = append(schema["required"].([]string), other["required"].([]string)...)
}

// allowOmitted corrects a schema: where encoding/json writes null, the coordinator omits the field.
func (b *sagaBuilder) allowOmitted(kind string, schema map[string]any) {
	schema["required"] = slices.DeleteFunc(schema["required"].([]string), func(field string) bool {
		return slices.Contains(b.omitted[kind], field)
	})
}

// A functionResult is a function's successful reply. With OwnFunctions, its payload need not have the declared type.
type functionResult struct{ Derived }

func (f function) result(output any) Message {
	return functionResult{withBody(f.Replies().Done, output).(Derived)}
}

func (s *Service[Tx]) implement(h *handler[Tx], f function) {
	h.function = &f
	if f.tx == nil {
		h.effect = func(ctx context.Context, data []byte, key string) (Message, error) {
			input, extra, err := f.decode(data)
			if err != nil {
				return nil, err
			}
			output, err := f.call(ctx, s.logger(), key, input, extra)
			return f.result(output), err
		}
		return
	}
	h.prepare = func(_ context.Context, event *cloudEvent, _ string) (step[Tx], error) {
		if f.isEmpty {
			return s.replying(h, f.result(None{})), nil
		}
		input, extra, err := f.decode(event.payload())
		return func(ctx context.Context, tx Tx) error {
			if f.role == asEnd { // nothing reads the state afterwards, so no change can be lost
				_, err := f.run(ctx, tx, input, extra)
				return err
			}
			output, err := f.call(ctx, s.logger(), tx, input, extra)
			if err != nil {
				return err
			}
			return s.reply(ctx, tx, &h.subscription, f.result(output))
		}, err
	}
}

func (f function) decode(data []byte) (input, extra any, err error) {
	command, err := decodeLike(f.command, string(f.withDefaults(data)))
	others := withBody(f.command, f.extra)
	if _, isNone := f.extra.(None); err == nil && !isNone {
		others, err = decodeLike(others, string(data))
	}
	if err != nil {
		return nil, nil, Reject("invalid payload: " + err.Error())
	}
	return bodyOf(command), bodyOf(others), nil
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
func (f function) call(ctx context.Context, log *slog.Logger, txOrKey, input, extra any) (any, error) {
	before, element := membersOf(input), membersOf(extra)[elementField]
	output, err := f.run(ctx, txOrKey, input, extra)
	if err != nil {
		return nil, err
	}
	// The function's copy of the input shares its maps, slices and pointers.
	kind, after, returned := f.command.Type, membersOf(input), membersOf(output)
	// No failure, because the function may have needed the change only for itself.
	if !bytes.Equal(element, membersOf(extra)[elementField]) {
		f.elementWarning.Do(func() {
			log.WarnContext(ctx, "malote: a function changed its element, which is only a copy, so the state's list stays as it "+
				"was; change a copy, and store a result with Done", "type", kind)
		})
	}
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
