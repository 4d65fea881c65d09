package conformance;

import com.fasterxml.jackson.annotation.JsonProperty;
import conformance.Versioned.Confirmed;
import conformance.Versioned.Trip;
import conformance.Versioned.Withdrawn;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import malote.SagaInstance;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Calls the handles of the sagas that {@link Versioned} has built. */
@RestController
@RequestMapping("/handles/{saga}/{version}")
class Handles {
  record Wait(String key, @JsonProperty("within_ms") long withinMs, @Nullable String step) {}

  record ReadMany(List<String> keys) {}

  record Signal(String key, @Nullable String id) {}

  record Instance(UUID id, int version, String status, String reason, @Nullable Trip state, List<String> waiting,
      List<String> passed) {}

  record Awaited(@Nullable Instance instance) {}

  private final Versioned versions;

  Handles(Versioned versions) { this.versions = versions; }

  @PostMapping("/wait")
  Awaited await(@PathVariable String saga, @PathVariable int version, @RequestBody Wait body)
      throws InterruptedException {
    var instance = versions.handle(saga, version).await(body.key, Duration.ofMillis(body.withinMs), body.step);
    return new Awaited(instance.map(Handles::describe).orElse(null));
  }

  @PostMapping("/read-many")
  Map<String, Instance> readMany(@PathVariable String saga, @PathVariable int version, @RequestBody ReadMany body) {
    var described = new HashMap<String, Instance>();
    versions.handle(saga, version).readMany(body.keys).forEach((key, found) -> described.put(key, describe(found)));
    return described;
  }

  @PostMapping("/signal")
  @Transactional
  boolean signal(@PathVariable String saga, @PathVariable int version, @RequestBody Signal body) {
    Object signal = body.id == null ? new Withdrawn("suite") : new Confirmed(body.id);
    return versions.handle(saga, version).signal(body.key, signal);
  }

  @ExceptionHandler
  ResponseEntity<String> refuse(IllegalStateException error) {
    return ResponseEntity.status(422).body(error.getMessage());
  }

  private static Instance describe(SagaInstance<Trip> found) {
    var status = found.status().name().toLowerCase(Locale.ROOT);
    var reason = Objects.toString(found.reason(), "");
    var waiting = found.waiting().stream().map(SagaInstance.Waiting::step).toList();
    return new Instance(found.id(), found.version(), status, reason, found.state(), waiting, found.passed());
  }
}
