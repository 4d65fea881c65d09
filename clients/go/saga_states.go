package malote

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"malote.invalid/malote/internal/payload"
)

// withSagaStates adds the states' types to the declaration, so that the sidecar can compare their nested fields.
func (s *Service[Tx]) withSagaStates(declaration []byte) []byte {
	states := map[string]object{}
	for name, definitions := range s.definitions {
		for _, definition := range definitions {
			if schema := definition.description(); len(schema) > 0 {
				if states[name] == nil {
					states[name] = object{}
				}
				states[name][strconv.Itoa(definition.version)] = schema
			}
		}
	}
	if len(states) == 0 {
		return declaration
	}
	member, _ := json.MarshalIndent(states, "  ", "  ") // a schema can be encoded
	return fmt.Appendf(nil, "%s,\n  \"saga_states\": %s\n}\n", bytes.TrimSuffix(declaration, []byte("\n}\n")), member)
}

// description is the version's entry in saga_states: the state's schema, and the undos that are not empty, which the
// document does not tell.
func (b *sagaBuilder) description() object {
	schema := object{}
	maps.Copy(schema, b.nestedSchema())
	undos, hasUndo := []string{}, false
	for _, kind := range slices.Sorted(maps.Keys(b.functions)) {
		f := b.functions[kind]
		hasUndo = hasUndo || f.isUndo()
		if f.isUndo() && !f.isEmpty && f.renamed == "" {
			undos = append(undos, kind)
		}
	}
	if hasUndo {
		schema["x-malote-undos"] = undos
	}
	return schema
}

// nestedSchema is nil if the state has no nested fields to compare.
func (b *sagaBuilder) nestedSchema() map[string]any {
	state, _ := payload.For(b.stateType) // fieldsOf has checked it
	if len(b.functions) == 0 || !state.HasNestedFields() {
		return nil
	}
	return state.RecursiveSchema()
}

// documentForStart adds the state's type in a comment, which the tables of 0.5.0 ignore.
func (b *sagaBuilder) documentForStart(isLower bool) string {
	schema := b.nestedSchema()
	if schema == nil {
		return string(b.document)
	}
	comment, _ := json.Marshal(object{"state": schema, "is_lower": isLower}) // a schema can be encoded
	return fmt.Sprintf(`{"$comment":%s,%s`, comment, b.document[1:])
}
