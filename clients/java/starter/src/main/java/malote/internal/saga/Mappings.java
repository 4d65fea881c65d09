package malote.internal.saga;

import static malote.internal.Failure.require;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import malote.internal.payload.Json;
import malote.internal.payload.MessageType;
import malote.internal.payload.Shape.Field;

/** Maps a saga's state to its messages, and their replies back to the state. */
final class Mappings {
  final Map<String, Field> state;
  private final Draft draft;
  private final Json json;

  Mappings(Draft draft, Json json) {
    this.draft = draft;
    this.json = json;
    state = json.fields(draft.state);
    require(state.containsKey(draft.key), "the key of the saga %s must be one of its state's fields: %s", draft.name,
        state.keySet());
    draft.defaults.keySet().forEach(name -> require(state.containsKey(name) && state.get(name).isOptional(),
        "the default of %s needs a field of the state that is boxed or nullable", name));
  }

  /** A field that is not nullable in Kotlin is always written, even if it has a default there. */
  boolean isOptional(String name) {
    return state.containsKey(name) && state.get(name).isNullable() || draft.defaults.containsKey(name);
  }

  boolean mayBeUnset(String name) {
    return !name.equals(draft.key) && isOptional(name) && !draft.defaults.containsKey(name);
  }

  /** The nullable fields that have a default in Kotlin, which reflection cannot read. */
  Map<String, Object> unknownDefaults() {
    var described = new TreeMap<String, Object>();
    state.forEach((name, field) -> {
      if (field.isNullable() && field.hasDefault() && mayBeUnset(name)) described.put(name, Map.of());
    });
    return described;
  }

  /** Returns the mapping that builds a payload, and adds the fields that it may lack to {@code omitted}. */
  Map<String, Object> outgoing(MessageType message, Map<String, Object> given, Set<String> omitted) {
    var fields = json.fields(message.body());
    var values = new TreeMap<>(given);
    given.keySet().forEach(name -> require(fields.containsKey(name), "%s has no field %s", message.type(), name));
    for (var field : fields.values()) {
      var name = field.name();
      if (state.containsKey(name) && !values.containsKey(name)) {
        values.put(name, "state." + name + (field.isOptional() && mayBeUnset(name) ? "?" : ""));
      }
      require(values.containsKey(name) || field.isOptional(),
          "%s needs %s; add it to the state, or fill it with field(…)", message.type(), name);
      if (values.get(name) instanceof String path) {
        var source = path.replaceFirst("^state\\.", "");
        // if it were omitted, Kotlin's default would replace the null
        if (field.isNullable() && field.hasDefault() && (path.endsWith("?") || mayBeUnset(source)))
          values.put(name, nullable(path));
      }
      if (!values.containsKey(name) || values.get(name) instanceof String path && path.endsWith("?")) omitted.add(name);
    }
    return values;
  }

  /** Which fields of a reply are stored without a mapping. */
  enum ByName { NONE, RESULT, MESSAGE }

  /** Returns the mapping that stores a reply or a signal. {@code option} is the builder's method that gave it. */
  Map<String, Object> incoming(MessageType reply, Map<String, Object> given, ByName copying, String option) {
    require(reply != null || given.isEmpty(), "whenRefused needs a step that can be refused");
    var values = new TreeMap<>(given);
    for (var field : reply == null ? List.<Field>of() : json.fields(reply.body()).values()) {
      var name = field.name();
      var path = "reply." + name;
      given.forEach((target, value) -> {
        if (!path.equals(value) && !(path + "?").equals(value)) return;
        checkCopy(reply, field, target, copying);
        if (!field.isNullable() || !path.equals(value) || !state.containsKey(target)) return;
        require(mayBeUnset(target) || field.shape().kind().equals("any"),
            "%s of %s may be null, which the state's %s cannot hold; add ifSet()", name, reply.type(), target);
        if (mayBeUnset(target)) values.put(target, nullable(path));
      });
      if (copying == ByName.NONE || name.equals(draft.key) || given.containsKey(name) || !state.containsKey(name))
        continue;
      // a function's result exists to change the state, but another message may only happen to share a name
      require(copying == ByName.RESULT || isOptional(name) && !field.isOptional(),
          "both %s and the state have %s. To copy it, add %s(\"%2$s\", reply(\"%2$s\")%s); to keep the state's, add %3$s(\"%2$s\", state(\"%2$s\"))",
          reply.type(), name, option, field.isNullable() ? ".ifSet()" : "");
      if (!isOptional(name)) continue;
      checkCopy(reply, field, name, copying);
      values.put(name, !field.isNullable() ? path : mayBeUnset(name) ? nullable(path) : path + "?");
    }
    values.entrySet().removeIf(entry -> ("state." + entry.getKey()).equals(entry.getValue()));
    return values;
  }

  /** Adds the fields of a function's result that {@link #incoming} would not copy, and refuses to lose any. */
  Map<String, Object> ofResult(String type, SagaFunction function, Map<String, Object> given, boolean hasParts) {
    // Release 0.6.0 took Pending for a result with this field, so ignoring the field would change a stored document.
    require(!function.alwaysDefers() || !state.containsKey("reference") && !reads(given, "reference"),
        "for %s, Pending.class stores no reference in the state. Pass Pending.or(Void.class) to leave the state as it is, "
            + "or Pending.or(RESULT.class) to store the result of the later reply",
        type);
    var done = new TreeMap<>(given);
    for (var field : json.fields(function.result()).values()) {
      var name = field.name();
      if (reads(given, name) || name.equals(draft.key) && function.result() == draft.state) continue;
      require(!hasParts && !given.containsKey(name),
          "the function of %s returns %s, which would be lost; store it with whenDone", type, name);
      require(!name.equals(draft.key), "the function of %s cannot change the saga's key; remove %s from its result",
          type, name);
      require(state.containsKey(name), "the function of %s returns %s; add it to the state", type, name);
      if (!isOptional(name)) done.put(name, "reply." + name + (field.isNullable() ? "?" : ""));
    }
    return done;
  }

  /** The fields of an empty compensation: those of its step, for a later version's real one. They may be cleared by then. */
  Map<String, Object> ofEmptyUndo(Step step) {
    var fields = new TreeMap<String, Object>();
    json.fields(step.function.input()).keySet().forEach(name -> fields.put(name, "state." + name));
    fields.putAll(step.fields);
    fields.replaceAll((name, value) -> value instanceof String path && path.startsWith("state.") && !path.endsWith("?")
        && (!state.containsKey(path.substring(6)) || mayBeUnset(path.substring(6))) ? path + "?" : value);
    return fields;
  }

  static List<String> segments(String path) { return List.of(path.split("[.\\[\\]?]+")); }

  private static boolean reads(Object mapping, String field) {
    if (mapping instanceof String path)
      return path.equals("reply") || path.startsWith("reply.") && segments(path).get(1).equals(field);
    return mapping instanceof Map<?, ?> members && members.values().stream().anyMatch(member -> reads(member, field));
  }

  private void checkCopy(MessageType reply, Field source, String target, ByName copying) {
    if (!state.containsKey(target)) return;
    var from = source.shape();
    var to = state.get(target).shape();
    // another service's reply may have further nested fields, but a function's would be lost
    var needsAll = copying == ByName.RESULT && (from.isRecord() || from.element() != null);
    require(from.canFill(to) && (!needsAll || to.canFill(from)),
        "%s of %s cannot be copied to the state's %s without a loss; give both the same type, or different names if they are unrelated",
        source.name(), reply.type(), target);
  }

  private static Object nullable(String path) { return Map.of("nullable", path.replace("?", "")); }
}
