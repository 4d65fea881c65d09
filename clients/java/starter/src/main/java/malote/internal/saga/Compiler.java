package malote.internal.saga;

import static malote.internal.Failure.require;
import static malote.internal.saga.Step.duration;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import malote.Message;
import malote.Pending;
import malote.internal.Members;
import malote.internal.payload.Json;
import malote.internal.payload.MessageType;
import malote.internal.payload.Shape;
import malote.internal.saga.Mappings.ByName;
import malote.internal.saga.SagaFunction.Role;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;

/** Writes a saga's document, exactly as the other libraries do. */
final class Compiler {
  static final String CONDITION = ".when";
  private static final String END = "on-end";

  private final Definition saga;
  private final Draft draft;
  private final Mappings mappings;
  private final Json json;
  private final Map<String, Object> state = new TreeMap<>();
  private final Map<String, Map<String, Object>> messages = new TreeMap<>();
  private boolean isPastPivot;

  Compiler(Definition saga, Json json) {
    this.saga = saga;
    this.json = json;
    draft = saga.draft;
    mappings = saga.mappings;
  }

  Map<String, Object> document() {
    mappings.state
        .forEach((name, field) -> state.put(name, field.shape().kind() + (mappings.mayBeUnset(name) ? "?" : "")));
    var steps = new ArrayList<Object>();
    for (var stage : draft.stages) {
      stage.steps().stream().filter(step -> step.condition != null).forEach(step -> steps.add(conditionOf(step)));
      var group = stage.steps().stream().map(step -> step(step, stage.isParallel())).toList();
      steps.add(stage.isParallel() ? Map.of("parallel", group) : group.get(0));
    }
    var ends = new TreeMap<String, Object>();
    draft.endEvents.forEach((status, end) -> ends.put(status.name().toLowerCase(Locale.ROOT),
        Members.of("publish", end.message.type(), "fields", outgoing(end.message, end))));
    if (draft.endFunction != null) {
      require(!draft.hasStep(END), "a saga with an end function cannot have a step %s", END);
      var end = Step.of(END, draft.endFunction);
      var message = bind(end, "");
      ends.put("function", Members.of("publish", message.type(), "fields", outgoing(message, end)));
    }
    draft.steps().stream().filter(step -> step.renamedFrom != null).forEach(this::addFormerName);
    messages.values().removeIf(Map::isEmpty);
    return Members.of("saga", draft.name, "version", draft.version, "key", draft.key, "state", state, "defaults",
        draft.defaults,
        "messages", messages, "steps", steps, "on_end", ends, "unique_keys", draft.hasUniqueKeys);
  }

  /** A function as a condition is a step before its own, and stores its result in a further field. */
  private Object conditionOf(Step step) {
    var condition = Step.of(step.name() + CONDITION, step.condition);
    var field = "when:" + step.name().replace('.', ':');
    require(!draft.hasStep(condition.name), "the condition of %s is the step %s; rename the other one", step,
        condition.name);
    require(state.put(field, "boolean?") == null, "the condition of %s needs the state's field %s; rename that field",
        step, field);
    condition.hasNothingToUndo = true;
    condition.done.put(field, "reply.holds");
    // the limits of a command or a wait concern another party
    condition.within = step.function == null ? null : step.within;
    condition.retry = step.function == null ? null : step.retry;
    step.when = Map.of("path", "state." + field, "eq", true);
    return step(condition, false);
  }

  private Object step(Step step, boolean isParallel) {
    var document = Members.of("name", step.name, "when", step.when, "optional", step.isOptional);
    document.putAll(switch (step.kind) {
      case SLEEP -> Members.of("sleep", duration(step.within));
      case WAIT -> Members.of("wait", step.message.type(), "within", duration(step.within),
          "refused_by", step.refusedBy == null ? null : step.refusedBy.type(),
          "done", mappings.incoming(step.message, step.done, ByName.MESSAGE, "whenDone"), "refused",
          mappings.incoming(step.refusedBy, step.refused, ByName.MESSAGE, "whenRefused"));
      default -> send(step, isParallel);
    });
    return document;
  }

  private Map<String, Object> send(Step step, boolean isParallel) {
    var function = step.function;
    require(step.by == null || step.each != null, "%s has by, which needs forEach", step);
    isPastPivot |= step.isPivot;
    if (function != null) {
      require(!isParallel || function.result() != draft.state,
          "%s would overwrite what parallel steps change; return only its changes", step);
      // It keeps a function that is fixed later from running for a cancelled saga.
      if (!function.isEffect() && step.undos.isEmpty() && !step.hasNothingToUndo && !isPastPivot) {
        step.undos.add(Step.of(step.name, function.emptyUndo()));
        step.undos.get(0).fields.putAll(mappings.ofEmptyUndo(step));
      }
    }
    var document = command(step, "", step.each != null);
    var undos = step.undos.stream().map(undo -> command(undo, ".undo", step.each != null)).toList();
    document.putAll(Members.of("each", each(step), "stuck_on_failure", function != null, "undo", undos,
        "nothing_to_undo", step.hasNothingToUndo, "pivot", step.isPivot));
    return document;
  }

  private Map<String, Object> command(Step step, String suffix, boolean hasParts) {
    var function = step.function;
    var message = function == null ? step.message : bind(step, suffix);
    var replies = message.replies();
    var done = function == null ? step.done : mappings.ofResult(message.type(), function, step.done, hasParts);
    var fields = outgoing(message, step);
    if (function != null && function.element() != null) fields.put(BoundFunction.ELEMENT, "part");
    require(function == null || !hasParts || function.element() != null || !step.fields.isEmpty(),
        "%s runs for each element, but does not read it; use stepForEach or effectForEach, or field(…, part())",
        message.type());
    entry(message).putAll(Members.of("done", replies.done().type(), "refused",
        replies.refused() == null ? null : replies.refused().type()));
    entry(replies.done());
    if (replies.refused() != null) entry(replies.refused());
    var copying = hasParts || function != null && function.role() == Role.CONDITION ? ByName.NONE
        : function != null ? ByName.RESULT : ByName.MESSAGE;
    var document =
        Members.of("send", message.type(), "when", step.when, "fields", fields, "within", duration(step.within),
            "on_request", step.isOnRequest, "done", mappings.incoming(replies.done(), done, copying, "whenDone"),
            "refused", mappings.incoming(replies.refused(), step.refused, replies.areDerived() ? ByName.NONE : copying,
                "whenRefused"));
    if (step.retry != null) document.put("retry", step.retry);
    return document;
  }

  private Map<String, Object> outgoing(MessageType message, Step step) {
    var known = saga.sent.putIfAbsent(message.type(), message);
    require(known == null || known.body() == message.body(), "two classes have the type %s", message.type());
    var fields =
        mappings.outgoing(message, step.fields, saga.omitted.computeIfAbsent(message.type(), type -> new HashSet<>()));
    var isSagasKey = message.key().isEmpty() || ("state." + draft.key).equals(fields.get(message.key()));
    var key = step.key != null || isSagasKey ? step.key : message.key();
    var entry = entry(message);
    require(key == null || key.equals(entry.getOrDefault("key", key)), "%s has two keys", message.type());
    entry.putAll(Members.of("key", key));
    return fields;
  }

  /** Gives a function its message types. */
  private MessageType bind(Step step, String suffix) {
    var function = step.function;
    var bound = add(new BoundFunction(saga, function, step.name, suffix, null, json));
    for (var type : function.code() == null ? List.<Class<?>>of() : DiscardedValues.of(function.code())) {
      require(!DiscardedValues.isAsynchronous(type),
          "%s does not wait for its %s, so it would succeed even if that fails; wait for it, as with join()",
          bound.message().type(), type.getSimpleName());
      require(!type.isAnnotationPresent(Message.class), "%s discards its %s; publish it", bound.message().type(),
          type.getSimpleName());
      require(type != Pending.class, "%s discards its Pending, so it would succeed at once; %s", bound.message().type(),
          function.role() == Role.END ? "an end function has no reply to defer"
              : "pass Pending.class before the function, as its result class");
      require(!isResult(type),
          "%s discards its %s. To store it in the state, pass %2$s.class before the function; to drop it, assign it to a variable",
          bound.message().type(), type.getSimpleName());
    }
    require(function.result() != draft.state || function.input() == draft.state,
        "%s returns the whole state, so it must take it too", step);
    for (var name : json.fields(function.input()).keySet()) {
      require(!name.startsWith("malote_"), "%s reads %s, which is reserved; rename that field", step, name);
      require(step.fields.containsKey(name) || mappings.state.containsKey(name),
          "%s reads %s; add it to the state, or fill it with field(…)", step, name);
      if (!step.fields.containsKey(name) && draft.defaults.containsKey(name))
        bound.defaults.put(name, json.tree(draft.defaults.get(name)));
    }
    return bound.message();
  }

  private boolean isResult(Class<?> type) {
    if (!type.isRecord() && !KotlinDetector.isKotlinType(type)) return type == draft.state;
    var fields = Stream.of(type.getDeclaredFields()).filter(field -> !Modifier.isStatic(field.getModifiers()))
        .map(Field::getName).toList();
    return type == draft.state || !fields.isEmpty() && mappings.state.keySet().containsAll(fields);
  }

  private BoundFunction add(BoundFunction function) {
    var type = function.message().type();
    for (var taken : List.of(type, type + ".done", type + ".refused")) {
      require(!messages.containsKey(taken) && !saga.sent.containsKey(taken), "two steps use the type %s; rename one",
          taken);
    }
    saga.functions.put(type, function);
    return function;
  }

  /** Repeats a renamed step's functions under the types that earlier versions send. */
  private void addFormerName(Step step) {
    require(!draft.hasStep(step.renamedFrom) && !step.renamedFrom.equals("replies"),
        "%s cannot be renamed from %s, which is still in use", step, step.renamedFrom);
    for (var suffixes : List.of(List.of("", ""), List.of("", ".undo"), List.of(CONDITION, ""))) {
      var current = saga.function(step.name + suffixes.get(0) + suffixes.get(1));
      if (current == null) continue;
      var alias = add(current.under(step.renamedFrom + suffixes.get(0)));
      saga.sent.put(alias.message().type(), alias.message());
    }
  }

  private Map<String, Object> each(Step step) {
    var each = Members.of("in", step.each, "by", step.by);
    if (step.function == null || step.function.element() == null) return each;
    var path = Mappings.segments(step.each);
    Shape list = path.get(0).equals("state") ? json.shape(draft.state) : null;
    for (var name : path.subList(1, path.size())) {
      var field = list == null ? null : list.fields().getOrDefault(name, list.element());
      list = field == null ? null : field.shape();
    }
    require(list != null && list.element() != null, "%s needs a list or a map of the state, not %s", step, step.each);
    var isList = list.kind().equals("array");
    var element = ClassUtils.resolvePrimitiveIfNecessary(step.function.element());
    require(!isList || element == list.element().shape().type(), "%s takes %s, but %s has %s", step, element, step.each,
        list.element().shape().type());
    require(isList || json.shape(element).kind().equals("string"), "%s gets the keys of %s, which are text", step,
        step.each);
    each.putAll(Members.of("by_position", isList && step.by == null));
    return each;
  }

  private Map<String, Object> entry(MessageType message) {
    return messages.computeIfAbsent(message.type(), type -> Members.of("topic", message.topic()));
  }
}
