package malote

import (
	"cmp"
	"maps"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

const versionAttribute = "malotesagaversion"

// addFormerName repeats a renamed step's functions under the types that earlier versions send.
func (b *sagaBuilder) addFormerName(m member) {
	if m.renamedFrom == "" {
		return
	}
	_, isTaken := b.functions[stepType(b.name, m.renamedFrom)]
	require(!isTaken && !b.hasStep(m.renamedFrom) && m.renamedFrom != "replies",
		"the step %q cannot be RenamedFrom %q, because that name is still in use", m.name, m.renamedFrom)
	add := func(former, current, suffix string) {
		if f, ok := b.functions[stepType(b.name, current)+suffix]; ok {
			alias := b.named(f, former, suffix)
			alias.renamed = current
			kind := alias.command.Type
			b.functions[kind], b.sent[kind] = alias, alias.command
		}
	}
	add(m.renamedFrom, m.name, "")
	add(m.renamedFrom, m.name, ".undo")
	if m.when.function != nil {
		add(m.renamedFrom+conditionSuffix, m.name+conditionSuffix, "")
	}
}

// renamed returns the name that a step of the version from has in to.
func (s *Service[Tx]) renamed(step string, from int, to *sagaBuilder) string {
	for _, definition := range slices.Backward(s.definitions[to.name]) {
		for _, m := range definition.members {
			if m.renamedFrom == step && from < definition.version && definition.version <= to.version {
				step = m.name
			}
		}
	}
	return step
}

// ownType is the function's type under its step's current name.
func (f function) ownType() string {
	if f.renamed == "" {
		return f.command.Type
	}
	if f.isUndo() {
		return stepType(f.saga.name, f.renamed) + ".undo"
	}
	return stepType(f.saga.name, f.renamed)
}

// inPlaceOf gives the function the types that another has under a former name of its step.
func (f function) inPlaceOf(former function) function {
	f.renamed = cmp.Or(f.renamed, former.renamed)
	f.step, f.command.Type, f.command.Topic = former.step, former.command.Type, former.command.Topic
	return f
}

// runningFunctions returns, by type, the function for every version that does not have its own. A fix must reach the
// oldest instances too, so a former name follows its step through all later versions.
func runningFunctions(definitions []*sagaBuilder) map[string]function {
	running := map[string]function{}
	for _, definition := range slices.Backward(definitions) {
		for kind, f := range running {
			if later, ok := definition.functions[f.ownType()]; ok {
				running[kind] = later.inPlaceOf(f)
			}
		}
		maps.Copy(running, definition.functions)
	}
	return running
}

// addVersion registers a definition's functions. Each type is declared by the function that runs for it.
func (s *Service[Tx]) addVersion(added *sagaBuilder) {
	before := runningFunctions(s.definitions[added.name])
	definitions := append(s.definitions[added.name], added)
	slices.SortFunc(definitions, func(a, b *sagaBuilder) int { return cmp.Compare(b.version, a.version) })
	s.definitions[added.name] = definitions
	for _, kind := range slices.Sorted(maps.Keys(added.functions)) {
		f, tx := added.functions[kind], reflect.TypeFor[Tx]()
		require(f.tx == nil || tx.AssignableTo(f.tx), "the function of %s takes %v, but the service's transactions are %v", kind, f.tx, tx)
	}
	running := runningFunctions(definitions)
	for _, kind := range slices.Sorted(maps.Keys(running)) {
		f := running[kind]
		checkVersions(f, definitions)
		if f.saga != before[kind].saga || f.renamed != before[kind].renamed {
			s.declareFunction(f)
		}
	}
	if added.hasOwn {
		for kind, f := range added.functions {
			own := &handler[Tx]{subscription: s.handlers[kind].subscription}
			s.implement(own, f)
			if s.ownHandlers[kind] == nil {
				s.ownHandlers[kind] = map[string]*handler[Tx]{}
			}
			s.ownHandlers[kind][strconv.Itoa(added.version)] = own
		}
	}
}

// checkVersions compares the function that runs for a type with each version's function of that type.
func checkVersions(running function, definitions []*sagaBuilder) {
	kind, higher := running.command.Type, []function{running}
	for _, definition := range definitions {
		f, ok := definition.functions[kind]
		if !ok {
			continue
		}
		require(f.isEmpty || f.saga.hasOwn || !running.isEmpty,
			"version %d needs %s; keep the step's Undo, give the step a new Name, or set OwnFunctions in that version", f.saga.version, kind)
		for _, other := range higher {
			// A type has one declaration, which says how the sidecar treats it.
			isAlike := f.role == other.role && ((f.tx == nil) == (other.tx == nil) || !f.saga.hasOwn && !other.saga.hasOwn)
			require(isAlike, "%s is another kind of function in version %d than in version %d, as a Func and an EffectFunc are; give the step a new Name",
				kind, other.saga.version, f.saga.version)
		}
		higher = append(higher, f)
	}
}

// handlerOf returns nil for a type without a handler.
func (s *Service[Tx]) handlerOf(event Metadata) *handler[Tx] {
	if own := s.ownHandlers[event.Type]; own != nil { // reading an attribute parses the request again
		return cmp.Or(own[event.Attribute(versionAttribute)], s.handlers[event.Type])
	}
	return s.handlers[event.Type]
}

// warnOfReplacedFunctions runs after the registration, when it is known which functions will run.
func (s *Service[Tx]) warnOfReplacedFunctions() {
	for _, name := range slices.Sorted(maps.Keys(s.definitions)) {
		for _, definition := range s.definitions[name] {
			var steps []string
			for kind, f := range definition.functions {
				if !definition.hasOwn && !f.isEmpty && f.renamed == "" && !isSameCode(f.code, s.handlers[kind].function.code) {
					steps = append(steps, f.step)
				}
			}
			if slices.Sort(steps); len(steps) > 0 {
				s.logger().Warn("malote: this version's instances run a higher version's functions, which differ; to run its own, set OwnFunctions in its Saga",
					"saga", name, "version", definition.version, "steps", strings.Join(steps, ", "))
			}
		}
	}
}

// isSameCode also compares the places in the source, because inlining a factory copies the code of its closures.
func isSameCode(a, b uintptr) bool {
	file, line := runtime.FuncForPC(a).FileLine(a)
	otherFile, otherLine := runtime.FuncForPC(b).FileLine(b)
	return a == b || file == otherFile && line == otherLine && file != "<autogenerated>"
}

// sagaOptions is a saga's entry under the declaration's "saga_options".
type sagaOptions struct {
	OwnFunctions []int             `json:"own_functions,omitempty"`
	Renamed      map[string]string `json:"renamed,omitempty"`
}

func (s *Service[Tx]) sagaOptions() map[string]sagaOptions {
	all := map[string]sagaOptions{}
	for name, definitions := range s.definitions {
		options := sagaOptions{Renamed: map[string]string{}}
		for _, definition := range slices.Backward(definitions) {
			if definition.hasOwn {
				options.OwnFunctions = append(options.OwnFunctions, definition.version)
			}
		}
		for _, f := range runningFunctions(definitions) {
			if f.renamed != "" && !f.isUndo() {
				options.Renamed[f.step] = f.renamed
			}
		}
		if len(options.OwnFunctions)+len(options.Renamed) > 0 {
			all[name] = options
		}
	}
	return all
}
