package malote.internal.delivery;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import malote.Metadata;
import malote.internal.payload.Json;
import malote.internal.service.Delivery;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Reads the body of a request. */
final class CloudEvents {
  private CloudEvents() {}

  /** Returns its message, and the later steps of its run. Empty if it is no single CloudEvent with a token. */
  static List<Delivery> read(Json json, UnaryOperator<String> header, byte[] body) {
    var event = parse(json, body);
    var timeout = header.apply("Malote-Timeout");
    var due = timeout != null && timeout.matches("[0-9]{1,12}")
        ? System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Long.parseLong(timeout)) : Delivery.never();
    var run = new ArrayList<Delivery>();
    // unlike Idempotency-Key, Webhook-Id is signed
    run.add(delivery(json, event, header.apply("Malote-Attempt"), header.apply("Webhook-Id"), header, due));
    if (event.path("maloterun").isArray()) {
      for (var step : event.get("maloterun")) {
        UnaryOperator<String> member = name -> step.path(name).stringValue(null);
        run.add(delivery(json, step, member.apply("maloteattempt"), member.apply("maloteidempotencykey"), member, due));
      }
    }
    return run.contains(null) ? List.of() : run;
  }

  private static Delivery delivery(Json json, JsonNode event, String token, String key, UnaryOperator<String> traceOf,
      long due) {
    if (token == null || key == null || !event.path("type").isString()) return null;
    var attributes = new HashMap<String, String>();
    event.properties().stream().filter(member -> member.getValue().isValueNode() && !member.getValue().isNull())
        .forEach(member -> attributes.put(member.getKey(), member.getValue().asString()));
    var binary = attributes.get("data_base64");
    attributes.keySet().removeAll(List.of("data", "data_base64", "maloteattempt", "maloteidempotencykey"));
    var trace = new HashMap<String, String>();
    for (var name : List.of("traceparent", "tracestate")) trace.compute(name, (it, none) -> traceOf.apply(name));
    var bytes = event.has("data") ? null : Base64.getMimeDecoder().decode(binary == null ? "" : binary);
    var data = bytes == null ? event.get("data")
        : binary == null ? JsonNodeFactory.instance.objectNode() : parse(json, bytes);
    return new Delivery(new Metadata(Map.copyOf(attributes)), data, bytes, token, key, trace, due);
  }

  private static JsonNode parse(Json json, byte[] text) {
    try {
      return json.parse(text);
    } catch (JacksonException malformed) {
      return JsonNodeFactory.instance.missingNode();
    }
  }
}
