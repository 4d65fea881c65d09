package malote

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"malote.invalid/malote/internal/payload"
)

// Document returns the content of NAME.saga.json. It panics if the state and the messages do not fit together.
func (s Saga[S]) Document() []byte { return s.build().document }

// A sagaBuilder maps a saga's state to its messages, and their replies back to the state.
type sagaBuilder struct {
	document []byte
	key      string
	state    map[string]payload.Field
	defaults object
	entries  map[string]object
	sent     map[string]Message
	omitted  map[string][]string // by type: the fields that a sent message may lack
	hasValue map[string]bool     // the state's fields that earlier steps send or assign
	uncopied map[string]Message  // by field: a reply that has it, but does not set it

	name        string
	version     int
	stateType   reflect.Type
	functions   map[string]function // by the type of their commands
	members     []member
	hasOwn      bool // see Saga.OwnFunctions
	batch       int
	isPastPivot bool
	isParallel  bool
	warnings    []string
}

func (s Saga[S]) build() *sagaBuilder {
	b := &sagaBuilder{
		state: fieldsOf(*new(S)), defaults: object{}, key: s.Key, hasValue: map[string]bool{}, uncopied: map[string]Message{},
		entries: map[string]object{}, sent: map[string]Message{}, omitted: map[string][]string{},
		name: s.Name, version: s.Version, stateType: reflect.TypeFor[S](), functions: map[string]function{}, hasOwn: s.OwnFunctions,
		batch: s.Batch,
	}
	require(s.Batch >= 0, "the Batch of the saga %s must not be negative", s.Name)
	require(b.state[s.Key].Name != "", "the Key of the saga %s must be the JSON name of a field of %T", s.Name, *new(S))
	for name, value := range s.Defaults {
		// otherwise the field's zero value would always replace the default
		require(b.state[name].IsOptional, "the default of %s needs a field of %T that is a pointer or has omitempty", name, *new(S))
		b.defaults[name] = constant(value)
	}
	steps, state, endEvents, messages := b.stages(s.Steps), object{}, object{}, object{}
	b.warnings = b.zeroWarnings(steps)
	for name, field := range b.state {
		state[name] = optionalIf(b.mayStartUnset(name), field.Kind)
	}
	for _, m := range b.members {
		if m.when.function != nil {
			state[conditionField(m.name)] = "boolean?"
		}
	}
	for _, status := range slices.Sorted(maps.Keys(s.OnEnd)) {
		end := s.OnEnd[status]
		fields := b.outgoing(end.Event, end.Fields, end.Key)
		endEvents[string(status)] = object{}.with(object{"publish": end.Event.MessageType(), "fields": fields})
	}
	if s.AtEnd.function != nil {
		endEvents["function"] = b.endFunction(*s.AtEnd.function)
	}
	for _, m := range b.members {
		b.addFormerName(m)
	}
	for name, entry := range b.entries {
		messages.with(object{name: entry})
	}
	document := object{"saga": s.Name, "version": s.Version, "key": s.Key, "state": state}
	document.with(object{"defaults": b.defaults, "messages": messages, "steps": steps, "on_end": endEvents, "unique_keys": s.UniqueKeys})
	text, _ := json.MarshalIndent(document, "", "  ") // its constants are encoded already
	b.document = append(text, '\n')
	return b
}

func (b *sagaBuilder) mayStartUnset(name string) bool {
	return name != b.key && b.state[name].IsOptional && b.defaults[name] == nil
}

// A member is what steps of all kinds have in common.
type member struct {
	name        string // also a default one
	when        Condition
	renamedFrom string
	// The limits of a function, which its condition shares. Those of a command or a wait concern another party.
	within time.Duration
	retry  *Retry
}

func (s Send) members() []member {
	m := member{name: cmp.Or(s.Name, typeOf(s.Command)), when: s.When, renamedFrom: s.RenamedFrom}
	if _, isFunction := s.Command.(function); isFunction {
		m.within, m.retry = s.Within, s.Retry
	}
	return []member{m}
}

func (w WaitFor) members() []member {
	return []member{{name: cmp.Or(w.Name, typeOf(w.Signal)), when: w.When}}
}

func (s Sleep) members() []member { return []member{{name: cmp.Or(s.Name, "sleep"), when: s.When}} }

func (p Parallel) members() (members []member) {
	for _, step := range p {
		members = append(members, step.members()...)
	}
	return members
}

func (b *sagaBuilder) hasStep(name string) bool {
	return slices.ContainsFunc(b.members, func(m member) bool { return m.name == name })
}

func (b *sagaBuilder) stages(steps []Step) (documents []object) {
	b.members = Parallel(steps).members()
	for _, step := range steps {
		for _, m := range step.members() {
			if m.when.function != nil {
				documents = append(documents, b.conditionStep(m))
			}
		}
		documents = append(documents, step.document(b))
	}
	return documents
}

func (p Parallel) document(b *sagaBuilder) object {
	b.isParallel = true
	defer func() { b.isParallel = false }()
	var documents []object
	for _, step := range p {
		documents = append(documents, step.document(b))
	}
	return object{"parallel": documents}
}

func (s Sleep) document(*sagaBuilder) object {
	require(s.For > 0, "Sleep needs For")
	return object{"sleep": duration(s.For)}.with(object{"name": s.Name, "when": whenOf(s).document})
}

func (w WaitFor) document(b *sagaBuilder) object {
	require(w.Signal != nil && w.Within > 0, "WaitFor needs Signal and Within")
	return object{"wait": w.Signal.MessageType(), "within": duration(w.Within)}.with(object{
		"name": w.Name, "refused_by": typeOf(w.RefusedBy), "when": whenOf(w).document, "optional": w.Optional,
		"done": b.incoming(w.Signal, w.Done, false), "refused": b.incoming(w.RefusedBy, w.Refused, false),
	})
}

func (s Send) document(b *sagaBuilder) object {
	require(s.By == "" || s.Each != "", "By needs Each")
	s, isFunction := b.bindFunctions(s)
	b.isPastPivot = b.isPastPivot || s.Pivot
	forward := Undo{Command: s.Command, When: whenOf(s), Fields: s.Fields, Key: s.Key, Done: s.Done, Refused: s.Refused, Within: s.Within, Retry: s.Retry}
	step := b.command(forward, s.Each != "")
	var compensations []object
	for _, undo := range s.Undo {
		require(undo.When.function == nil, "the Undo of the step %q cannot take If; decide within its function, or compare a Path", s.members()[0].name)
		compensations = append(compensations, b.command(undo, s.Each != ""))
	}
	return step.with(object{
		"name": s.Name, "each": b.each(s), "stuck_on_failure": isFunction,
		"undo": compensations, "nothing_to_undo": s.NothingToUndo, "pivot": s.Pivot, "optional": s.Optional,
	})
}

func (b *sagaBuilder) command(c Undo, hasParts bool) object {
	const needsReplies = "Send and Undo need a Command with Replies.Done"
	require(c.Command != nil, needsReplies)
	command, replies := Message(c.Command), c.Command.Replies().orDerived(c.Command)
	require(replies.Done != nil, needsReplies)
	f, isFunction := command.(function)
	if isFunction {
		command, c.Done = f.command, b.addFunction(f, c, hasParts)
	}
	fields := b.outgoing(command, c.Fields, c.Key)
	if f.element != nil {
		fields[elementField] = "part"
	}
	b.entry(command).with(object{"done": typeOf(replies.Done), "refused": typeOf(replies.Refused)})
	b.entry(replies.Done)
	if replies.Refused != nil {
		b.entry(replies.Refused)
	}
	step := object{"send": c.Command.MessageType()}
	if c.Retry != nil {
		step["retry"] = c.Retry.document()
	}
	return step.with(object{
		"when": c.When.document, "fields": fields, "within": duration(c.Within), "on_request": c.OnRequest,
		"done": b.incoming(replies.Done, c.Done, hasParts || f.role == asCondition), "refused": b.incoming(replies.Refused, c.Refused, hasParts || isDerived(replies.Refused)),
	})
}

func (r Retry) document() object {
	backoff := object{}.with(object{"first": duration(r.Backoff.First), "most": duration(r.Backoff.Most)})
	return object{}.with(object{"attempts": r.Attempts, "within": duration(r.Within), "backoff": backoff})
}

func (b *sagaBuilder) outgoing(message Message, given Fields, key string) object {
	fields, values, kind, entry := fieldsOf(message), given.document(), message.MessageType(), b.entry(message)
	known := b.sent[kind]
	require(known == nil || reflect.TypeOf(known) == reflect.TypeOf(message), "both %T and %T have the type %s", known, message, kind)
	b.sent[kind] = message
	require(key == "" || cmp.Or[any](entry["key"], key) == key, "%s has two keys", kind)
	entry.with(object{"key": key})
	for name := range given {
		require(fields[name].Name != "", "%s has no field with the JSON name %q", label(message), name)
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if _, isInState := b.state[name]; isInState && values[name] == nil {
			values[name] = optionalIf(fields[name].IsOptional && b.mayStartUnset(name), "state."+name)
			otherwise := fmt.Sprintf(`keep the initial value with Fields{%q: Path("state.%[1]s")}`, name)
			if b.functions[kind].role != asStep {
				otherwise = "give them different names if they are unrelated"
			}
			require(b.hasValue[name] || b.uncopied[name] == nil, "%s would get the initial %s, not that of %s; add omitempty to the state's field, or %s",
				label(message), name, label(b.uncopied[name]), otherwise)
		}
		if path, ok := values[name].(string); ok {
			source := strings.TrimPrefix(path, "state.")
			b.hasValue[source] = true
			if fields[name].NeedsNull && (strings.HasSuffix(path, "?") || b.mayStartUnset(source)) {
				values[name] = nullable(path)
			}
		}
		require(values[name] != nil || fields[name].IsOptional, "%T needs %s; add it to the state, or to Fields", message, name)
		if path, _ := values[name].(string); values[name] == nil || strings.HasSuffix(path, "?") {
			b.omitted[kind] = append(b.omitted[kind], name)
		}
	}
	return values
}

func (b *sagaBuilder) incoming(message Message, given Fields, onlyGiven bool) object {
	require(message != nil || len(given) == 0, "Refused needs a type of refusal, in the command's Replies or as RefusedBy")
	values := given.document()
	for name := range values {
		b.hasValue[name] = true
	}
	if message == nil {
		return values
	}
	for name, value := range given {
		if path, ok := value.(Path); ok && b.mayStartUnset(name) && isNullableIn(message, path) {
			values[name] = nullable(string(path))
		}
	}
	if onlyGiven {
		return values
	}
	for name, field := range fieldsOf(message) {
		for target, value := range given {
			if path, ok := value.(Path); ok && strings.TrimSuffix(string(path), "?") == "reply."+name {
				b.checkCopy(message, field, target)
				mayBeNull := field.IsNullable && field.Kind != "any" && !strings.HasSuffix(string(path), "?")
				require(!mayBeNull || b.mayStartUnset(target), `%s of %s may be nil, which state.%s cannot hold; write "%[1]s?"`, path, label(message), target)
			}
		}
		if name != b.key && values[name] == nil && b.state[name].IsOptional {
			b.checkCopy(message, field, name)
		}
		switch {
		case name == b.key || values[name] != nil:
		case b.mayStartUnset(name) && field.IsOptional:
			values[name] = nullable("reply." + name)
		case b.state[name].IsOptional:
			values[name] = optionalIf(field.IsOptional, "reply."+name)
		case !b.hasValue[name]:
			b.uncopied[name] = message
		}
	}
	return values
}

func (b *sagaBuilder) checkCopy(reply Message, source payload.Field, target string) {
	from, to := source.Kind, cmp.Or(b.state[target].Kind, "any")
	fits := from == to || from == "any" || to == "any" || from == "integer" && to == "number"
	require(fits, "reply.%s of %s (%s) cannot be copied to state.%s (%s); give both the same type, or different names if they are unrelated", source.Name, label(reply), from, target, to)
}

// isNullableIn reports whether path names a field of the reply that can hold null.
func isNullableIn(reply Message, path Path) bool {
	name, isInReply := strings.CutPrefix(string(path), "reply.")
	codec, err := payload.For(reflect.TypeOf(bodyOf(reply)))
	if !isInReply || err != nil {
		return false
	}
	fields, _ := codec.Fields() // the reply to a part need not be a struct
	return slices.ContainsFunc(fields, func(field payload.Field) bool { return field.Name == name && field.IsNullable })
}

// entry returns the type's member of "messages".
func (b *sagaBuilder) entry(message Message) object {
	kind := message.MessageType()
	if b.entries[kind] == nil {
		b.entries[kind] = object{}.with(object{"topic": topicOf(message)})
	}
	return b.entries[kind]
}

func (f Fields) document() object {
	values := object{}
	for target, value := range f {
		switch value := value.(type) {
		case Path:
			values[target] = string(value)
		case OrNull:
			values[target] = nullable(string(value))
		case Fields:
			values[target] = object{"fields": value.document()}
		default:
			values[target] = object{"value": constant(value)}
		}
	}
	return values
}

func nullable(path string) object { return object{"nullable": strings.TrimSuffix(path, "?")} }

var quotedPath = regexp.MustCompile(`^"(state|reply|part)\.`)

func constant(value any) json.RawMessage {
	if value == nil {
		return json.RawMessage("null")
	}
	require(reflect.Indirect(reflect.ValueOf(value)).IsValid(), "a saga's constant is a nil %T", value)
	var text []byte
	codec, err := payload.For(reflect.TypeOf(value))
	if err == nil {
		text, err = codec.Encode(value)
	}
	require(err == nil, "a saga's constant of the type %T: %v", value, err)
	require(!quotedPath.Match(text), "%s would be a constant; write malote.Path(%[1]s)", text)
	return text
}

// MarshalText fails, so that a path inside a constant, such as a slice, is not sent as text.
func (p Path) MarshalText() ([]byte, error) {
	return nil, fmt.Errorf("the path %s must be a value of Fields, or an operand", string(p))
}

// MarshalText fails, as that of [Path] does.
func (p OrNull) MarshalText() ([]byte, error) { return Path(p).MarshalText() }

func fieldsOf(value any) map[string]payload.Field {
	value = bodyOf(value)
	require(value != nil, "a saga's message is nil")
	requireJSON(value)
	codec, err := payload.For(reflect.TypeOf(value))
	require(err == nil, "%T: %v", value, err)
	fields, ok := codec.Fields()
	require(ok, "a saga needs a struct value without its own JSON encoding, not %T", value)
	byName := map[string]payload.Field{}
	for _, field := range fields {
		byName[field.Name] = field
	}
	return byName
}

func typeOf(message Message) string {
	if message == nil {
		return ""
	}
	return message.MessageType()
}

func optionalIf(isOptional bool, text string) string {
	if isOptional {
		return text + "?"
	}
	return text
}

// duration uses the largest unit that divides d, so that all builders agree. Zero is "".
func duration(d time.Duration) string {
	require(d >= 0 && d%time.Millisecond == 0, "%v is not a positive duration in whole milliseconds", d)
	if d == 0 {
		return ""
	}
	for i, size := range []time.Duration{24 * time.Hour, time.Hour, time.Minute, time.Second} {
		if d%size == 0 {
			return fmt.Sprintf("%d%c", d/size, "dhms"[i])
		}
	}
	return fmt.Sprintf("%dms", d.Milliseconds())
}

type object map[string]any

// with adds the members that are neither zero nor empty.
func (o object) with(members object) object {
	for name, member := range members {
		if value := reflect.ValueOf(member); !value.IsZero() && (value.Kind() != reflect.Map || value.Len() > 0) {
			o[name] = member
		}
	}
	return o
}
