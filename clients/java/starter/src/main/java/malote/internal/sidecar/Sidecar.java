package malote.internal.sidecar;

import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import malote.internal.delivery.Endpoint;
import malote.internal.delivery.Listener;
import malote.internal.delivery.Signatures;
import malote.internal.service.Capacity;
import malote.internal.service.Service;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.util.StringUtils;

/** Connects the application to its sidecar: its own child, or an external one. */
public final class Sidecar implements SmartLifecycle {
  private static final Log LOG = LogFactory.getLog("malote");
  /** The output folders of Maven, Gradle and IDEs. Images have their classes elsewhere. */
  private static final Pattern BUILD_FOLDER =
      Pattern.compile("(^|[/:])(target/classes|build/classes|out/production|bin/main)(/|:|$)");
  /** Spring before version 7 leaves cached test contexts running, and they would share the messages. */
  private static final AtomicReference<Sidecar> IN_TESTS = new AtomicReference<>();
  private static final long SILENCE_SECONDS = 30;
  private static final Duration DRAIN = Duration.ofSeconds(20);
  /** The driver ignores them. */
  private static final List<String> LIBPQ =
      List.of("PGHOST", "PGPORT", "PGUSER", "PGDATABASE", "PGSSLMODE", "PGOPTIONS");

  private final Service service;
  private final Settings settings;
  private final Pool pool;
  private final Capacity capacity;
  private final String secrets;
  private final Endpoint endpoint;
  private final Executor threads;
  private final boolean isTest = StackWalker.getInstance()
      .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith("org.springframework.test.context.")));
  private volatile Listener listener;
  private volatile Supervisor supervisor;
  private volatile boolean isRunning;

  public Sidecar(Service service, Settings settings, Pool pool) {
    this.service = service;
    this.settings = settings;
    this.pool = pool;
    var random = new byte[32];
    new SecureRandom().nextBytes(random);
    secrets = isAttached() ? "whsec_" + Base64.getEncoder().encodeToString(random)
        : Objects.requireNonNullElse(settings.secrets(), "");
    capacity = new Capacity(pool.size());
    endpoint = new Endpoint(service, capacity, new Signatures(secrets));
    var factory = new CustomizableThreadFactory("malote-handler-");
    factory.setDaemon(true);
    var loader = Thread.currentThread().getContextClassLoader();
    // platform threads, which a pool or a driver cannot pin
    threads = Executors.newCachedThreadPool(work -> {
      var thread = factory.newThread(work);
      thread.setContextClassLoader(loader);
      return thread;
    });
  }

  public Endpoint endpoint() { return endpoint; }

  public Executor threads() { return threads; }

  /** The path on the application's own web server, or null. */
  public String servletPath() {
    var isExternal = !isAttached() && settings.secrets() != null;
    var hasListener = settings.listen() != null || settings.endpointFile() != null;
    return isExternal && !hasListener && settings.isServlet() ? settings.path() : null;
  }

  /** After the migrations and before the web server. So it stops after the web server, while the pool is still open. */
  @Override
  public int getPhase() { return DEFAULT_PHASE - 4096; }

  @Override
  public boolean isRunning() { return isRunning; }

  @Override
  public void start() {
    var previous = isTest ? IN_TESTS.getAndSet(this) : null;
    if (previous != null && previous != this) previous.stop();
    connect();
  }

  private synchronized void connect() {
    if (isRunning) return;
    endpoint.open();
    try {
      if (isTest && pool.isEmbedded()) discard();
      else if (isAttached()) attach();
      else serveExternal();
    } catch (Exception error) {
      stop();
      throw new IllegalStateException("malote's sidecar did not start: " + error.getMessage(), error);
    }
    service.start();
    isRunning = true;
  }

  /** The application has begun to stop. */
  public void stopRestarting() {
    if (supervisor != null) supervisor.stopRestarting();
  }

  @Override
  public synchronized void stop() {
    isRunning = false;
    if (supervisor != null) supervisor.stop();
    // an external sidecar does not know of the stop
    if (listener != null && supervisor == null) endpoint.drain(DRAIN);
    if (listener != null) listener.stop();
    supervisor = null;
    listener = null;
  }

  /** An outage of the broker or the database does not count, because a platform would then remove every replica. */
  public boolean isUp() {
    var current = supervisor;
    return (current == null || current.staysUp()) && !capacity.isExhausted();
  }

  public Map<String, Object> details() {
    var current = supervisor;
    var details = new HashMap<>(current != null ? current.details()
        : Map.of("sidecar", withoutChild()));
    if (capacity.isExhausted()) details.put("handlers", "overdue attempts hold all of their connections");
    return details;
  }

  private String withoutChild() {
    if (isAttached()) return "stopped";
    return endpoint.hasBeenCalled() ? "external; see its own /ready" : "external, and it has sent no request";
  }

  private boolean isAttached() {
    return settings.isEnabled() != null ? settings.isEnabled() : isTest || !StringUtils.hasText(settings.secrets());
  }

  /** For each child anew, because the pool's password may rotate. */
  private Map<String, String> variables() {
    var variables = new HashMap<>(Map.of("MALOTE_WEBHOOK_SECRETS", secrets));
    // a developer's shell, and malote.toml, may name the servers of a running system
    var store = settings.store() != null || isTest ? settings.store() : System.getenv("MALOTE_STORE");
    var own = StringUtils.hasText(store) ? null : pool.url();
    variables.put("MALOTE_STORE", own == null ? store : null);
    variables.put("DATABASE_URL", own);
    if (own != null) LIBPQ.forEach(name -> variables.put(name, null));
    if (isTest) variables.put("MALOTE_TRANSPORT", own == null ? store : own);
    if (settings.transport() != null) variables.put("MALOTE_TRANSPORT", settings.transport());
    if (isTest || System.getenv("MALOTE_HTTP") == null) variables.put("MALOTE_HTTP", "127.0.0.1:0");
    return variables;
  }

  private void attach() throws Exception {
    listener = new Listener(new InetSocketAddress("127.0.0.1", 0), endpoint, threads, !service.onlyPublishes());
    var arguments =
        new ArrayList<>(List.of("sidecar", "--attached", "--service", service.name(), "--to", listenerUrl()));
    var isDevelopment = settings.isDevelopment() != null ? settings.isDevelopment()
        : isTest || BUILD_FOLDER.matcher(System.getProperty("java.class.path", "")).find();
    if (isDevelopment) {
      LOG.info(
          "malote.sidecar.development is on: edited sagas replace stored ones, and exceptions' messages are stored");
      arguments.addAll(List.of("--replace-sagas", "--failure-details"));
    }
    arguments.addAll(settings.options());
    supervisor = new Supervisor(() -> new Child(settings.command(), arguments, variables()), settings.startTimeout());
    var database = supervisor.start();
    if (variables().get("MALOTE_STORE") != null) pool.requireDatabase(database);
  }

  private String listenerUrl() { return "http://127.0.0.1:" + listener.port() + "/events"; }

  private void discard() {
    LOG.warn(
        "this test's database is not PostgreSQL: messages and the starts of sagas are checked, and then discarded");
    service.discardChanges();
  }

  private void serveExternal() throws Exception {
    if (secrets.isBlank()) {
      LOG.warn("no sidecar runs here, and MALOTE_WEBHOOK_SECRETS is not set: no message is delivered");
      if (settings.listen() == null) return;
    }
    CompletableFuture.delayedExecutor(SILENCE_SECONDS, TimeUnit.SECONDS).execute(() -> {
      if (!isRunning || secrets.isBlank() || endpoint.hasBeenCalled()) return;
      LOG.warn("MALOTE_WEBHOOK_SECRETS is set, so no sidecar runs here, but no external one has sent a request yet");
    });
    if (settings.endpointFile() != null) {
      listener = new Listener(new InetSocketAddress("127.0.0.1", 0), endpoint, threads, true);
      Files.writeString(settings.endpointFile(), listenerUrl() + "\n");
      return;
    }
    if (servletPath() != null) {
      LOG.info("an external sidecar delivers to " + servletPath());
      return;
    }
    var address = URI.create("http://" + (settings.listen() != null ? settings.listen()
        : "127.0.0.1:" + System.getenv().getOrDefault("PORT", "8000")));
    listener = new Listener(new InetSocketAddress(address.getHost(), address.getPort()), endpoint, threads, true);
    LOG.info("an external sidecar delivers to port " + listener.port());
  }
}
