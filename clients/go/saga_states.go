package malote

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"

	"malote.invalid/malote/internal/payload"
)

// withSagaStates adds the states' types to the declaration, so that the sidecar can compare their nested fields.
func (s *Service[Tx]) withSagaStates(declaration []byte) []byte {
	states := map[string]object{}
	for name, definitions := range s.definitions {
		for _, definition := range definitions {
			state, _ := payload.For(definition.stateType) // fieldsOf has checked it
			if len(definition.functions) > 0 && state.HasNestedFields() {
				if states[name] == nil {
					states[name] = object{}
				}
				states[name][strconv.Itoa(definition.version)] = state.RecursiveSchema()
			}
		}
	}
	if len(states) == 0 {
		return declaration
	}
	member, _ := json.MarshalIndent(states, "  ", "  ") // a schema can be encoded
	return fmt.Appendf(nil, "%s,\n  \"saga_states\": %s\n}\n", bytes.TrimSuffix(declaration, []byte("\n}\n")), member)
}
