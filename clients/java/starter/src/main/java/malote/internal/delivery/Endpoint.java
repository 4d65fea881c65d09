package malote.internal.delivery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import malote.Defer;
import malote.Reject;
import malote.internal.service.Capacity;
import malote.internal.service.Delivery;
import malote.internal.service.Dispatcher;
import malote.internal.service.Failures;
import malote.internal.service.Handler;
import malote.internal.service.Postponement;
import malote.internal.service.Service;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.core.NestedExceptionUtils;

/** Answers the sidecar: POST delivers, GET returns the declaration, and HEAD is a probe. */
public final class Endpoint {
  private static final Log LOG = LogFactory.getLog("malote");
  private static final int MAX_REQUEST_BYTES = 8 << 20;
  private static final long DRAIN_POLL_NANOS = 10_000_000;
  /** How long a request waits for the application's start. It is shorter than the sidecar's timeout for a probe. */
  private static final Duration PATIENCE = Duration.ofSeconds(4);

  /** Its headers are Latin-1. */
  public record Response(int status, Map<String, String> headers, byte[] body) {
    static Response of(int status, String... headers) {
      var response = new Response(status, new HashMap<>(), new byte[0]);
      for (int i = 0; i < headers.length; i += 2)
        response.headers.put(headers[i], new String(headers[i + 1].getBytes(UTF_8), ISO_8859_1));
      return response;
    }

    Response with(String mediaType, String text) {
      headers.put("Content-Type", mediaType);
      return new Response(status, headers, text.getBytes(UTF_8));
    }
  }

  private final Service service;
  private final Capacity capacity;
  private final Dispatcher dispatcher;
  private final Signatures signatures;
  /** The start of each running attempt, by its idempotency key. */
  private final Map<String, Long> running = new ConcurrentHashMap<>();
  private final AtomicBoolean wasExhausted = new AtomicBoolean();
  private volatile String hash;
  private volatile boolean hasBeenCalled;
  private volatile boolean isDraining;

  public Endpoint(Service service, Capacity capacity, Signatures signatures) {
    this.service = service;
    this.capacity = capacity;
    this.signatures = signatures;
    dispatcher = new Dispatcher(service, capacity);
  }

  public boolean hasBeenCalled() { return hasBeenCalled; }

  public void open() { isDraining = false; }

  /** Defers further deliveries, and waits for the running ones. */
  public void drain(Duration limit) {
    isDraining = true;
    var end = System.nanoTime() + limit.toNanos();
    while (!running.isEmpty() && end - System.nanoTime() > 0) LockSupport.parkNanos(DRAIN_POLL_NANOS);
  }

  /** Reads one byte more than the limit allows. */
  public static byte[] readBody(InputStream input) throws IOException {
    return input.readNBytes(MAX_REQUEST_BYTES + 1);
  }

  public Response respond(String method, UnaryOperator<String> header, byte[] body) {
    hasBeenCalled = true;
    try {
      if (hash == null) hash =
          HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(service.declaration().getBytes(UTF_8)));
      var response = route(method, header, body);
      response.headers.putAll(Map.of("Malote-Declaration", hash, "Malote-Runs", "1"));
      return response;
    } catch (GeneralSecurityException missingAlgorithm) {
      throw new IllegalStateException(missingAlgorithm);
    }
  }

  private Response route(String method, UnaryOperator<String> header, byte[] body) throws GeneralSecurityException {
    if (method.equals("HEAD")) return probe();
    if (!method.equals("GET") && !method.equals("POST")) return Response.of(405, "Allow", "GET, HEAD, POST");
    if (body.length > MAX_REQUEST_BYTES) return Response.of(413);
    var problem = signatures.problem(header, body);
    if (problem != null) return refuse(401, problem);
    if (method.equals("GET")) {
      var hasStates = "1".equals(header.apply("Malote-Saga-States"));
      return Response.of(200).with("application/json",
          hasStates ? service.declarationWithStates() : service.declaration());
    }
    if (isExhausted()) return Response.of(503, "Malote-Error", "CapacityExhausted");
    var run = CloudEvents.read(service.json(), header, body);
    if (run.isEmpty())
      return refuse(400, "expected one CloudEvent with a token; do not use batches or --at-least-once");
    return deliver(run, "1".equals(header.apply("Malote-Failure-Details")));
  }

  private Response probe() {
    if (!service.onlyPublishes() && !service.startup().awaitEnd(PATIENCE))
      return Response.of(503, "Malote-Error", "Starting");
    return isExhausted() ? Response.of(503, "Malote-Error", "CapacityExhausted") : Response.of(200);
  }

  /** Handles the steps in turn, until one does not commit. */
  private Response deliver(List<Delivery> run, boolean wantsDetails) {
    for (int step = 0; step < run.size(); step++) {
      var delivery = run.get(step);
      var handler = service.types().handler(delivery.metadata());
      // In another replica's release, a later step may be an effect, which acts before it is admitted.
      var isEffect = step > 0 && handler != null && handler.kind() != Handler.Kind.TRANSACTIONAL;
      var response = Response.of(204);
      try {
        if (!isEffect && deliverAlone(delivery)) continue;
      } catch (Throwable error) {
        response = failure(delivery, error, wantsDetails);
      }
      if (step > 0) response.headers.put("Malote-Run-Step", "" + step);
      return response;
    }
    return Response.of(204);
  }

  /** Keeps a retry from overlapping an attempt for which the sidecar has stopped waiting. */
  private boolean deliverAlone(Delivery delivery) throws Exception {
    var began = running.putIfAbsent(delivery.key(), System.nanoTime());
    if (began != null) throw new Postponement("AttemptRunning",
        Math.min(60, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began) / 4));
    try {
      // an external sidecar may have probed the previous process
      if (!service.startup().awaitEnd(PATIENCE)) throw new Postponement("Starting", 1);
      if (isDraining) throw new Postponement("Stopping", 1);
      return dispatcher.deliver(delivery);
    } finally {
      running.remove(delivery.key());
    }
  }

  private Response failure(Delivery delivery, Throwable error, boolean wantsDetails) {
    var reject = Failures.cause(error, Reject.class);
    if (reject != null) {
      var reason = reject.getMessage() == null ? "" : reject.getMessage().replaceAll("\\p{Cc}+", " ").strip();
      return Response.of(422, "Malote-Reject", reason.isEmpty() ? "rejected" : shorten(reason, 500));
    }
    var defer = Failures.cause(error, Defer.class);
    if (defer != null) {
      var response = Response.of(409, "Retry-After",
          "" + Math.max(1, defer.delay().toSeconds() + Integer.signum(defer.delay().getNano())));
      if (defer instanceof Postponement own) response.headers.put("Malote-Error", own.name());
      return response;
    }
    LOG.error("the handler of " + delivery.metadata().type() + " failed for " + delivery.metadata().id(),
        Failures.redacted(error));
    var response = Response.of(500, "Malote-Error", Failures.name(error));
    if (Failures.isDisconnect(error)) response.headers.put("Malote-Commit", "unknown");
    if (!wantsDetails) return response;
    var stack = new StringWriter();
    error.printStackTrace(new PrintWriter(stack));
    var message = String.valueOf(NestedExceptionUtils.getMostSpecificCause(error).getMessage());
    var details = Map.of("message", shorten(message, 2_000), "stack", shorten(stack.toString(), 8_000));
    return response.with("application/vnd.malote.failure+json", service.json().text(details));
  }

  private static String shorten(String text, int limit) {
    return text.length() <= limit ? text
        : text.substring(0, limit / 2) + "…" + text.substring(text.length() - limit / 2 + 1);
  }

  private static Response refuse(int status, String why) {
    LOG.warn("refused a request: " + why);
    return Response.of(status);
  }

  private boolean isExhausted() {
    var isExhausted = capacity.isExhausted();
    if (!wasExhausted.getAndSet(isExhausted) && isExhausted)
      LOG.error("overdue attempts hold all of the handlers' connections");
    return isExhausted;
  }
}
