package malote.internal.saga;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import malote.Ending;
import malote.Pending;
import malote.Reject;
import malote.SagaStatus;
import malote.internal.Failure;
import malote.internal.Members;
import malote.internal.payload.Json;
import malote.internal.payload.MessageType;
import malote.internal.payload.MessageType.None;
import malote.internal.payload.MessageType.Replies;
import malote.internal.payload.Shape.Mismatch;
import malote.internal.saga.SagaFunction.Role;
import malote.internal.service.Declaration;
import malote.internal.service.Delivery;
import malote.internal.service.Handler;
import org.apache.commons.logging.LogFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A function as the handler of the type SAGA.STEP or SAGA.STEP.undo. */
public final class BoundFunction {
  static final String ELEMENT = "malote_element";

  final Definition saga;
  final SagaFunction function;
  final String step;
  /** ".undo", or empty. */
  private final String suffix;
  /** The step's current name if this is a former one, or null. */
  final String renamedTo;
  /** For the fields that an earlier version does not send. */
  final Map<String, JsonNode> defaults = new HashMap<>();
  private final MessageType message;
  private final Json json;
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  BoundFunction(Definition saga, SagaFunction function, String step, String suffix, String renamedTo, Json json) {
    this.saga = saga;
    this.function = function;
    this.step = step + suffix;
    this.suffix = suffix;
    this.renamedTo = renamedTo;
    this.json = json;
    var type = saga.draft.typeOf(this.step);
    var replies = function.role() == Role.END ? null
        : Replies.derived(type + ".done", type + ".refused", saga.draft.typeOf("replies"), function.result());
    message = new MessageType(type, saga.draft.typeOf(step), "", "", function.input(), replies);
  }

  public MessageType message() { return message; }

  public boolean isEmpty() { return function.role() == Role.EMPTY; }

  boolean isUndo() { return !suffix.isEmpty(); }

  public boolean isCondition() { return function.role() == Role.CONDITION; }

  /** The result of a condition. */
  public static Object verdict(boolean holds) {
    return new SagaFunction.Verdict(holds);
  }

  /** Its type under its step's current name. */
  String ownType() {
    return renamedTo == null ? message.type() : saga.draft.typeOf(renamedTo + suffix);
  }

  /** The name in its types, without ".undo". */
  String name() {
    return step.substring(0, step.length() - suffix.length());
  }

  /** The same function with the types of a former name of its step. */
  BoundFunction under(String former) {
    var alias = new BoundFunction(saga, function, former, suffix, renamedTo == null ? name() : renamedTo, json);
    alias.defaults.putAll(defaults);
    return alias;
  }

  Handler handler() {
    return new Handler(message, function.isEffect() ? Handler.Kind.SAGA_EFFECT : Handler.Kind.TRANSACTIONAL, null,
        isEmpty() ? null : this::input, this::prepare);
  }

  void declare(Declaration types) {
    var isStep = !function.isEffect() && function.role() != Role.END;
    var subscription = types.subscribe(handler(), Members.of("transactional", isStep));
    var emitted = types.emit(message);
    for (var isRead : List.of(true, false)) {
      var entry = isRead ? subscription : emitted;
      if (function.element() != null)
        Declaration.extend(entry, Map.of(ELEMENT, withoutReferences(isRead)), List.of(ELEMENT));
      if (function.role() == Role.END) {
        var reason = Map.of("type", List.of("string", "null"));
        Declaration.extend(entry, Map.of("malote_status", Map.of("type", "string"), "malote_reason", reason),
            List.of("malote_status"));
      }
      if (!isRead || isEmpty()) Declaration.allowOmitted(entry, saga.omitted.get(ownType()));
    }
    // the versions that await these replies need not be registered
    if (renamedTo != null) List.of(message.replies().done(), message.replies().refused())
        .forEach(it -> types.emit(it).put("terminal", true));
  }

  /** Its references would point into the input's schema. */
  private Object withoutReferences(boolean isRead) {
    var schema = json.shape(function.element()).schema(isRead);
    return schema.containsKey("$defs") ? Map.of() : schema;
  }

  private Object input(Delivery delivery) {
    var data = delivery.data().deepCopy();
    if (data instanceof ObjectNode members) {
      defaults.forEach((name, value) -> members.set(name, members.hasNonNull(name) ? members.get(name) : value));
    }
    return read(data, function.input());
  }

  /** The function's second argument, or null. */
  private Object extra(JsonNode data) {
    if (function.role() != Role.END)
      return function.element() == null ? null : read(data.path(ELEMENT), function.element());
    var status = SagaStatus.valueOf(data.path("malote_status").asString().toUpperCase(Locale.ROOT));
    return new Ending(status, data.path("malote_reason").stringValue(null));
  }

  private Object read(JsonNode data, Class<?> type) {
    try {
      return json.read(data, type);
    } catch (Mismatch mismatch) {
      throw new Reject("invalid payload: " + mismatch.getMessage());
    }
  }

  private Callable<?> prepare(Delivery delivery) {
    if (isEmpty()) return None::new;
    var input = input(delivery);
    var argument = extra(delivery.data());
    // nothing reads the state after the end, so no change can be lost
    if (function.role() == Role.END) return () -> function.body().run(input, argument, null);
    return () -> call(input, argument, delivery.key());
  }

  /** Fails if one of the function's changes would not reach the state. */
  private Object call(Object input, Object extra, String key) throws Exception {
    var before = json.tree(input);
    var element = extra == null ? null : json.tree(extra);
    var output = function.body().run(input, extra, key);
    // no failure, because the function may have needed the change only for itself
    if (element != null && !element.equals(json.tree(extra)) && warned.add("malote_element")) {
      LogFactory.getLog("malote")
          .warn("the function of " + message.type() + " changed its element, which is only a copy, "
              + "so the state's list stays as it was; change a copy, and store a result with whenDone");
    }
    var result = resultOf(output);
    var isDeferred = result instanceof Pending;
    var after = json.tree(input);
    var returned = json.tree(isDeferred ? new None() : result);
    var isState = !isDeferred && function.result() == saga.draft.state;
    for (var name : json.fields(function.input()).keySet()) {
      if (isState && name.equals(saga.draft.key) && !before.path(name).equals(returned.path(name))) {
        throw new Failure("KeyChanged", "the function of %s changed the saga's key; return %s as it is", message.type(),
            name);
      }
      if (!returned.has(name) && !before.path(name).equals(after.path(name))) {
        throw new Failure("LostChange",
            "the function of %s changed %s in its input; return that field, or change a copy", message.type(), name);
      }
    }
    if (isDeferred) return result;
    for (var name : json.fields(function.result()).keySet()) {
      var clears = saga.mappings.mayBeUnset(name) && returned.has(name);
      if (returned.hasNonNull(name) || clears || !saga.mappings.state.containsKey(name)) continue;
      if (isState && before.hasNonNull(name)) {
        throw new Failure("LostChange",
            "the function of %s cleared %s, which keeps its value; remove its default or @JsonInclude", message.type(),
            name);
      }
      if (!isState && warned.add(name)) {
        LogFactory.getLog("malote")
            .warn("the function of " + message.type() + " returned null, which does not clear the state's " + name);
      }
    }
    return result;
  }

  /** A {@link Pending}, or the payload of the success. */
  private Object resultOf(Object output) {
    if (output instanceof Pending) return output;
    if (function.alwaysDefers()) {
      throw new Failure("InvalidReply",
          "the function of %s must return a Pending; to succeed at once with null, pass Pending.or(Void.class)",
          message.type());
    }
    return message.replies().success(output == null || SagaFunction.isVoid(output.getClass()) ? null : output)
        .payload();
  }
}
