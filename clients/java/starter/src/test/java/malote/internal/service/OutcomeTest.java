package malote.internal.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import malote.Databases;
import malote.internal.service.Transactions.Call;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A transaction ends in the same way with and without a call of malote's. */
class OutcomeTest {
  private enum Mishap {
    NONE, EXPIRED_TIMEOUT, STATEMENT_AFTER_TIMEOUT, EXCEPTION, ROLLBACK_ONLY, BEFORE_COMMIT, AFTER_COMMIT
  }

  private record Outcome(String exception, boolean isCommitted) {}

  private static final HikariDataSource POOL = new HikariDataSource();
  private static final JdbcTemplate DB = new JdbcTemplate(POOL);
  private static final List<Transactions> MANAGERS = new ArrayList<>();

  static {
    POOL.setJdbcUrl((String) Databases.create().get("spring.datasource.url"));
    POOL.setMinimumIdle(1);
    DB.execute("CREATE TABLE debit (id text)");
    var factory = new LocalContainerEntityManagerFactoryBean();
    factory.setDataSource(POOL);
    factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    factory.setPackagesToScan(OutcomeTest.class.getPackageName());
    factory.afterPropertiesSet();
    Stream
        .of(new DataSourceTransactionManager(POOL), new JdbcTransactionManager(POOL),
            new JpaTransactionManager(factory.getObject()))
        .forEach(manager -> MANAGERS.add(new Transactions(manager)));
  }

  @AfterAll
  static void close() { POOL.close(); }

  static Stream<Arguments> table() {
    return MANAGERS.stream()
        .flatMap(manager -> Stream.of(Propagation.REQUIRED, Propagation.REQUIRES_NEW, Propagation.NESTED)
            .flatMap(
                propagation -> Stream.of(Mishap.values()).map(mishap -> Arguments.of(manager, propagation, mishap))));
  }

  @ParameterizedTest
  @MethodSource("table")
  void aCallChangesNoOutcome(Transactions transactions, Propagation propagation, Mishap mishap) {
    var without = run(transactions.manager(), propagation, status -> happen(mishap, status));
    var with = run(transactions.manager(), propagation, status -> {
      transactions.write(new Call("1"));
      happen(mishap, status);
    });
    assertThat(with).isEqualTo(without);
  }

  @Test
  void aSwallowedFailurePreventsTheCommitUnlessItsSavepointIsRestored() {
    var transactions = MANAGERS.get(0);
    var failure = new IllegalStateException();
    assertThat(run(transactions.manager(), Propagation.REQUIRED, status -> transactions.preventCommit(failure)))
        .isEqualTo(new Outcome("Failure", false));
    for (var failsFirst : List.of(true, false)) {
      var outcome = run(transactions.manager(), Propagation.REQUIRED, status -> {
        if (failsFirst) transactions.preventCommit(failure);
        template(transactions.manager(), Propagation.NESTED).executeWithoutResult(nested -> {
          transactions.preventCommit(failure);
          nested.setRollbackOnly();
        });
      });
      assertThat(outcome.isCommitted()).isEqualTo(!failsFirst);
    }
  }

  @Test
  void aRoutedDatabaseTakesChangesOnlyOnceARelayHasRunOnIt() throws Exception {
    var migrate = new ProcessBuilder(System.getenv("MALOTE_SIDECAR_COMMAND"), "migrate", "--store", POOL.getJdbcUrl());
    assertThat(migrate.start().waitFor()).isZero();
    var router = new IsolationLevelDataSourceRouter();
    router.setTargetDataSources(Map.of());
    router.setDefaultTargetDataSource(POOL);
    router.afterPropertiesSet();
    var routed = new Transactions(new JdbcTransactionManager(router));
    Runnable write =
        () -> template(routed.manager(), Propagation.REQUIRED).execute(status -> routed.write(new Call("1")));
    assertThat(catchThrowable(write::run)).hasMessageContaining("no sidecar or relay has run");
    DB.execute("INSERT INTO malote.relay (name) VALUES ('outbox')");
    write.run();
  }

  /** Debits and then works, in a transaction within another. */
  private static Outcome run(PlatformTransactionManager manager, Propagation propagation,
      Consumer<TransactionStatus> work) {
    var id = UUID.randomUUID().toString();
    var error = catchThrowable(() -> template(manager, Propagation.REQUIRED)
        .executeWithoutResult(outer -> template(manager, propagation).executeWithoutResult(status -> {
          DB.update("INSERT INTO debit VALUES (?)", id);
          work.accept(status);
        })));
    return new Outcome(error == null ? null : error.getClass().getSimpleName(),
        DB.queryForObject("SELECT EXISTS (SELECT FROM debit WHERE id = ?)", Boolean.class, id));
  }

  private static TransactionTemplate template(PlatformTransactionManager manager, Propagation propagation) {
    return new TransactionTemplate(manager, new DefaultTransactionDefinition(propagation.value()));
  }

  private static void happen(Mishap mishap, TransactionStatus status) {
    switch (mishap) {
      case EXPIRED_TIMEOUT, STATEMENT_AFTER_TIMEOUT -> {
        ((ConnectionHolder) TransactionSynchronizationManager.getResource(POOL)).setTimeoutInMillis(-1_000);
        if (mishap == Mishap.STATEMENT_AFTER_TIMEOUT) DB.execute("SELECT 1");
      }
      case EXCEPTION -> throw new ArithmeticException();
      case ROLLBACK_ONLY -> status.setRollbackOnly();
      default -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
        @Override
        public void beforeCommit(boolean isReadOnly) {
          if (mishap == Mishap.BEFORE_COMMIT) throw new ArithmeticException();
        }

        @Override
        public void afterCommit() {
          if (mishap == Mishap.AFTER_COMMIT) throw new ArithmeticException();
        }
      });
    }
  }
}
