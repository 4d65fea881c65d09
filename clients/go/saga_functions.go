package malote

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// Func makes a function of the saga's own service the Command of a [Send], which needs a Name, or of its [Undo].
// [AddSaga] registers it as the handler of the type SAGA.NAME, or SAGA.NAME.undo.
//
// In is the state, or a struct with the fields that the function reads. Out is a struct with the fields that it
// changes, or the state. Without changes, it is [None] or the result of the driver's Exec.
//
// The error of [Refuse] refuses the step. Any other is retried, and then makes the saga stuck. All versions of a saga
// run the function of the highest one, unless they have OwnFunctions.
func Func[Tx, In, Out any](run func(ctx context.Context, tx Tx, input In) (Out, error)) SagaCommand {
	return newFunction(reflect.TypeFor[Tx](), run, func(ctx context.Context, tx Tx, input In, _ None) (Out, error) {
		return run(ctx, tx, input)
	})
}

// EffectFunc is [Func] for an external call. It runs outside any transaction and may be repeated, always with the
// same idempotency key. Before the pivot, its step needs Undo or NothingToUndo; see also [EffectKey].
//
// Its context is cancelled when the sidecar stops waiting. A success is recorded even after that.
//
// To let a slow call finish, pass it [context.WithoutCancel] with a timeout of your own. A refusal is withheld while an
// earlier attempt may still run in another process, and the effect is then called again.
func EffectFunc[In, Out any](call func(ctx context.Context, input In, key string) (Out, error)) SagaCommand {
	return newFunction(nil, call, func(ctx context.Context, key string, input In, _ None) (Out, error) {
		return call(ctx, input, key)
	})
}

// A role says what a function is to its saga.
type role int

const (
	asStep role = iota // or as its compensation
	asCondition
	asEnd
)

type function struct {
	tx            reflect.Type // nil for an effect
	input, output any          // zero values
	extra         any          // the zero value of a struct with the payload's fields that are not in the input
	element       reflect.Type // nil unless it takes one
	run           func(ctx context.Context, txOrKey, input, extra any) (any, error)
	code          uintptr // of the user's function
	role          role
	isEmpty       bool // the compensation of a step that states none

	// The builder sets these.
	saga     *sagaBuilder
	command  Derived
	step     string // its name in a scenario
	renamed  string // the step's current name, if this is a former one
	defaults object
	mayKeep  []keptField

	elementWarning *sync.Once
}

// A keptField is a field of a function's result whose nil may be meant to clear the state's target, but leaves it.
type keptField struct {
	name, target string
	isRead       bool // the function receives the target
	warning      *sync.Once
}

func (f function) MessageType() string { return f.command.Type }
func (function) MessageKey() string    { return "" }

func (f function) Replies() Replies {
	if f.saga == nil {
		return Replies{}
	}
	topic := stepType(f.saga.name, "replies")
	return Replies{
		Done:    Derived{Type: f.command.Type + ".done", Topic: topic, Payload: f.output},
		Refused: Derived{Type: f.command.Type + ".refused", Topic: topic, Payload: refusal{}},
	}
}

func (f function) isUndo() bool { return f.command.Type != f.command.Topic }

func (f function) returnsState() bool { return reflect.TypeOf(f.output) == f.saga.stateType }

// newFunction takes the user's function, and run, which calls it.
func newFunction[With, In, Extra, Out any](tx reflect.Type, original any, run func(context.Context, With, In, Extra) (Out, error)) function {
	code := reflect.ValueOf(original).Pointer()
	require(code != 0, "a step's function is nil")
	_, isFromDriver := reflect.TypeFor[Out]().MethodByName("RowsAffected")
	changes := func(output Out) any {
		if isFromDriver {
			return None{}
		}
		return output
	}
	f := function{tx: tx, input: *new(In), extra: *new(Extra), output: changes(*new(Out)), code: code, elementWarning: new(sync.Once)}
	f.run = func(ctx context.Context, with, input, extra any) (any, error) {
		output, err := run(ctx, with.(With), input.(In), extra.(Extra))
		return changes(output), err
	}
	return f
}

func stepType(saga, step string) string { return strings.ReplaceAll(saga+"."+step, " ", "-") }

// bindFunctions gives the step's function and its compensation their message types.
func (b *sagaBuilder) bindFunctions(s Send) (_ Send, isFunction bool) {
	f, isFunction := s.Command.(function)
	for _, undo := range s.Undo {
		other, ok := undo.Command.(function)
		require(ok == isFunction && (other.tx == nil) == (f.tx == nil),
			"the step %q and its Undo must both be commands, both Func, or both EffectFunc", s.Name)
		require((other.element == nil) == (f.element == nil),
			"the step %q and its Undo must both take the element, with EachFunc or EachEffectFunc, or neither", s.Name)
	}
	require(isFunction || s.RenamedFrom == "", "the step %q sends a command, whose type does not depend on its name; remove RenamedFrom", s.Name)
	if !isFunction {
		return s, false
	}
	require(s.Name != "" && s.Name != "replies", `a step with a function needs a Name, other than "replies"`)
	require(len(s.Undo) <= 1, "the step %q takes one Undo; decide within its function", s.Name)
	needsPart := s.Each != "" && f.element == nil
	require(!needsPart || len(s.Fields) > 0, "the step %q has Each, so use EachFunc or EachEffectFunc, or let Fields pass the part to its function", s.Name)
	s.Command, s.Undo = b.bind(f, s.Name, ""), slices.Clone(s.Undo)
	if f.tx != nil && len(s.Undo) == 0 && !s.NothingToUndo && !s.Pivot && !b.isPastPivot {
		s.Undo = []Undo{b.emptyUndo(f, s.Fields)}
	}
	for i, undo := range s.Undo {
		require(!needsPart || len(undo.Fields) > 0, "the step %q has Each, so Fields must pass the part to its Undo too", s.Name)
		s.Undo[i].Command = b.bind(undo.Command.(function), s.Name, ".undo")
	}
	return s, true
}

// emptyUndo keeps a function that is fixed later from running for a cancelled saga. It has the step's fields, for a
// later version's real compensation.
func (b *sagaBuilder) emptyUndo(step function, given Fields) Undo {
	fields := Fields{}
	for name := range fieldsOf(step.input) {
		fields[name] = Path("state." + name)
	}
	maps.Copy(fields, given)
	for name, value := range fields {
		path, _ := value.(Path)
		// What the step has read may be cleared by then.
		if source, ok := strings.CutPrefix(string(path), "state."); ok && (b.state[source].Name == "" || b.mayStartUnset(source)) {
			fields[name] = Path(strings.TrimSuffix(string(path), "?") + "?")
		}
	}
	empty := function{tx: step.tx, input: step.input, extra: step.extra, element: step.element, output: None{}, isEmpty: true}
	return Undo{Command: empty, Fields: fields}
}

// named gives the function the types of that step. The suffix is ".undo" for its compensation.
func (b *sagaBuilder) named(f function, step, suffix string) function {
	topic := stepType(b.name, step)
	f.saga, f.step, f.command = b, step+suffix, Derived{Type: topic + suffix, Topic: topic, Payload: f.input}
	for _, taken := range []string{f.command.Type, f.command.Type + ".done", f.command.Type + ".refused"} {
		require(b.entries[taken] == nil && b.sent[taken] == nil, "two steps use the type %s; change the Name of one", taken)
	}
	return f
}

func (b *sagaBuilder) bind(f function, step, suffix string) function {
	f = b.named(f, step, suffix)
	kind := f.command.Type
	for _, value := range []any{f.input, f.output} {
		t := reflect.TypeOf(value)
		require(t != nil, "the function of %s must take and return struct values; to return Pending, send a command and handle it with Command", kind)
		require(t.Kind() == reflect.Struct, "the function of %s must take and return struct values, not %T", kind, value)
		for _, field := range reflect.VisibleFields(t) {
			isLost := len(field.Index) == 1 && !field.IsExported() && !field.Anonymous && field.Tag.Get("json") != "-"
			require(!isLost || t == b.stateType, "the function of %s would lose the field %s of %v; export it", kind, field.Name, t)
		}
	}
	for name := range fieldsOf(f.extra) {
		require(fieldsOf(f.input)[name].Name == "", "the function of %s reads %s, which is reserved; rename that field", kind, name)
	}
	require(!f.returnsState() || !b.isParallel, "the function of %s would overwrite what parallel steps change; return only its changes", kind)
	for _, field := range reflect.VisibleFields(reflect.TypeOf(f.output)) {
		losesZero := strings.Contains(field.Tag.Get("json"), ",omit") && field.Type.Kind() != reflect.Pointer
		require(!losesZero || f.returnsState(), "the function of %s would lose a zero in %s; remove omitempty or omitzero from its result, or use a pointer", kind, field.Name)
	}
	return f
}

// addFunction returns the mapping from the function's result to the state.
func (b *sagaBuilder) addFunction(f function, c Undo, hasParts bool) Fields {
	kind := f.command.Type
	require(c.Key == "", "the function of %s has the saga's key; remove Key", kind)
	require(!f.returnsState() || reflect.TypeOf(f.input) == b.stateType, "the function of %s returns the whole state, so it must take it too", kind)
	f.defaults = object{}
	for name := range fieldsOf(f.input) {
		if _, isGiven := c.Fields[name]; !isGiven {
			require(b.state[name].Name != "", "the function of %s reads %s; add it to the state, or to Fields", kind, name)
			if value := b.defaults[name]; value != nil {
				f.defaults[name] = value
			}
		}
	}
	f.mayKeep = b.keptFields(f, c, hasParts)
	b.functions[kind] = f

	done := Fields{}
	maps.Copy(done, c.Done)
	for name, field := range fieldsOf(f.output) {
		if c.Done.readsReply(name) || name == b.key && f.returnsState() {
			continue
		}
		_, isGiven := c.Done[name]
		require(!hasParts && !isGiven, "the function of %s returns %s, which would be lost; store reply.%[2]s in Done", kind, name)
		require(name != b.key, "the function of %s cannot change the saga's key; remove %s from its result", kind, name)
		require(b.state[name].Name != "", "the function of %s returns %s; add it to the state", kind, name)
		if !b.state[name].IsOptional { // the others are copied from any reply
			done[name] = Path(optionalIf(field.IsOptional, "reply."+name))
		}
	}
	return done
}

func (b *sagaBuilder) keptFields(f function, c Undo, hasParts bool) (kept []keptField) {
	for name, field := range fieldsOf(f.output) {
		for target, stored := range b.state {
			given, isGiven := c.Done[target]
			path, _ := given.(Path)
			orNull, _ := given.(OrNull)
			isCopied := !isGiven && !hasParts && name == target || string(path)+string(orNull) == "reply."+name
			clears := field.NeedsNull && (b.mayStartUnset(target) || orNull != "")
			if isCopied && field.IsNullable && stored.IsOptional && !clears {
				_, isReplaced := c.Fields[target]
				kept = append(kept, keptField{name, target, !isReplaced && fieldsOf(f.input)[target].Name != "", new(sync.Once)})
			}
		}
	}
	return kept
}

// readsReply reports whether the mapping uses that field of the reply.
func (f Fields) readsReply(name string) bool {
	for _, value := range f {
		switch value := value.(type) {
		case Fields:
			if value.readsReply(name) {
				return true
			}
		case Path, OrNull:
			parts := strings.FieldsFunc(reflect.ValueOf(value).String(), func(r rune) bool { return strings.ContainsRune(".[?", r) })
			if len(parts) > 0 && parts[0] == "reply" && (len(parts) == 1 || parts[1] == name) {
				return true
			}
		}
	}
	return false
}
