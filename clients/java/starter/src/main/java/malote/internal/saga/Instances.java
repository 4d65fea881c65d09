package malote.internal.saga;

import static malote.internal.Failure.require;

import java.math.BigInteger;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import malote.Reply;
import malote.Saga;
import malote.SagaInstance;
import malote.SagaStatus;
import malote.internal.Failure;
import malote.internal.payload.Json;
import malote.internal.payload.MessageType;
import malote.internal.payload.Shape.Mismatch;
import malote.internal.service.Service;
import malote.internal.service.Transactions.Call;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.JsonNode;

/** The implementation of {@link Saga}. */
public final class Instances<S> implements Saga<S> {
  private static final Log LOG = LogFactory.getLog("malote");
  private static final long FIRST_PAUSE_MILLIS = 10;
  private static final long LONGEST_PAUSE_MILLIS = 250;
  private static final Duration EXPLANATION_INTERVAL = Duration.ofMinutes(1);

  private final Service service;
  private final Definition definition;
  private final Draft draft;
  private final Class<S> stateType;
  private final Json json;
  private final Supplier<String> documentForStart = SingletonSupplier.of(this::commented);
  private volatile Long explainedAt;

  public Instances(Service service, Definition definition, Class<S> stateType) {
    this.service = service;
    this.definition = definition;
    this.stateType = stateType;
    draft = definition.draft;
    json = service.json();
  }

  public Definition definition() { return definition; }

  public Json json() { return json; }

  public Class<S> stateType() { return stateType; }

  @Override
  public String document() { return json.indented(definition.document); }

  @Override
  public boolean start(S state) {
    var text = json.writeStable(state).text();
    var call = service.transactions().hasFunction("start_checked_saga")
        ? new Call("malote.start_checked_saga(?::text, ?::text, ?::text)::text", service.name(), documentForStart.get(),
            text)
        : new Call("malote.start_saga(?::text, ?::text, ?::text, ?::int)::text", service.name(), draft.name, text,
            "" + draft.version);
    return !"false".equals(service.transactions().startSaga(call));
  }

  @Override
  public boolean signal(Object key, Object signal) {
    var payload = json.writeStable(signal);
    var own = payload.tree().path(draft.key);
    if ((own.isString() || own.isNumber()) && !identity(own.asString()).equals(identity(text(key)))) {
      throw new Failure("WrongKey", "%s of %s differs from the key of the saga that it is sent to; pass the same key, "
          + "or rename the field if it means something else", draft.key, signal.getClass().getName());
    }
    return write("malote.signal_saga(?::text, ?::text, ?::text, ?::text, ?::text)", service.name(), draft.name,
        text(key),
        MessageType.of(signal.getClass()).type(), payload.text());
  }

  @Override
  public boolean cancel(Object key, String reason) {
    return write("malote.cancel_saga(?::text, ?::text, ?::text, ?::text)", service.name(), draft.name, text(key),
        reason);
  }

  @Override
  public Reply doneReply(String step, Object result) { return replies(step).success(result); }

  @Override
  public Reply refusedReply(String step, String reason) { return replies(step).refusal(reason); }

  private MessageType.Replies replies(String step) {
    var function = definition.function(step);
    require(function != null && function.message().replies() != null,
        "the saga %s has no step or undo %s that is a function; for a command, use Reply.done or Reply.refused",
        draft.name, step);
    return function.message().replies();
  }

  @Override
  public Optional<SagaInstance<S>> read(Object key) { return readMany(List.of(key)).values().stream().findFirst(); }

  @Override
  public <K> Map<K, SagaInstance<S>> readMany(Collection<K> keys) {
    var found = new LinkedHashMap<K, SagaInstance<S>>();
    var given = List.copyOf(keys);
    if (given.isEmpty()) return found;
    var rows = json.parse(service.transactions()
        .query(new Call("json_agg(malote.read_saga(?::text, ?::text, k) ORDER BY n) "
            + "FROM json_array_elements_text(?::json) WITH ORDINALITY AS keys (k, n)", service.name(), draft.name,
            json.text(given.stream().map(this::text).toList()))));
    for (int i = 0; i < given.size(); i++) {
      if (!rows.get(i).isNull()) found.put(given.get(i), instance(rows.get(i)));
    }
    return found;
  }

  @Override
  public Optional<SagaInstance<S>> await(Object key, Duration limit, String step) throws InterruptedException {
    require(step == null || draft.hasStep(step), "the saga %s has no step %s", draft.name, step);
    if (TransactionSynchronizationManager.isActualTransactionActive()) {
      throw new Failure("WrongTransaction",
          "await cannot run in a transaction, whose start would not have committed; wait after it, or use read");
    }
    service.startup().end();
    var holdsConnection = !service.transactions().releaseIdleConnection();
    try {
      var instance = poll(key, limit, step);
      service.transactions().refreshEntities();
      return instance;
    } catch (CannotGetJdbcConnectionException | CannotCreateTransactionException error) {
      if (!holdsConnection) throw error;
      var failure = new Failure("PoolExhausted",
          "await found no free connection while open-in-view holds this request's; set spring.jpa.open-in-view=false");
      failure.initCause(error);
      throw failure;
    }
  }

  private Optional<SagaInstance<S>> poll(Object key, Duration limit, String step) throws InterruptedException {
    var began = System.nanoTime();
    for (var pause = FIRST_PAUSE_MILLIS;; pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)) {
      var left = limit.minusNanos(System.nanoTime() - began).toMillis();
      var instance = read(key);
      if (instance.filter(it -> it.status().hasEnded() || step != null && it.passed().contains(step)).isPresent())
        return instance;
      if (left <= 0) {
        instance.ifPresent(it -> explain(key, it.id()));
        return instance;
      }
      Thread.sleep(Math.min(pause, left));
    }
  }

  /** Logs why a saga has not advanced, at most once in each interval. */
  private void explain(Object key, UUID id) {
    var last = explainedAt;
    if (last != null && System.nanoTime() - last < EXPLANATION_INTERVAL.toNanos()) return;
    try {
      var why = service.transactions()
          .query(new Call("malote.explain_wait(?::text, ?::text, ?::text)", service.name(), draft.name, text(key)));
      if (why == null) return;
      explainedAt = System.nanoTime();
      LOG.warn("a wait for saga " + draft.name + " " + id + " has expired: " + why);
    } catch (RuntimeException error) {
      // the caller has its result, and an older schema lacks the function
      LOG.debug("could not explain an expired wait: " + error.getClass().getName());
    }
  }

  private SagaInstance<S> instance(JsonNode row) {
    var version = row.get("version").intValue();
    var text = row.path("state").stringValue(null);
    var waiting = row.path("waiting").valueStream()
        .map(it -> new SagaInstance.Waiting(it.get("step").stringValue(), time(it.path("since")),
            time(it.path("until"))));
    var passed =
        row.path("passed").valueStream().map(step -> service.sagas().renamed(step.stringValue(), version, draft))
            .filter(step -> !step.endsWith(Compiler.CONDITION) || draft.hasStep(step));
    return new SagaInstance<>(UUID.fromString(row.get("id").stringValue()), version,
        SagaStatus.valueOf(row.get("status").stringValue().toUpperCase(Locale.ROOT)),
        row.path("reason").stringValue(null),
        state(text), text, waiting.toList(), passed.toList());
  }

  private S state(String text) {
    try {
      return text == null ? null : json.read(json.parse(text), stateType);
    } catch (Mismatch ofAnotherVersion) {
      return null;
    }
  }

  /** The document with its state's type, so that the database compares the nested fields too. */
  private String commented() {
    var document = new TreeMap<>(definition.document);
    if (definition.nestedSchema != null)
      document.put("$comment", Map.of("state", definition.nestedSchema, "is_lower", service.sagas().hasHigher(draft)));
    return json.canonical(document);
  }

  /** As the state writes it, which a class such as {@code record OrderId(@JsonValue UUID value)} defines. */
  private String text(Object key) {
    var value = json.tree(key);
    require(value.isString() || value.isIntegralNumber(), "the key of %s is a string or an integer, not %s", draft.name,
        key == null ? null : key.getClass());
    return value.asString();
  }

  /** It is equal for the spellings that select the same instance. */
  private String identity(String key) {
    var bare = key.toLowerCase(Locale.ROOT).replaceAll("^urn:uuid:|[-{}]", "");
    if (bare.matches("[0-9a-f]{32}")) return bare;
    var isInteger = definition.mappings.state.get(draft.key).shape().kind().equals("integer");
    return isInteger && key.matches("[-+]?[0-9]{1,40}") ? new BigInteger(key).toString() : key;
  }

  private boolean write(String function, String... arguments) {
    return !"false".equals(service.transactions().write(new Call(function + "::text", arguments)));
  }

  private static OffsetDateTime time(JsonNode text) {
    return text.isString() ? OffsetDateTime.parse(text.stringValue()) : null;
  }
}
