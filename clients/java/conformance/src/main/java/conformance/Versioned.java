package conformance;

import static malote.SagaPath.state;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import malote.Malote;
import malote.Message;
import malote.Saga;
import malote.SagaBuilder;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Builds the sagas with several versions, in $CONFORMANCE_VERSIONS. */
@RestController
class Versioned {
  record OldTrip(String id, List<String> stops, @Nullable String note) {}

  record Trip(String id, List<String> stops, @Nullable String note, @Nullable Integer seats) {}

  @Message(type = "trip.confirmed")
  record Confirmed(String id) {}

  @Message(type = "trip.withdrawn")
  record Withdrawn(String by) {}

  record Call(String id, String function, @Nullable Integer seats) {}

  record Answer(boolean holds, boolean spoils, String id, @Nullable String note) {}

  private final Map<String, Saga<Trip>> sagas = new HashMap<>();
  private final Map<String, Saga<OldTrip>> withoutSeats = new HashMap<>();
  private final Map<String, String> refusals = new HashMap<>();
  private final Malote malote;

  Versioned(Malote malote) {
    this.malote = malote;
    for (var shape : JsonMapper.shared().readTree(new File(System.getenv("CONFORMANCE_VERSIONS")))) {
      var name = shape.get("saga").asString();
      var version = shape.get("version").asInt();
      var path = name + "/" + version;
      try {
        if (shape.get("lacks_seats").asBoolean()) withoutSeats.put(path, buildWithoutSeats(name, version, shape));
        else sagas.put(path, build(name, version, shape));
      } catch (IllegalStateException refusal) {
        if (!shape.get("may_be_refused").asBoolean()) throw refusal;
        refusals.put(name, refusal.getMessage());
      }
    }
  }

  Saga<Trip> handle(String saga, int version) { return sagas.get(saga + "/" + version); }

  @PostMapping("/versions/{saga}/{version}/{id}")
  @Transactional
  void start(@PathVariable String saga, @PathVariable int version, @PathVariable String id) {
    var stops = List.of("x", "y", "x");
    var old = withoutSeats.get(saga + "/" + version);
    if (old != null) old.start(new OldTrip(id, stops, "first"));
    else handle(saga, version).start(new Trip(id, stops, "first", 5));
  }

  @GetMapping("/versions/{saga}/{version}/{id}")
  @Transactional
  List<String> passed(@PathVariable String saga, @PathVariable int version, @PathVariable String id) {
    return handle(saga, version).read(id).orElseThrow().passed();
  }

  @GetMapping("/refusals")
  Map<String, String> refusals() { return refusals; }

  private Saga<Trip> build(String name, int version, JsonNode shape) {
    var saga = malote.saga(name, version, Trip.class, "id").withDefault("seats", 2);
    for (var step : shape.get("steps")) add(saga, version, step);
    if (shape.get("on_end").asBoolean()) {
      saga.onEnd((trip, ending) -> report(trip, version + " on-end", "status",
          ending.status().name().toLowerCase(Locale.ROOT), "reason", Objects.toString(ending.reason(), "")));
    }
    if (shape.get("own_functions").asBoolean()) saga.ownFunctions();
    return saga.build();
  }

  private Saga<OldTrip> buildWithoutSeats(String name, int version, JsonNode shape) {
    var saga = malote.saga(name, version, OldTrip.class, "id");
    for (var step : shape.get("steps")) {
      saga.step(step.get("name").asString(), trip -> {});
      if (step.get("when").asBoolean()) saga.onlyIf(trip -> true);
    }
    if (shape.get("on_end").asBoolean()) saga.onEnd((trip, ending) -> {});
    return saga.build();
  }

  private void add(SagaBuilder<Trip> saga, int version, JsonNode step) {
    var name = step.get("name").asString();
    if (step.get("waits").asBoolean()) {
      saga.waitFor(name, Confirmed.class, Duration.ofHours(1)).refusedBy(Withdrawn.class);
      return;
    }
    var function = version + " " + name;
    var isEffect = step.get("effect").asBoolean();
    var hasElements = step.get("each").asBoolean();
    if (isEffect) {
      saga.effect(name, (trip, key) -> report(trip, function, "key", key));
    } else if (hasElements) {
      saga.stepForEach(name, state("stops"), String.class, (trip, stop) -> report(trip, function, "element", stop));
    } else if (step.get("edits").asBoolean()) {
      saga.step(name, Trip.class, trip -> edit(trip, function));
    } else {
      saga.step(name, trip -> report(trip, function));
    }
    if (step.get("when").asBoolean()) saga.onlyIf(trip -> holds(trip, function + ".when"));
    if (step.hasNonNull("renamed_from")) saga.renamedFrom(step.get("renamed_from").asString());
    if (!step.get("undo").asBoolean()) return;
    var undo = function + ".undo";
    if (isEffect) {
      saga.undo((trip, key) -> report(trip, undo, "key", key, "effect_key", malote.received().effectKey()));
    } else if (hasElements) {
      saga.undoForEach(String.class, (trip, stop) -> report(trip, undo, "element", stop));
    } else {
      saga.undo(trip -> report(trip, undo));
    }
  }

  private static Answer ask(Trip trip, String function, String... details) throws IOException {
    return Generated.call("/call", new Call(trip.id, function, trip.seats), Answer.class, details);
  }

  private static Trip edit(Trip trip, String function) throws IOException {
    var answer = ask(trip, function);
    return new Trip(answer.id, trip.stops, answer.note, trip.seats);
  }

  private static void report(Trip trip, String function, String... details) throws IOException {
    if (ask(trip, function, details).spoils) trip.stops.set(0, "spoiled");
  }

  private static boolean holds(Trip trip, String function) {
    try {
      return ask(trip, function).holds;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
