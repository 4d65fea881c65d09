package malote;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import malote.internal.spring.MaloteAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import tools.jackson.databind.json.JsonMapper;

/** What the start finds and refuses. It uses no connection. */
class StartTest {
  @Message(type = "ping.v1", key = "id")
  record Ping(String id) {}
  @Message(type = "keyless.v1")
  record Keyless(String id) {}
  @Message(type = "misspelt.v1", key = "Id")
  record Misspelt(String id) {}

  static class Fine {
    @MessageHandler(cannotFail = true, start = "now")
    Ping on(Keyless event) { return null; }
  }

  static class Elsewhere {
    @MessageHandler
    @Async
    void on(Ping ping) {}
  }

  static class Later {
    @MessageHandler
    CompletableFuture<Void> on(Ping ping) { return null; }
  }

  static class Apart {
    @MessageHandler
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    void on(Ping ping) {}
  }

  static class Foreign {
    @MessageHandler
    @Transactional("other")
    void on(Ping ping) {}
  }

  static class OnPrimary {
    @MessageHandler
    @Transactional
    void on(Ping ping) {}
  }

  @Transactional
  static class Writing {
    @EffectHandler
    void on(Ping ping, String key) {}
  }

  static class Listening {
    @MessageHandler
    @TransactionalEventListener
    void on(Ping ping) {}
  }

  static class Lossy {
    @MessageHandler
    List<Ping> on(Ping ping) { return null; }
  }

  static class Twice {
    @MessageHandler
    void on(Ping ping) {}

    @MessageHandler
    void again(Ping ping) {}
  }

  static class Retrying {
    @MessageHandler
    @Retryable
    void on(Ping ping) {}
  }

  static class RollingBack {
    @MessageHandler
    @Retryable
    @Transactional("own")
    void on(Ping ping) {}
  }

  static class RetryingChecked {
    @MessageHandler
    @Retryable
    @Transactional("own")
    void on(Ping ping) throws Exception {}
  }

  static class RetryingEffect {
    @EffectHandler
    @Retryable
    void on(Ping ping, String key) {}
  }

  static class Cached {
    @MessageHandler
    @Caching(cacheable = @Cacheable("pings"))
    public Ping on(Ping ping) { return null; }
  }

  @EnableResilientMethods
  @EnableCaching
  @EnableTransactionManagement
  static class Advising {}

  abstract static class Generic<T> {
    @MessageHandler
    void on(T message) {}
  }

  static class Specific extends Generic<Ping> {}

  @Emits(Keyless.class)
  static class Unordered {}
  @Emits(Misspelt.class)
  static class Mistyped {}

  static class Early {
    Early(Malote malote) { malote.publish(new Ping("p")); }
  }

  static class Unreachable extends AbstractDataSource {
    @Override
    public Connection getConnection() { throw new AssertionError("the start has taken a connection"); }

    @Override
    public Connection getConnection(String user, String password) { return getConnection(); }
  }

  static class WithoutJdbc extends DataSourceTransactionManager {
    @Override
    public void afterPropertiesSet() {}
  }

  private final ApplicationContextRunner unnamed =
      new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(MaloteAutoConfiguration.class))
          .withPropertyValues("malote.sidecar.enabled=false")
          .withBean("own", PlatformTransactionManager.class, () -> new DataSourceTransactionManager(new Unreachable()))
          .withBean("other", PlatformTransactionManager.class, WithoutJdbc::new);
  private final ApplicationContextRunner runner =
      unnamed.withPropertyValues("spring.application.name=shop", "malote.transaction-manager=own");

  @Test
  void lazyHandlersAndSagasAreDeclared() {
    runner.withPropertyValues("malote.sidecar=").withBean(Fine.class, Fine::new, bean -> bean.setLazyInit(true))
        .withInitializer(context -> ((GenericApplicationContext) context).registerBean(Saga.class,
            () -> context.getBean(Malote.class).saga("lazy", 1, Ping.class, "id").step("a", ping -> {}).build(),
            bean -> bean.setLazyInit(true)))
        .run(context -> {
          var declaration = JsonMapper.shared().readTree(context.getBean(Malote.class).declaration());
          assertThat(declaration.at("/sagas/0/saga").asString()).isEqualTo("lazy");
          assertThat(declaration.at("/consumes/0").toString()).contains("\"cannot_fail\":true",
              "\"emits\":[\"ping.v1\"]", "\"start\":\"now\"");
          assertThat(context).doesNotHaveBean(JsonMapper.class);
        });
  }

  @Test
  void aHandlerThatCouldNotCommitOnceIsRefused() {
    Map.of(Elsewhere.class, "cannot be @Async", Later.class, "return a future", Apart.class, "remove its propagation",
        Foreign.class, "another transaction manager", Writing.class, "a retry would repeat its writes", Lossy.class,
        "which would be lost",
        Twice.class, "two handlers", Unordered.class, "needs a key", Mistyped.class, "one of its fields: [id]",
        Early.class, "ApplicationRunner")
        .forEach((bean, message) -> assertFails(runner.withBean(bean), message));
    assertFails(runner.withBean(Listening.class), "would run twice");
    assertFails(runner.withBean(OnPrimary.class).withBean("primary", PlatformTransactionManager.class, WithoutJdbc::new,
        bean -> bean.setPrimary(true)),
        "another transaction manager");
  }

  @Test
  void adviceThatWouldRepeatOrSkipWritesIsRefusedOnlyIfItIsEnabled() {
    var advising = runner.withUserConfiguration(Advising.class).withBean(NoOpCacheManager.class);
    assertFails(advising.withBean(Retrying.class), "is @Retryable, so the writes of its failed attempts");
    assertFails(advising.withBean(RetryingChecked.class), "is @Retryable");
    assertFails(advising.withBean(Cached.class), "is @Cacheable");
    List.of(runner.withBean(Retrying.class), advising.withBean(RetryingEffect.class),
        advising.withBean(RollingBack.class))
        .forEach(start -> start.run(context -> assertThat(context).hasNotFailed()));
  }

  @Test
  void aGenericBaseClassHandlesItsSubclasssType() {
    runner.withBean(Specific.class)
        .run(context -> assertThat(context.getBean(Malote.class).declaration()).contains("ping.v1"));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aRoutingDataSourceWithoutAnInterceptorGetsAWarning(CapturedOutput log) {
    var router = new IsolationLevelDataSourceRouter();
    router.setTargetDataSources(Map.of());
    router.afterPropertiesSet();
    var routing = runner.withPropertyValues("malote.transaction-manager=routing").withBean(Fine.class)
        .withBean("routing", PlatformTransactionManager.class, () -> new DataSourceTransactionManager(router));
    routing.withBean(MessageInterceptor.class, () -> (message, invocation) -> invocation.proceed())
        .run(context -> assertThat(log).doesNotContain("no MessageInterceptor"));
    routing.run(context -> assertThat(log).contains("a routing DataSource, but no MessageInterceptor"));
  }

  @Test
  void aTestCanReplaceTheBean() {
    var replacement = Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Malote.class},
        (proxy, method, arguments) -> null);
    runner.withInitializer(context -> context.addBeanFactoryPostProcessor(beans -> {
      ((BeanDefinitionRegistry) beans).removeBeanDefinition("malote");
      beans.registerSingleton("malote", replacement);
    })).run(context -> assertThat(context).getBean(Malote.class).isSameAs(replacement));
  }

  @Test
  void anIncompleteSetUpNamesItsSetting() {
    assertFails(runner.withPropertyValues("malote.transport=x"), "the property malote.transport is unknown");
    assertFails(runner.withPropertyValues("spring.application.name="), "set spring.application.name");
    assertFails(unnamed.withPropertyValues("spring.application.name=shop"),
        "name one of several in malote.transaction-manager");
    assertFails(runner.withPropertyValues("malote.transaction-manager=other"), "has no DataSource");
    assertFails(runner.withPropertyValues("malote.sidecar.enabled=true"), "set malote.sidecar.store");
    assertFails(runner.withPropertyValues("malote.sidecar.enabled=true", "malote.sidecar.store=x",
        "malote.sidecar.command=/absent"), "malote.sidecar.command");
    assertFails(runner.withPropertyValues("malote.sidecar.enabled=true", "malote.sidecar.store=a.db"),
        "needs the application's PostgreSQL database");
  }

  private static void assertFails(ApplicationContextRunner start, String message) {
    start.run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
  }
}
