package conformance;

import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.brave.bridge.BraveCurrentTraceContext;
import io.micrometer.tracing.brave.bridge.BraveTracer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import malote.Bytes;
import malote.Defer;
import malote.Malote;
import malote.Reject;
import malote.Saga;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

record Steps(Malote malote, Saga<Job.State> saga, Entries entries, JdbcTemplate db, PlatformTransactionManager manager,
    Tracer tracer) {
  static class Boom extends RuntimeException {
    Boom() { super("private detail"); }
  }

  static class Tracing {
    @Bean
    Tracer tracer() {
      var tracing = brave.Tracing.newBuilder().addSpanHandler(new brave.handler.SpanHandler() {}).build();
      return new BraveTracer(tracing.tracer(), new BraveCurrentTraceContext(tracing.currentTraceContext()));
    }
  }

  static List<String> ask(Job job, String key) throws IOException {
    var request = (HttpURLConnection) URI.create(System.getenv("CONFORMANCE_CONTROL") + "/" + job.id()).toURL()
        .openConnection(Proxy.NO_PROXY);
    request.setRequestProperty("Idempotency-Key", key);
    if (request.getResponseCode() != 200) throw new Boom();
    return List.of(JsonMapper.shared().readValue(request.getInputStream(), String[].class));
  }

  void run(Job job, List<String> steps) throws Exception {
    for (var step : steps) run(job, step);
  }

  private void run(Job job, String step) throws Exception {
    var parts = step.split(":", 2);
    var argument = parts.length > 1 ? parts[1] : job.key();
    var done = new Job.Done(job.id(), job.key(), job.number());
    switch (parts[0]) {
      case "write" -> write(job, job.key());
      case "publish" -> malote.publish(done);
      case "publish_bytes" ->
          malote.publish(new Job.Blob(new Bytes(job.key(), HexFormat.of().parseHex(argument), "application/x-job")));
      case "forward" ->
          malote.publish(new Job.Batch(job.id(), job.key(), job.number(), List.of("write_record_headers")), null,
              Map.of(), JsonMapper.shared().readValue(argument, new TypeReference<Map<String, String>>() {}));
      case "write_record_headers" -> {
        if (malote.received().attributes().containsKey("maloterecordheaders")) throw new Boom();
        write(job, JsonMapper.shared().writeValueAsString(malote.received().recordHeaders()));
      }
      case "schedule" -> write(job, malote.schedule(new Job.Due(job.id(), job.key(), job.number()),
          Instant.now().plusSeconds(Long.parseLong(argument))));
      case "cancel" -> write(job, malote.cancel(UUID.fromString(argument)));
      case "send_reply" ->
          write(job, word(malote.sendReply(argument, new Job.Accepted(job.id(), job.key(), job.number()))));
      case "start_saga" -> write(job, saga.start(new Job.State(job.id(), job.key(), job.number())));
      case "signal_saga" -> write(job, saga.signal(job.key(), new Job.Signal(job.id(), job.key(), job.number())));
      case "cancel_saga" -> write(job, saga.cancel(job.key(), null));
      case "read_saga" ->
          write(job, saga.read(job.key()).map(it -> word(it.status()) + " " + it.state().number()).orElse("none"));
      case "ask" -> run(job, ask(job, ""));
      // no object stands for a transaction, so none can be kept
      case "raise", "panic", "kept" -> throw new Boom();
      case "keep" -> {
      }
      case "reject" -> throw new Reject("não: ✗\nend");
      case "defer" -> throw new Defer(Duration.ofSeconds(1));
      case "sql" -> db.execute(argument);
      case "commit" -> DataSourceUtils.getConnection(db.getDataSource()).commit();
      case "rollback" -> DataSourceUtils.getConnection(db.getDataSource()).rollback();
      case "publish_on_pool" -> publishWith(TransactionDefinition.PROPAGATION_NOT_SUPPORTED, done);
      case "publish_elsewhere" -> publishWith(TransactionDefinition.PROPAGATION_REQUIRES_NEW, done);
      case "publish_undeclared" -> malote.publish(new Job.Undeclared(job.id(), job.key(), job.number()));
      case "publish_unreadable" -> malote.publish(new Job.Done("\ud800", job.key(), job.number()));
      case "try" -> attempt(job, argument);
      default -> throw new IllegalArgumentException(step);
    }
  }

  private void attempt(Job job, String step) {
    try {
      run(job, step);
    } catch (Exception ignored) {
      // that is the purpose of the step
    }
  }

  private void write(Job job, Object key) {
    var span = tracer.currentSpan();
    entries.write(job.id(), key.toString(), job.number(), span == null ? "none" : span.context().traceId());
  }

  private void publishWith(int propagation, Object event) {
    new TransactionTemplate(manager, new DefaultTransactionDefinition(propagation))
        .executeWithoutResult(status -> malote.publish(event));
  }

  private static String word(Enum<?> value) { return value.name().toLowerCase(Locale.ROOT); }
}
