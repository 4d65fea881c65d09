package malote.internal.service;

import static malote.internal.Failure.require;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import malote.Metadata;
import malote.internal.Members;
import malote.internal.payload.Json;
import malote.internal.payload.MessageType;

/** A service's handlers and published types. It is filled during the start, and only read afterwards. */
public final class Declaration {
  private record Emitted(MessageType type, Map<String, Object> entry) {}

  private final String service;
  private final Json json;
  private final Map<String, Emitted> emitted = new TreeMap<>();
  private final Map<String, Handler> handlers = new HashMap<>();
  private final Map<List<String>, Handler> ofVersions = new HashMap<>();
  private final Map<String, Map<String, Object>> consumes = new TreeMap<>();
  private final Map<String, Map<String, Object>> answers = new TreeMap<>();

  Declaration(String service, Json json) {
    this.service = service;
    this.json = json;
  }

  /** Declares an event that the application publishes, and returns its entry for further options. */
  public Map<String, Object> emitEvent(Class<?> body) {
    var type = MessageType.of(body);
    require(!type.key().isEmpty() || type.bytes() != null, "%s is published, so its @Message needs a key",
        body.getName());
    return emit(type);
  }

  /** Returns the type's entry. */
  public Map<String, Object> emit(MessageType type) {
    var known = emitted.computeIfAbsent(type.type(), name -> new Emitted(type, type.entry(schema(type, false))));
    require(known.type.body() == type.body(), "both %s and %s have the type %s", known.type.body().getName(),
        type.body().getName(), type.type());
    return known.entry;
  }

  /** Returns the handler's entry, which has these options. */
  public Map<String, Object> subscribe(Handler handler, Map<String, Object> options) {
    var type = handler.message();
    require(handlers.putIfAbsent(type.type(), handler) == null,
        "%s has two handlers; a service has one for each type, which can call several beans", type.type());
    var entry = type.entry(schema(type, true));
    entry.putAll(options);
    if (type.bytes() != null) entry.put("bytes", true);
    (type.replies() == null ? consumes : answers).put(type.type(), entry);
    if (type.replies() == null) return entry;
    var done = type.replies().done();
    var refused = type.replies().refused();
    for (var reply : new MessageType[]{done, refused}) {
      require(reply == null || reply.bytes() == null, "the replies to %s must be JSON, not Bytes", type.type());
    }
    emit(done);
    if (refused != null) emit(refused);
    // with two topics, each reply has its own under "emits"
    var topic = refused == null || refused.topic().equals(done.topic()) ? done.topic() : null;
    entry.putAll(
        Members.of("done", done.type(), "refused", refused == null ? null : refused.type(), "reply_topic", topic));
    return entry;
  }

  /** Adds a function that only one version of its saga runs. */
  public void addForVersion(int version, Handler handler) {
    ofVersions.put(List.of(handler.message().type(), "" + version), handler);
  }

  public boolean hasHandlers() { return !handlers.isEmpty(); }

  /** Null for a type without a handler. */
  public Handler handler(Metadata message) {
    var version = message.attributes().getOrDefault("malotesagaversion", "");
    return ofVersions.getOrDefault(List.of(message.type(), version), handlers.get(message.type()));
  }

  /** Null for a type that is not declared. */
  public MessageType emitted(String type) {
    return emitted.containsKey(type) ? emitted.get(type).type : null;
  }

  /** The published types whose payload is not JSON. */
  public List<String> emittedBytes() {
    return emitted.keySet().stream().filter(type -> emitted(type).bytes() != null).toList();
  }

  /** Makes fields optional in an entry's schema. */
  public static void allowOmitted(Map<String, Object> entry, Collection<String> fields) {
    schemaOf(entry).compute("required",
        (name, required) -> ((List<?>) required).stream().filter(it -> !fields.contains(it)).toList());
  }

  /** Adds the fields of another object's schema to an entry's. */
  public static void extend(Map<String, Object> entry, Map<String, Object> properties, Collection<String> required) {
    var all = new ArrayList<Object>((List<?>) schemaOf(entry).get("required"));
    all.addAll(required);
    schemaOf(entry).put("required", all);
    member(schemaOf(entry), "properties").putAll(properties);
  }

  Map<String, Object> members() {
    return Members.of("service", service, "consumes", consumes.values(), "answers", answers.values(),
        "emits", emitted.values().stream().map(Emitted::entry).toList());
  }

  private Map<String, Object> schema(MessageType type, boolean isRead) {
    if (type.bytes() != null && type.replies() == null) {
      require(type.key().isEmpty(), "%s has its key in its Bytes; remove the key of @Message", type.body().getName());
      // `malote check` refuses a missing schema, but not an empty one
      return Map.of();
    }
    var fields = json.fields(type.body());
    require(type.key().isEmpty() || fields.containsKey(type.key()), "the key of %s must be one of its fields: %s",
        type.body().getName(), fields.keySet());
    return json.shape(type.body()).schema(isRead);
  }

  private static Map<String, Object> schemaOf(Map<String, Object> entry) { return member(entry, "schema"); }

  @SuppressWarnings("unchecked")
  private static Map<String, Object> member(Map<String, Object> object, String name) {
    return (Map<String, Object>) object.get(name);
  }
}
