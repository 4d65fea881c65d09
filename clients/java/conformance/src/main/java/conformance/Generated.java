package conformance;

import static malote.SagaPath.part;
import static malote.SagaPath.reply;
import static malote.SagaPath.state;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import malote.Malote;
import malote.Refuse;
import malote.Saga;
import malote.SagaBuilder;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Builds the sagas in $CONFORMANCE_SAGAS. */
@RestController
class Generated {
  record State(String id, int total, Map<String, List<String>> parts, Map<String, String> bookings, @Nullable String s0,
      @Nullable String s1, @Nullable String s2, @Nullable String s3, @Nullable String s4, @Nullable String s5,
      @Nullable String s6, @Nullable String s7) {}

  record Order(String id, String leg, int total) {}

  record Release(String id, String leg, @Nullable String booking) {}

  record Booked(String booking) {}

  record Priced(String booking, int total) {}

  private final Map<String, Saga<State>> sagas = new HashMap<>();
  private final Malote malote;
  private final JdbcTemplate db;

  Generated(Malote malote, JdbcTemplate db) {
    this.malote = malote;
    this.db = db;
    for (var entry : JsonMapper.shared().readTree(new File(System.getenv("CONFORMANCE_SAGAS"))).properties()) {
      var saga = malote.saga(entry.getKey(), 1, State.class, "id");
      for (var stage : entry.getValue()) {
        if (stage.size() == 1) add(saga, stage.get(0));
        else saga.parallel(group -> stage.forEach(step -> add(group, step)));
      }
      sagas.put(entry.getKey(), saga.build());
    }
  }

  @PostMapping("/start/{saga}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  @Transactional
  void start(@PathVariable String saga, @RequestBody State state) { sagas.get(saga).start(state); }

  private void add(SagaBuilder<State> saga, JsonNode step) {
    var name = step.get("name").asString();
    var within = Duration.ofMillis(step.get("within_ms").asLong());
    if (step.get("kind").asString().equals("wait")) {
      onlyIf(saga.waitFor(name, Signals.of(name + ".done"), within).refusedBy(Signals.of(name + ".refused")), step);
    } else if (step.get("plain").asBoolean()) {
      saga.step(name, Order.class, Void.class, order -> insert(order, Void.class));
      onlyIf(saga.field("leg", name).within(within), step);
      if (step.get("undo").asBoolean())
        saga.undo(Order.class, Void.class, this::releaseLeg).undoOptions(undo -> undo.field("leg", name));
    } else {
      Class<?> result = step.get("changes_total").asBoolean() ? Priced.class : Booked.class;
      addFunction(saga, step, result, within);
    }
    if (step.get("nothing_to_undo").asBoolean()) saga.nothingToUndo();
    if (step.get("optional").asBoolean()) saga.optional();
    if (step.get("pivot").asBoolean()) saga.pivot();
  }

  private static void onlyIf(SagaBuilder<State> saga, JsonNode step) {
    if (step.path("at_least").asInt(0) > 0) saga.onlyIf(state("total").gte(step.get("at_least").asInt()));
  }

  private <R> void addFunction(SagaBuilder<State> saga, JsonNode step, Class<R> result, Duration within) {
    var name = step.get("name").asString();
    var isEffect = step.get("kind").asString().equals("effect");
    var hasParts = step.get("each").asBoolean();
    Object leg = hasParts ? part() : name;
    var target = hasParts ? "bookings[part]" : name;
    if (isEffect) saga.effect(name, Order.class, result, (order, key) -> call("/do", order, result, "key", key));
    else saga.step(name, Order.class, result, order -> insert(order, result));
    onlyIf(saga.field("leg", leg).whenDone(target, reply("booking")).within(within), step);
    if (hasParts) saga.forEach(state("parts." + name));
    if (hasParts && result == Priced.class) saga.whenDone("total", reply("total"));
    if (!step.get("undo").asBoolean()) return;
    if (isEffect) saga.undo(Release.class, Void.class, this::refund);
    else saga.undo(Release.class, Void.class, this::releaseRow);
    saga.undoOptions(undo -> undo.field("leg", leg).field("booking", state(target).ifSet()));
  }

  private <R> R insert(Order order, Class<R> result) throws IOException {
    var id = db.queryForObject("INSERT INTO booking (saga, leg, total) VALUES (?, ?, ?) RETURNING id", String.class,
        order.id, order.leg, order.total);
    return call("/do", order, result, "booking", id);
  }

  private Void releaseRow(Release release) throws IOException {
    db.update("UPDATE booking SET releases = releases + 1 WHERE id = ?", release.booking);
    return call("/undo", release, Void.class);
  }

  private Void releaseLeg(Order order) throws IOException {
    db.update("UPDATE booking SET releases = releases + 1 WHERE saga = ? AND leg = ?", order.id, order.leg);
    return call("/undo", new Release(order.id, order.leg, null), Void.class);
  }

  private Void refund(Release release, String key) throws IOException {
    return call("/undo", release, Void.class, "key", key, "effect_key", malote.received().effectKey());
  }

  static <R> R call(String path, Object input, Class<R> result, String... further) throws IOException {
    var body = JsonMapper.shared().valueToTree(input).asObject();
    for (int i = 0; i < further.length; i += 2) body.put(further[i], further[i + 1]);
    var request = (HttpURLConnection) URI.create(System.getenv("CONFORMANCE_CONTROL") + path).toURL()
        .openConnection(Proxy.NO_PROXY);
    var bytes = JsonMapper.shared().writeValueAsBytes(body);
    // it would repeat a buffered request by itself
    request.setFixedLengthStreamingMode(bytes.length);
    request.setDoOutput(true);
    request.getOutputStream().write(bytes);
    if (request.getResponseCode() == 402) throw new Refuse("declined");
    var answer = JsonMapper.shared().readTree(request.getInputStream());
    return result == Void.class ? null : JsonMapper.shared().treeToValue(answer, result);
  }
}
