package malote.internal.saga;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import malote.internal.payload.Json;
import malote.internal.payload.MessageType;

/** One version of a saga: its document, and what it sends and runs. */
public final class Definition {
  final Draft draft;
  final Mappings mappings;
  /** These three are by type. */
  final Map<String, BoundFunction> functions = new TreeMap<>();
  final Map<String, MessageType> sent = new TreeMap<>();
  /** The fields that a sent message may lack. */
  final Map<String, Set<String>> omitted = new HashMap<>();
  Map<String, Object> document;
  /** Null if the state has no nested fields to compare. */
  Map<String, Object> nestedSchema;

  private Definition(Draft draft, Json json) {
    this.draft = draft;
    mappings = new Mappings(draft, json);
  }

  public static Definition compile(Draft draft, Json json) {
    var definition = new Definition(draft, json);
    definition.document = new Compiler(definition, json).document();
    var state = json.shape(draft.state);
    definition.nestedSchema = !definition.functions.isEmpty() && state.hasNestedFields() ? state.stateSchema() : null;
    return definition;
  }

  /** The function of "STEP" or "STEP.undo", or null. */
  public BoundFunction function(String step) {
    return functions.get(draft.typeOf(step));
  }

  public int version() { return draft.version; }

  public Map<String, BoundFunction> functions() { return functions; }

  public Map<String, MessageType> sent() { return sent; }
}
