package malote

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"malote.invalid/malote/internal/payload"
)

// zeroWarnings names the fields that omit their zero value, and that a condition compares as if it were present.
func (b *sagaBuilder) zeroWarnings(steps []object) (warnings []string) {
	state, _ := payload.For(b.stateType) // fieldsOf has checked it
	for _, path := range comparedPaths(steps, "") {
		segments := segmentsOf(path)
		if len(segments) < 2 || segments[0] != "state" || len(segments) == 2 && b.defaults[segments[1]] != nil {
			continue
		}
		if state.OmitsZero(segments[1:]) {
			warnings = append(warnings, "a condition takes the zero value of "+strings.TrimSuffix(path, "?")+" for unset, even with \"?\"; "+
				"in a new version, remove omitempty or omitzero from the field, or give a top-level field its zero value in Defaults")
		}
	}
	slices.Sort(warnings)
	return slices.Compact(warnings)
}

func segmentsOf(path string) []string {
	return strings.FieldsFunc(path, func(r rune) bool { return strings.ContainsRune(".[]?", r) })
}

// comparedPaths returns the paths in the steps' conditions. Those of a part begin with the path of its list's first element.
func comparedPaths(steps []object, part string) (paths []string) {
	for _, step := range steps {
		if each, ok := step["each"].(object); ok {
			part = each["in"].(string) + ".0"
		}
		when, _ := step["when"].(object)
		for _, path := range pathsIn(when) {
			if field, ok := strings.CutPrefix(path, "part."); ok {
				path = part + "." + field
			}
			paths = append(paths, path)
		}
		group, _ := step["parallel"].([]object)
		undos, _ := step["undo"].([]object)
		paths = append(paths, comparedPaths(slices.Concat(group, undos), part)...)
	}
	return paths
}

// pathsIn omits the usual tests for which zero and unset are alike.
func pathsIn(condition object) (paths []string) {
	equal, _ := condition["eq"].(json.RawMessage)
	if condition["set"] != nil || string(equal) == "true" {
		return nil
	}
	for member := range maps.Values(condition) {
		switch member := member.(type) {
		case string:
			paths = append(paths, member)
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
