package malote.internal.spring;

import static malote.internal.Failure.require;

import io.micrometer.tracing.Tracer;
import malote.Malote;
import malote.Message;
import malote.MessageInterceptor;
import malote.internal.payload.Json;
import malote.internal.service.MicrometerTraces;
import malote.internal.service.Service;
import malote.internal.service.Traces;
import malote.internal.service.Transactions;
import malote.internal.sidecar.Pool;
import malote.internal.sidecar.Settings;
import malote.internal.sidecar.Sidecar;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.JacksonModule;

/** Besides the health indicators, it uses only classes that Spring Boot 3.5 and 4 have in the same package. */
@AutoConfiguration
public class MaloteAutoConfiguration {
  private static final String HEALTH = "org.springframework.boot.health.contributor.HealthIndicator";

  /** Keeps the starter's own reference when a test replaces the bean {@link Malote} with a mock. */
  record Own(Service service) {}

  @Bean
  Transactions maloteTransactions(Environment environment, ConfigurableListableBeanFactory beans) {
    var name = environment.getProperty("malote.transaction-manager");
    var manager = name != null ? beans.getBean(name, PlatformTransactionManager.class)
        : beans.getBeanProvider(PlatformTransactionManager.class).getIfUnique();
    require(manager != null,
        "it needs one transaction manager; configure a DataSource, or name one of several in malote.transaction-manager");
    return new Transactions(manager);
  }

  @Bean
  Malote malote(Own own) { return own.service(); }

  @Bean
  Own maloteService(Environment environment, ObjectProvider<Traces> traces,
      @Qualifier("malote") ObjectProvider<JacksonModule> modules) {
    var name = environment.getProperty("malote.service", environment.getProperty("spring.application.name", ""));
    require(!name.isBlank(),
        "set spring.application.name, or malote.service; that name identifies the service's messages and sagas");
    return new Own(
        new Service(name, new Json(modules.orderedStream().toList()), traces.getIfAvailable(() -> Traces.NONE)));
  }

  @Bean
  SmartInitializingSingleton maloteDeclaration(Own own, Transactions transactions,
      ConfigurableListableBeanFactory beans) {
    return () -> {
      new Scanner(own.service(), transactions.manager(), beans).scan();
      var interceptors = beans.getBeanProvider(MessageInterceptor.class).orderedStream().toList();
      own.service().intercept(interceptors);
      own.service().declare(transactions);
      if (interceptors.isEmpty() && own.service().types().hasHandlers()) Tenancy.warnIfUsed(transactions);
    };
  }

  @Bean
  Sidecar maloteSidecar(Own own, Transactions transactions, ApplicationContext context) {
    var settings = Settings.read(context.getEnvironment(), context.containsBean("maloteEventsFilter"));
    // only SpringApplication registers that bean, calls runners, and announces their end
    if (!context.containsLocalBean("springApplicationArguments")) own.service().startup().end();
    return new Sidecar(own.service(), settings, new Pool(transactions.dataSource()));
  }

  @Bean
  static Readiness maloteReadiness(ApplicationContext context) { return new Readiness(context); }

  /** Lets the handlers begin after the application's runners. */
  record Readiness(ApplicationContext context) implements ApplicationListener<ApplicationReadyEvent>, Ordered {
    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
      if (event.getApplicationContext() == context) context.getBean(Own.class).service().startup().end();
    }

    /** Another listener may wait for a handler. */
    @Override
    public int getOrder() { return HIGHEST_PRECEDENCE; }
  }

  @Bean
  ApplicationListener<ContextClosedEvent> maloteClosing(ApplicationContext context) {
    return event -> {
      // a child context's events arrive here too
      if (event.getApplicationContext() == context) context.getBean(Sidecar.class).stopRestarting();
    };
  }

  @Bean
  static ApplicationEvents maloteApplicationEvents(ObjectProvider<Malote> malote,
      ObjectProvider<Transactions> transactions) {
    return new ApplicationEvents(malote, transactions);
  }

  /** Publishes each application event that is a {@link Message}, in its publisher's transaction. */
  record ApplicationEvents(
      ObjectProvider<Malote> malote,
      ObjectProvider<Transactions> transactions) implements ApplicationListener<ApplicationEvent>, Ordered {
    @Override
    public void onApplicationEvent(ApplicationEvent event) {
      var payload = event instanceof PayloadApplicationEvent<?> wrapper ? wrapper.getPayload() : event;
      // A handler may pass its own message on to local listeners. For a subclass of a message, publish fails.
      if (payload == Scanner.HANDLED.get() || AnnotationUtils.findAnnotation(payload.getClass(), Message.class) == null)
        return;
      try {
        malote.getObject().publish(payload);
      } catch (RuntimeException error) {
        // a multicaster's error handler may only log it
        if (TransactionSynchronizationManager.isSynchronizationActive()) transactions.getObject().preventCommit(error);
        throw error;
      }
    }

    @Override
    public boolean supportsAsyncExecution() { return false; }

    /** An event precedes those that its other listeners publish. */
    @Override
    public int getOrder() { return HIGHEST_PRECEDENCE; }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
  static class Servlets {
    @Bean
    EventsFilter maloteEventsFilter(ObjectProvider<Sidecar> sidecar) {
      return new EventsFilter(SingletonSupplier.of(sidecar::getObject));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "io.micrometer.tracing.Tracer")
  static class Tracing {
    @Bean
    Traces maloteTraces(ObjectProvider<Tracer> tracer) {
      return new MicrometerTraces(SingletonSupplier.of(() -> tracer.getIfUnique(() -> Tracer.NOOP)));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = HEALTH)
  static class Actuator {
    @Bean
    HealthIndicator maloteHealthIndicator(Sidecar sidecar) {
      return () -> (sidecar.isUp() ? Health.up() : Health.down()).withDetails(sidecar.details()).build();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
  @ConditionalOnMissingClass(HEALTH)
  static class ActuatorOfBoot3 {
    @Bean
    org.springframework.boot.actuate.health.HealthIndicator maloteHealthIndicator(Sidecar sidecar) {
      return () -> org.springframework.boot.actuate.health.Health.status(sidecar.isUp() ? "UP" : "DOWN")
          .withDetails(sidecar.details()).build();
    }
  }
}
