package malote

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"malote.invalid/malote/internal/payload"
)

// A misjudgedZero is a field that omits its zero value, and has a condition that treats zero and unset differently.
type misjudgedZero struct {
	path string
	// isCertain means that only the start sets this top-level field, and that its zero always selects the wrong branch.
	isCertain bool
}

func (z misjudgedZero) String() string {
	return "a condition takes the zero value of " + z.path + " for unset, even with \"?\"; in a new version, " +
		"remove omitempty or omitzero from the field, or give a top-level field its zero value in Defaults"
}

// refuseMisjudged fails for an initial state that would take a wrong branch. The builder cannot refuse the saga itself:
// a start in SQL may write the zero.
func refuseMisjudged(zeros []misjudgedZero, saga string, state any) error {
	for _, zero := range zeros {
		if zero.isCertain && !isSet(membersOf(state)[strings.TrimPrefix(zero.path, "state.")]) {
			return fail("InvalidState", "the state of %s: %v", saga, zero)
		}
	}
	return nil
}

// A zeroFinder reads a document's steps in order.
type zeroFinder struct {
	state    *payload.Codec
	hasValue map[string]bool // by top-level field, if anything but the start may set it: whether that is certain
	found    []misjudgedZero
}

func (b *sagaBuilder) misjudgedZeros(steps []object) []misjudgedZero {
	state, _ := payload.For(b.stateType) // fieldsOf has checked it
	finder := zeroFinder{state: state, hasValue: map[string]bool{b.key: true}}
	for name := range b.defaults {
		finder.hasValue[name] = true
	}
	finder.visit(steps, false)
	return finder.found
}

func (f *zeroFinder) visit(steps []object, areUndos bool, part ...string) {
	for _, step := range steps {
		if each, ok := step["each"].(object); ok {
			part = append(segmentsOf(each["in"].(string)), "0")
		}
		if when, ok := step["when"].(object); ok {
			f.inspect(when, part, areUndos)
		}
		group, _ := step["parallel"].([]object)
		undos, _ := step["undo"].([]object)
		f.visit(group, false)
		f.visit(undos, true, part...)
		for _, outcome := range []string{"done", "refused"} {
			isReached := outcome == "done" && !areUndos && step["when"] == nil && step["optional"] == nil && step["each"] == nil
			values, _ := step[outcome].(object)
			for name, value := range values {
				path, isPath := value.(string)
				assignment, _ := value.(object)
				hasValue := isPath && !strings.HasSuffix(path, "?") || assignment["value"] != nil
				f.hasValue[name] = f.hasValue[name] || isReached && hasValue
			}
		}
	}
}

func (f *zeroFinder) inspect(when object, part []string, isUndo bool) {
	for _, path := range pathsIn(when) {
		segments := segmentsOf(path)
		if len(segments) > 0 && segments[0] == "part" {
			segments = slices.Concat(part, segments[1:])
		}
		if len(segments) < 2 || segments[0] != "state" {
			continue
		}
		zero, isTopLevel := f.state.OmittedZero(segments[1:]), len(segments) == 2
		hasValue, mayBeAssigned := f.hasValue[segments[1]]
		if zero == nil || isTopLevel && hasValue {
			continue
		}
		ifZero, ifUnset := reduce(when, path, zero, true), reduce(when, path, nil, true)
		if reflect.DeepEqual(ifZero, ifUnset) {
			continue
		}
		// In an ordering, zero may stand for "none" on purpose. An undo runs after later steps, or never.
		holds, isDecided := ifUnset.(bool)
		isCertain := isDecided && reduce(when, path, zero, false) == !holds && isTopLevel && !mayBeAssigned && !isUndo
		if i := slices.IndexFunc(f.found, func(z misjudgedZero) bool { return z.path == path }); i >= 0 {
			f.found[i].isCertain = f.found[i].isCertain || isCertain
		} else {
			f.found = append(f.found, misjudgedZero{path, isCertain})
		}
	}
}

func segmentsOf(path string) []string {
	return strings.FieldsFunc(path, func(r rune) bool { return strings.ContainsRune(".[]?", r) })
}

// pathsIn returns the paths of a condition, without "?".
func pathsIn(condition object) (paths []string) {
	for _, name := range slices.Sorted(maps.Keys(condition)) {
		switch member := condition[name].(type) {
		case string:
			paths = append(paths, strings.TrimSuffix(member, "?"))
		case object:
			paths = append(paths, pathsIn(member)...)
		case []object:
			for _, term := range member {
				paths = append(paths, pathsIn(term)...)
			}
		}
	}
	return paths
}

// reduce evaluates a condition as far as one path decides it. The path's value is zero, or nil if it is unset. The
// result is a bool, or else a text for the tests that remain. Without withOrderings, those remain too.
func reduce(condition object, path string, zero any, withOrderings bool) any {
	for operator, operand := range condition {
		if terms, ok := operand.([]object); ok {
			var open []any
			for _, term := range terms {
				if result := reduce(term, path, zero, withOrderings); result == (operator == "any") {
					return result
				} else if result != (operator == "all") {
					open = append(open, result)
				}
			}
			if open == nil {
				return operator == "all"
			}
			return fmt.Sprint(operator, open)
		}
		if operator == "path" || !slices.Contains(pathsIn(condition), path) {
			continue
		}
		var value any
		text, isConstant := operand.(json.RawMessage)
		switch isConstant = isConstant && json.Unmarshal(text, &value) == nil; {
		case operator == "set": // its author knows that the field may be omitted
			return value == false
		case zero == nil:
			return operator == "ne"
		case !isConstant:
		case operator == "eq" || operator == "ne":
			return isZero(value, zero) == (operator == "eq")
		case operator == "in":
			values, _ := value.([]any)
			return slices.ContainsFunc(values, func(value any) bool { return isZero(value, zero) })
		case zero != 0.0: // it has no order
			return false
		case withOrderings:
			order := cmp.Compare(0, numberIn(value))
			return map[string]bool{"lt": order < 0, "lte": order <= 0, "gt": order > 0, "gte": order >= 0}[operator]
		}
	}
	return fmt.Sprint(condition)
}

func isZero(value, zero any) bool { return value == zero || zero == 0.0 && numberIn(value) == 0 }

// numberIn reads a number or a decimal string. Anything else is NaN.
func numberIn(value any) float64 {
	number, err := strconv.ParseFloat(fmt.Sprint(value), 64)
	if err != nil {
		return math.NaN()
	}
	return number
}
