package malote.internal.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static malote.internal.Failure.require;

import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import malote.Malote;
import malote.MessageInterceptor;
import malote.Metadata;
import malote.Reply;
import malote.SagaBuilder;
import malote.internal.Attributes;
import malote.internal.Failure;
import malote.internal.Members;
import malote.internal.payload.Json;
import malote.internal.payload.MessageType;
import malote.internal.saga.Definition;
import malote.internal.saga.Draft;
import malote.internal.saga.Instances;
import malote.internal.saga.Versions;
import malote.internal.service.Transactions.Call;

/** The implementation of {@link Malote}. */
public final class Service implements Malote {
  private final String name;
  private final Json json;
  private final Traces traces;
  private final Declaration declaration;
  private final Versions sagas = new Versions();
  private final Startup startup = new Startup();
  private volatile String text;
  private volatile Transactions transactions;
  private volatile List<MessageInterceptor> interceptors = List.of();
  private volatile boolean hasStarted;

  public Service(String name, Json json, Traces traces) {
    this.name = name;
    this.json = json;
    this.traces = traces;
    declaration = new Declaration(name, json);
  }

  public String name() { return name; }

  public Json json() { return json; }

  public Declaration types() { return declaration; }

  public Versions sagas() { return sagas; }

  public Startup startup() { return startup; }

  /** A job that has neither handlers nor sagas may exit once its work is done. */
  public boolean onlyPublishes() {
    return !declaration.hasHandlers() && sagas.documents().isEmpty();
  }

  Traces traces() { return traces; }

  List<MessageInterceptor> interceptors() { return interceptors; }

  public void intercept(List<MessageInterceptor> all) { interceptors = all; }

  /** Ends the registration. The transactions come last, so that the beans behind their manager can depend on this one. */
  public void declare(Transactions database) {
    transactions = database;
    sagas.declare(declaration);
    var members = declaration.members();
    members.putAll(Members.of("sagas", sagas.documents(), "saga_options", sagas.options()));
    text = json.indented(members);
  }

  /** Call it once the tables exist. */
  public void start() {
    hasStarted = true;
    startup.begin();
  }

  public void discardChanges() { transactions.discardChanges(); }

  public Transactions transactions() {
    if (!hasStarted && Delivery.current() == null) {
      throw new Failure("NotStarted",
          "it needs an application that has started; at the start, use an ApplicationRunner");
    }
    return transactions;
  }

  @Override
  public String declaration() {
    if (text == null) throw new Failure("NotStarted", "the declaration exists once the application has started");
    return text;
  }

  /** Sidecars of release 0.5.0 refuse the further member. */
  public String declarationWithStates() {
    var states = sagas.states();
    if (states.isEmpty()) return declaration();
    return declaration().replaceFirst("\n}\n$", ",") + json.indented(Map.of("saga_states", states)).substring(1);
  }

  @Override
  public <S> SagaBuilder<S> saga(String saga, int version, Class<S> state, String key) {
    return new SagaBuilder<>(state, new Draft(saga, version, state, key), draft -> {
      require(text == null, "the saga %s is built after the start; build it in a @Bean method", saga);
      var definition = Definition.compile(draft, json);
      sagas.add(definition);
      return new Instances<>(this, definition, state);
    });
  }

  @Override
  public void publish(Object event, String id, Map<String, String> headers) { publish(event, id, headers, Map.of()); }

  @Override
  public void publish(Object event, String id, Map<String, String> headers, Map<String, String> recordHeaders) {
    send(event, null, id, headers, recordHeaders);
  }

  @Override
  public UUID schedule(Object event, Instant dueAt, String id, Map<String, String> headers) {
    return schedule(event, dueAt, id, headers, Map.of());
  }

  @Override
  public UUID schedule(Object event, Instant dueAt, String id, Map<String, String> headers,
      Map<String, String> recordHeaders) {
    var scheduled = send(event, Objects.requireNonNull(dueAt, "dueAt").toString(), id, headers, recordHeaders);
    return scheduled == null ? UUID.randomUUID() : UUID.fromString(scheduled);
  }

  @Override
  public boolean cancel(UUID id) {
    return !"false".equals(transactions().write(new Call("malote.cancel(?::uuid)::text", id.toString())));
  }

  @Override
  public Reply.Outcome sendReply(String reference, Object message) {
    var reply = MessageType.asReply(message);
    var outcome = transactions().write(new Call("malote.send_reply(?::text, ?::text, ?::text, ?::text, ?::text)",
        name, reference, reply.type(), json.writeStable(reply.payload()).text(), orNull(reply.topic())));
    return outcome == null ? Reply.Outcome.SENT : Reply.Outcome.valueOf(outcome.toUpperCase(Locale.ROOT));
  }

  @Override
  public Metadata received() {
    if (Delivery.current() == null) throw new Failure("NoDelivery", "this thread is not handling a message");
    return Delivery.current().metadata();
  }

  private String send(Object event, String dueAt, String id, Map<String, String> given,
      Map<String, String> recordHeaders) {
    var database = transactions();
    var type = declaration.emitted(MessageType.of(event.getClass()).type());
    if (type == null || type.body() != event.getClass()) {
      throw new Failure("UndeclaredType", "%s is not declared; add @Emits(%s.class) to a bean's class",
          event.getClass().getName(), event.getClass().getSimpleName());
    }
    var bytes = type.bytes() == null ? null : type.bytes().unwrap(event);
    var payload = bytes == null ? json.write(event) : null;
    var key = bytes == null ? keyOf(type, payload) : bytes.key();
    if (key == null || key.isBlank())
      throw new Failure("MissingKey", "the key of %s must be a number, or text that is not blank", type.type());
    var headers = new TreeMap<String, Object>(traces.current());
    if (!database.isInHandler()) headers.put("source", name);
    headers.putAll(given);
    if (bytes != null) headers.put("datacontenttype", bytes.contentType());
    if (!recordHeaders.isEmpty()) headers.put(Attributes.RECORD_HEADERS, recordHeaders);
    var attributes = headers.isEmpty() ? null : json.text(headers);
    if (attributes != null && !UTF_8.newEncoder().canEncode(attributes))
      throw new Failure("InvalidHeader", "a header has a lone surrogate");
    var sql = "malote.publish(?::text, " + (bytes == null ? "?::text" : "decode(?::text, 'base64')")
        + ", ?::text, topic => ?::text, headers => ?::json, due_at => ?::timestamptz, id => ?::text)";
    var data = bytes == null ? payload.text() : Base64.getEncoder().encodeToString(bytes.data());
    return database.write(new Call(sql, type.type(), data, key, orNull(type.topic()), attributes, dueAt, id));
  }

  /** Null if the type names no key, or its value is unusable. */
  public static String keyOf(MessageType type, Json.Written payload) {
    var key = payload.tree().path(type.key());
    return (key.isString() || key.isIntegralNumber()) && !key.asString().isBlank() ? key.asString() : null;
  }

  static String orNull(String text) { return text.isEmpty() ? null : text; }
}
