package malote.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static malote.internal.Failure.require;

import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import malote.Bytes;
import malote.Malote;
import malote.Metadata;
import malote.Reply;
import malote.Saga;
import malote.internal.Attributes;
import malote.internal.payload.Json;
import malote.internal.payload.MessageType;
import malote.internal.saga.Instances;
import malote.internal.service.Capacity;
import malote.internal.service.Delivery;
import malote.internal.service.Dispatcher;
import malote.internal.service.Service;
import malote.internal.service.Traces;
import malote.internal.service.Transactions.Call;
import org.springframework.test.util.AopTestUtils;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JsonNode;

/** Delivers messages in tests, without a sidecar. */
public final class MaloteTest {
  /** malote.test_published, with the payloads of the listed types in Base64. */
  private static final String PUBLISHED_WITH_BYTES = """
      (SELECT coalesce(json_agg(json_build_object(
          'id', id, 'type', type, 'key', key, 'content_type', headers ->> 'datacontenttype',
          'is_reply', headers ->> 'malotesagaoperation' IS NOT NULL,
          'payload', CASE WHEN to_jsonb(type) <@ ?::jsonb THEN encode(payload, 'base64')
                          ELSE convert_from(payload, 'UTF8') END) ORDER BY created_at, seq), '[]')
        FROM (SELECT id, type, key, headers, payload, created_at, seq FROM malote.outbox UNION ALL
              SELECT id, type, key, headers, payload, created_at, NULL FROM malote.scheduled) AS e
        WHERE headers ->> 'causationid' = ?::text)""";

  /** By event ID. strpos spares parsing the headers of other tests' events. */
  private static final String RECORD_HEADERS = """
      (SELECT coalesce(json_object_agg(id, headers ->> 'maloterecordheaders'), '{}')
        FROM (SELECT id, headers FROM malote.outbox UNION ALL SELECT id, headers FROM malote.scheduled) AS e,
             CAST(? AS text) AS cause
        WHERE CASE WHEN strpos(headers::text, cause) > 0 THEN headers ->> 'causationid' = cause END)""";

  /** A message that a handler has published, scheduled or replied. */
  public record Published(Object message, Map<String, String> recordHeaders) {}

  private MaloteTest() {}

  /** Returns a {@link Malote} that only builds sagas, for a {@link Scenario} without an application context. */
  public static Malote withoutDatabase(JacksonModule... modules) {
    return new Service("test", new Json(List.of(modules)), Traces.NONE);
  }

  /**
   * Runs the handler of an event or a command, and returns what it has published, scheduled and replied, or throws its
   * exception. In a {@code @Transactional} test, it uses a savepoint, and listeners of the commit do not run. Otherwise it
   * commits. A derived reply is returned as a {@link Reply}.
   */
  public static List<Object> deliver(Malote malote, Object message) throws Exception {
    return deliver(malote, message, Map.of());
  }

  /** The same with further attributes. A repeated {@code id} makes a duplicate, which publishes nothing. */
  public static List<Object> deliver(Malote malote, Object message, Map<String, String> attributes) throws Exception {
    return messages(deliverRecord(malote, message, attributes, Map.of()));
  }

  /** The same with the Kafka record's own headers. It returns each message together with its record headers. */
  public static List<Published> deliverRecord(Malote malote, Object message, Map<String, String> attributes,
      Map<String, String> recordHeaders) throws Exception {
    var service = AopTestUtils.<Service>getUltimateTargetObject(malote);
    var all = new HashMap<>(attributes);
    if (!recordHeaders.isEmpty()) all.put(Attributes.RECORD_HEADERS, service.json().text(recordHeaders));
    return deliver(service, MessageType.ofEither(message.getClass()), message, all);
  }

  /**
   * Runs a saga's function, "STEP" or "STEP.undo", with its input. A map can add {@code malote_element} to the state's
   * fields. The undo of an effect gets that effect's key from the attribute {@code maloteeffectkey}.
   */
  public static List<Object> deliver(Malote malote, Saga<?> saga, String step, Object input,
      Map<String, String> attributes) throws Exception {
    var definition = AopTestUtils.<Instances<?>>getUltimateTargetObject(saga).definition();
    require(definition.function(step) != null, "the saga has no function %s", step);
    var all = new HashMap<>(attributes);
    all.putIfAbsent("malotesagaversion", "" + definition.version());
    var service = AopTestUtils.<Service>getUltimateTargetObject(malote);
    return messages(deliver(service, definition.function(step).message(), input, all));
  }

  private static List<Object> messages(List<Published> published) {
    return published.stream().map(Published::message).toList();
  }

  private static List<Published> deliver(Service service, MessageType type, Object payload, Map<String, String> given)
      throws Exception {
    var json = service.json();
    var bytes = type.bytes() == null ? null : type.bytes().unwrap(payload);
    var data = json.tree(bytes == null ? payload : Map.of());
    var id = (given.containsKey("id") ? UUID.nameUUIDFromBytes(given.get("id").getBytes(UTF_8)) : UUID.randomUUID())
        .toString();
    var ownKey = bytes == null ? data.path(type.key()).asString("") : bytes.key();
    var key = ownKey.isEmpty() ? id : ownKey;
    var attributes = new HashMap<>(Map.of("source", "test", "partitionkey", key, "time", Instant.now().toString()));
    attributes.putAll(given);
    attributes.putAll(Map.of("id", id, "type", type.type()));
    if (bytes != null) attributes.put("datacontenttype", bytes.contentType());
    var token =
        service.transactions().commit(new Call("malote.test_token(?::text, ?::uuid, ?::text, ?::text, ?::boolean)",
            service.name(), id, type.type(), key, "" + (type.replies() != null)));
    var delivery = new Delivery(new Metadata(Map.copyOf(attributes)), data,
        bytes == null ? null : bytes.data().clone(), token, id, Map.of(), Delivery.never());
    if (!new Dispatcher(service, new Capacity(1)).deliver(delivery)) return List.of();
    var ofBytes = service.types().emittedBytes();
    var published = ofBytes.isEmpty() ? new Call("malote.test_published(?::uuid)", id)
        : new Call(PUBLISHED_WITH_BYTES, json.text(ofBytes), id);
    var rows = json.parse(service.transactions().query(published));
    var replies = service.types().handler(delivery.metadata()).message().replies();
    var headersById = json.parse(service.transactions().query(new Call(RECORD_HEADERS, id)));
    // the others carry a saga's start, signals and cancellation
    return rows.valueStream().filter(row -> service.types().emitted(row.get("type").stringValue()) != null).map(row -> {
      var headers = headersById.path(row.get("id").stringValue()).stringValue(null);
      return new Published(message(service, replies, row), Attributes.readRecordHeaders(headers));
    }).toList();
  }

  private static Object message(Service service, MessageType.Replies replies, JsonNode row) {
    var emitted = service.types().emitted(row.get("type").stringValue());
    if (emitted.bytes() != null) {
      return emitted.bytes().wrap(new Bytes(row.get("key").stringValue(),
          Base64.getMimeDecoder().decode(row.get("payload").stringValue()), row.get("content_type").stringValue()));
    }
    var isDerived = replies != null && replies.areDerived() && row.get("is_reply").booleanValue();
    var body = isDerived && emitted.type().equals(replies.done().type()) ? replies.done().body() : emitted.body();
    Object value = service.json().read(service.json().parse(row.get("payload").stringValue()), body);
    return isDerived ? new Reply(emitted.type(), emitted.topic(), value) : value;
  }
}
