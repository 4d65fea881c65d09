package malote.internal.sidecar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import malote.Databases;
import malote.Emits;
import malote.Malote;
import malote.Message;
import malote.Saga;
import malote.SagaStatus;
import malote.internal.service.Service;
import malote.internal.spring.MaloteAutoConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/** The sidecar as the application's child. */
class SidecarTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  record Job(String id) {}

  @ImportAutoConfiguration({DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class,
      JdbcTemplateAutoConfiguration.class, MaloteAutoConfiguration.class})
  static class Application {
    private final Semaphore entered = new Semaphore(0);
    private final Semaphore proceed = new Semaphore(0);

    /** Runs until it is killed, and prints its child's pid. */
    public static void main(String[] arguments) {
      System.out.println("child "
          + child(new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE).run(arguments)).pid());
    }

    @Bean
    Saga<Job> job(Malote malote, JdbcTemplate db, Environment environment) {
      return malote.saga("job", 1, Job.class, "id").step(environment.getProperty("step", "work"), job -> {
        entered.release();
        if (job.id().equals("blocked")) proceed.acquire();
        db.execute("CREATE TABLE " + job.id() + " ()");
      }).build();
    }
  }

  @Message(type = "prices.imported.v1", key = "id")
  record Imported(String id) {}

  @Emits(Imported.class)
  @ImportAutoConfiguration({DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class,
      MaloteAutoConfiguration.class})
  static class Publisher {}

  @SpringJUnitConfig(Application.class)
  static class Cached {
    @DynamicPropertySource
    static void database(DynamicPropertyRegistry properties) {
      Databases.create().forEach((name, value) -> properties.add(name, () -> value));
    }
  }

  @SpringJUnitConfig(Application.class)
  @TestPropertySource(properties = "spring.application.name=shop")
  static class Embedded {}

  @TestPropertySource(properties = "step=other")
  static class Other extends Cached {}

  @Test
  void itStopsBeforeThePoolAndReplacesAnEditedSagaOnlyInDevelopment() throws Exception {
    var database = Databases.create();
    var context = start(database);
    var application = context.getBean(Application.class);
    var child = child(context);
    begin(context, "blocked");
    assertThat(application.entered.tryAcquire(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    var closing = CompletableFuture.runAsync(context::close);
    await().atMost(LIMIT).until(() -> !context.getBean(Sidecar.class).isRunning());
    application.proceed.release();
    closing.join();
    assertThat(child.isAlive()).isFalse();

    try (var again = start(database)) {
      assertThat(saga(again).await("blocked", LIMIT).orElseThrow().status()).isEqualTo(SagaStatus.COMPLETED);
      assertThat(again.getBean(Application.class).entered.availablePermits()).as("repeated calls").isZero();
    }
    assertThatThrownBy(() -> start(database, "step=edited", "malote.sidecar.development=false"))
        .hasStackTraceContaining("give it a new version");
    try (var edited = start(database, "step=edited")) {
      begin(edited, "next");
      assertThat(saga(edited).await("next", LIMIT).orElseThrow().passed()).containsExactly("edited");
    }
  }

  @Test
  void itIsRestartedAndIsDownOnlyIfItCannotStayUp(@TempDir Path folder) throws Exception {
    var command = Files.createSymbolicLink(folder.resolve("malote"), Path.of(System.getenv("MALOTE_SIDECAR_COMMAND")));
    try (var context = start(Databases.create(), "malote.sidecar.command=" + command)) {
      var first = child(context);
      signal("INT", first);
      await().atMost(LIMIT).until(() -> health(context).getDetails().get("sidecar") instanceof Map<?, ?> ready
          && "ready".equals(ready.get("status")));
      begin(context, "before");
      assertThat(saga(context).await("before", LIMIT).orElseThrow().status()).isEqualTo(SagaStatus.COMPLETED);
      assertThat(health(context).getDetails()).containsEntry("exits", 0);
      // after SIGKILL, the next would wait for its leases
      signal("TERM", first);
      await().atMost(LIMIT)
          .until(() -> health(context).getDetails().get("pid") instanceof Long pid && pid != first.pid());
      begin(context, "after");
      assertThat(saga(context).await("after", LIMIT).orElseThrow().status()).isEqualTo(SagaStatus.COMPLETED);
      assertThat(health(context).getStatus()).isEqualTo(Status.UP);

      Files.delete(command);
      child(context).destroyForcibly();
      await().atMost(LIMIT).until(() -> health(context).getStatus().equals(Status.DOWN));
      assertThat(health(context).getDetails().get("sidecar").toString()).contains("malote.sidecar.command");
    }
  }

  @Test
  void handlersBeginAfterTheRunnersOrAtTheFirstAwait() throws Exception {
    ApplicationContextInitializer<GenericApplicationContext> runner =
        context -> context.registerBean(ApplicationRunner.class, () -> arguments -> {
          var startup = ((Service) context.getBean(Malote.class)).startup();
          begin(context, "early");
          assertThat(startup.awaitEnd(Duration.ZERO)).isFalse();
          assertThat(context.getBean(Sidecar.class).endpoint().respond("HEAD", name -> null, new byte[0]).status())
              .isEqualTo(503);
          assertThat(context.getBean(Application.class).entered.availablePermits()).isZero();
          saga(context).await("unknown", Duration.ZERO);
          assertThat(startup.awaitEnd(Duration.ZERO)).isTrue();
        });
    try (var context = new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
        .properties(Databases.create()).initializers(runner).run()) {
      assertThat(saga(context).await("early", LIMIT).orElseThrow().status()).isEqualTo(SagaStatus.COMPLETED);
    }
  }

  @Test
  void aJobThatOnlyPublishesRelaysItsEventsAndKeepsNoThread() {
    var database = Databases.create();
    var before = Thread.getAllStackTraces().keySet();
    try (var context =
        new SpringApplicationBuilder(Publisher.class).web(WebApplicationType.NONE).properties(database).run()) {
      assertThat(Thread.getAllStackTraces().keySet()).filteredOn(it -> !before.contains(it)).allMatch(Thread::isDaemon);
      new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
          .executeWithoutResult(status -> context.getBean(Malote.class).publish(new Imported("today")));
    }
    var db = new JdbcTemplate(new DriverManagerDataSource((String) database.get("spring.datasource.url")));
    assertThat(db.queryForObject("SELECT max(high) FROM malote.relay", Long.class)).isEqualTo(1);
  }

  @Test
  void withAContextPathItTellsMaloteDevOfAPortOfItsOwn(@TempDir Path folder) throws Exception {
    var file = folder.resolve("endpoint");
    try (var context = start(Databases.create(), "malote.webhook-secrets=whsec_" + "A".repeat(32),
        "MALOTE_DEV_ENDPOINT_FILE=" + file, "server.servlet.context-path=/shop")) {
      var probe = (HttpURLConnection) URI.create(Files.readString(file).strip()).toURL().openConnection(Proxy.NO_PROXY);
      probe.setRequestMethod("HEAD");
      assertThat(probe.getResponseCode()).isEqualTo(200);
      assertThat(context.getBean(Sidecar.class).endpoint().hasBeenCalled()).isTrue();
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void anExpiredWaitLogsItsCauseOnce(CapturedOutput output) throws Exception {
    try (var context = start(Databases.create())) {
      context.getBean(Sidecar.class).stop();
      begin(context, "unsent");
      saga(context).await("unsent", Duration.ZERO);
      saga(context).await("unsent", Duration.ZERO);
      assertThat(output.getAll()).containsOnlyOnce("has expired: no sidecar relays");
    }
  }

  @Test
  void theConfigurationMetadataHasEveryProperty() throws IOException {
    var file = Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");
    var properties = JsonMapper.shared().readTree(Files.readString(file)).get("properties");
    assertThat(properties.valueStream().map(it -> it.get("name").stringValue()))
        .containsExactlyInAnyOrderElementsOf(Settings.NAMES.stream().map("malote."::concat).toList());
  }

  @Test
  void aStoreOfItsOwnMustBeThePoolsDatabase() {
    var database = Databases.create();
    var other = Databases.create();
    start(database, "malote.sidecar.store=" + database.get("spring.datasource.url")).close();
    assertThatThrownBy(() -> start(other, "spring.datasource.url=" + database.get("spring.datasource.url"),
        "malote.sidecar.store=" + other.get("spring.datasource.url")))
        .hasStackTraceContaining("nothing would be delivered");
  }

  @Test
  void aTestOnAnEmbeddedDatabaseChecksAndDiscardsChanges() {
    var test = new TestContextManager(Embedded.class).getTestContext();
    var context = (ConfigurableApplicationContext) test.getApplicationContext();
    begin(context, "discarded");
    assertThatThrownBy(() -> begin(context, null)).hasMessageContaining("id is required");
    assertThatThrownBy(() -> saga(context).start(new Job("a"))).hasMessageContaining("Add @Transactional");
    assertThatThrownBy(() -> saga(context).read("discarded")).hasMessageContaining("only a test on PostgreSQL");
    assertThatThrownBy(() -> start(Map.of("spring.application.name", "shop")))
        .hasStackTraceContaining("malote needs PostgreSQL");
  }

  @Test
  void overdueAttemptsThatHoldEveryConnectionAreReported() throws Exception {
    try (var context = start(Databases.create(), "spring.datasource.hikari.maximum-pool-size=3",
        "malote.sidecar.options=--timeout=100ms")) {
      begin(context, "blocked");
      await().atMost(LIMIT).until(() -> health(context).getStatus().equals(Status.DOWN)
          && context.getBean(Application.class).entered.availablePermits() > 0);
      context.getBean(Application.class).proceed.release(1_000);
      await().atMost(LIMIT).until(() -> health(context).getStatus().equals(Status.UP));
    }
  }

  @Test
  void onlyTheCurrentTestContextRunsItsSidecar() throws Exception {
    var tests = Stream.of(Cached.class, Other.class).map(TestContextManager::new).toList();
    var method = Object.class.getMethod("toString");
    tests.get(0).prepareTestInstance(new Cached());
    var first = tests.get(0).getTestContext().getApplicationContext().getBean(Sidecar.class);
    tests.get(1).prepareTestInstance(new Other());
    var second = tests.get(1).getTestContext().getApplicationContext().getBean(Sidecar.class);
    assertThat(Stream.of(first, second).map(Sidecar::isRunning)).containsExactly(false, true);
    tests.get(0).beforeTestMethod(new Cached(), method);
    assertThat(Stream.of(first, second).map(Sidecar::isRunning)).containsExactly(true, false);
    first.stop();
  }

  @Test
  @Tag("rest")
  void itDoesNotOutliveAKilledJvm() throws Exception {
    var builder = new ProcessBuilder(ProcessHandle.current().info().command().orElseThrow(), "-XX:TieredStopAtLevel=1",
        "-classpath", System.getProperty("java.class.path"), Application.class.getName()).redirectErrorStream(true);
    var database = Databases.create();
    database.forEach((name, value) -> builder.command().add("--" + name + "=" + value));
    var jvm = builder.start();
    try {
      var line = jvm.inputReader().lines().filter(it -> it.startsWith("child ")).findFirst().orElseThrow();
      var status = Path.of("/proc", line.substring(6), "cmdline");
      assertThat(Files.readString(status)).contains("--attached");
      jvm.destroyForcibly();
      // a zombie has no command line, and nothing may reap it in a container
      await().atMost(LIMIT).ignoreExceptions().until(() -> !Files.exists(status) || Files.readString(status).isEmpty());
    } finally {
      jvm.destroyForcibly();
    }
  }

  private static ConfigurableApplicationContext start(Map<String, Object> database, String... properties) {
    return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE).properties(database)
        .run(Stream.of(properties).map(it -> "--" + it).toArray(String[]::new));
  }

  @SuppressWarnings("unchecked")
  private static Saga<Job> saga(ConfigurableApplicationContext context) { return context.getBean(Saga.class); }

  private static void begin(ConfigurableApplicationContext context, String id) {
    new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
        .execute(status -> saga(context).start(new Job(id)));
  }

  private static Health health(ConfigurableApplicationContext context) {
    return context.getBean("maloteHealthIndicator", HealthIndicator.class).health();
  }

  private static ProcessHandle child(ConfigurableApplicationContext context) {
    return ProcessHandle.of((Long) health(context).getDetails().get("pid")).orElseThrow();
  }

  private static void signal(String name, ProcessHandle process) throws IOException, InterruptedException {
    assertThat(new ProcessBuilder("sh", "-c", "kill -s " + name + " " + process.pid()).start().waitFor()).isZero();
  }
}
