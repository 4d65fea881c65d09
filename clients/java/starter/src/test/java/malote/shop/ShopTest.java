package malote.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.micrometer.tracing.Tracer;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import malote.Bytes;
import malote.Databases;
import malote.Functions.Action;
import malote.Malote;
import malote.MessageInterceptor;
import malote.NotFound;
import malote.Reply;
import malote.Saga;
import malote.SagaStatus;
import malote.shop.Shop.Account;
import malote.shop.Shop.Asked;
import malote.shop.Shop.Bin;
import malote.shop.Shop.Cart;
import malote.shop.Shop.Noted;
import malote.shop.Shop.Reserve;
import malote.shop.Shop.Seats;
import malote.test.MaloteTest;
import org.hibernate.engine.spi.SessionImplementor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Transactions and sagas in an application with JPA. Its sidecar needs only the data source. */
@SpringBootTest(classes = Shop.class,
    properties = {"spring.jpa.hibernate.ddl-auto=create", "spring.datasource.hikari.auto-commit=false"})
class ShopTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Autowired private Shop shop;
  @Autowired private Malote malote;
  @Autowired private JdbcTemplate db;
  @Autowired private Shop.Accounts accounts;
  @Autowired private Shop.Handlers handlers;
  @Autowired private ApplicationEventPublisher events;
  @Autowired private PlatformTransactionManager manager;
  @Autowired private Tracer tracer;
  @Autowired private Saga<Cart> checkout;
  @Autowired private Saga<Cart> older;
  @Autowired private Saga<Cart> edit;
  @Autowired private Saga<Cart> deferred;
  @Autowired private Saga<Seats> seating;
  private final String id = UUID.randomUUID().toString();

  @DynamicPropertySource
  static void database(DynamicPropertyRegistry properties) {
    Databases.create().forEach((name, value) -> properties.add(name, () -> value));
  }

  @Test
  void everyWayToPublishJoinsTheTransaction() {
    List<Runnable> ways = List.of(() -> malote.publish(new Noted(id)), () -> events.publishEvent(new Noted(id)),
        () -> accounts.save(Account.of(id).withEvent()),
        () -> events.publishEvent(new Shop.BeforeCommit(() -> malote.publish(new Noted(id)))));
    for (int i = 0; i < ways.size(); i++) {
      var way = ways.get(i);
      new TransactionTemplate(manager).executeWithoutResult(status -> {
        way.run();
        status.setRollbackOnly();
      });
      assertThat(published(id)).isEqualTo(i);
      commit(way);
    }
    assertThat(published(id)).isEqualTo(ways.size());
  }

  @Test
  void aRepositorysOwnTransactionPublishesItsDomainEventsAndCallbacks() {
    accounts.save(Account.of(id).withEvent());
    accounts.save(Account.of("announced" + id));
    assertThat(List.of(published(id), published("announced" + id))).containsExactly(1, 1);
  }

  @Test
  void aCallbackPublishesOnlyAfterItsRowIsLocked() {
    List<Consumer<String>> changes =
        List.of(key -> commit(() -> accounts.findById(key).orElseThrow().balance++), accounts::deleteById);
    accounts.saveAll(List.of(Account.of("early" + id), Account.of("announced" + id)));
    for (var change : changes) {
      assertThatThrownBy(() -> change.accept("early" + id)).hasStackTraceContaining("use @PostUpdate or @PostRemove");
      change.accept("announced" + id);
    }
    assertThat(List.of(published("early" + id), published("announced" + id))).containsExactly(0, 3);
  }

  @Test
  void aTestDeliversBytesAndGetsThosePublished() throws Exception {
    var data = new byte[300];
    for (int i = 0; i < data.length; i++) data[i] = (byte) i;
    assertThat(MaloteTest.deliver(malote, new Shop.Scanned(new Bytes(id, data, "application/avro"))))
        .containsExactly(new Shop.Archived(new Bytes(id, data, "application/x-archive")));
  }

  @Test
  void aTestDeliversRecordHeadersAndGetsThosePublished() throws Exception {
    Shop.Handlers.work = key -> {
      malote.publish(new Noted(key));
      malote.publish(new Noted(key), null, Map.of(), malote.received().recordHeaders());
      malote.schedule(new Noted(key), Instant.now().plusSeconds(3600), null, Map.of(), Map.of("Due", "later"));
    };
    for (var given : List.of(Map.of("tenant-id", "ação", "__TypeId__", "example.Order"), Map.<String, String>of())) {
      assertThat(MaloteTest.deliverRecord(malote, new Asked(id), Map.of(), given))
          .extracting(MaloteTest.Published::recordHeaders).containsExactly(Map.of(), given, Map.of("Due", "later"));
    }
  }

  @Test
  void bytesAreOnlyForEvents() {
    var event = new Shop.Scanned(new Bytes(id, new byte[0], "application/avro"));
    assertThatThrownBy(() -> commit(() -> malote.sendReply(id, event))).hasMessageContaining("must be JSON");
    assertThatThrownBy(() -> MaloteTest.withoutDatabase().saga("wait", 1, Cart.class, "id")
        .waitFor("scan", Shop.Scanned.class, LIMIT).build()).hasMessageContaining("must be JSON");
  }

  @Test
  void aHandlerPassesItsMessageToListenersWithoutPublishingIt() throws Exception {
    assertThat(MaloteTest.deliver(malote, new Shop.Forwarded(id))).isEmpty();
  }

  @Test
  void aChangeThatNoTransactionCouldCommitIsRefused() {
    var readOnly = new TransactionTemplate(manager);
    readOnly.setReadOnly(true);
    var foreign =
        new TransactionTemplate(new DataSourceTransactionManager(new DelegatingDataSource(db.getDataSource())));
    List<Runnable> changes = List.of(() -> malote.publish(new Noted(id)), () -> events.publishEvent(new Noted(id)),
        () -> malote.schedule(new Noted(id), Instant.EPOCH), () -> malote.cancel(UUID.randomUUID()),
        () -> checkout.start(cart("a")));
    for (var change : changes) {
      Runnable refused = () -> assertThatThrownBy(change::run).isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("transaction");
      refused.run();
      readOnly.executeWithoutResult(status -> refused.run());
      with(Propagation.SUPPORTS, refused);
      commit(() -> with(Propagation.NOT_SUPPORTED, refused));
      commit(() -> foreign.executeWithoutResult(status -> refused.run()));
      commit(() -> CompletableFuture.runAsync(refused).join());
      // Spring only logs a listener's exception
      var listener = new CompletableFuture<Void>();
      commit(() -> events
          .publishEvent(new Shop.AfterCommit(() -> listener.completeAsync(() -> after(refused), Runnable::run))));
      assertThat(listener).isCompleted();
    }
    assertThat(published(id)).isZero();
  }

  @Test
  void aSwallowedSqlErrorFailsTheCommit() {
    assertThatThrownBy(() -> commit(() -> {
      malote.publish(new Noted(id));
      assertThatThrownBy(() -> db.execute("SELECT 1 / 0"));
    })).isInstanceOf(DataAccessException.class);
  }

  @Test
  void aSwallowedFailureOfAnApplicationEventFailsTheCommit() {
    assertThatThrownBy(() -> commit(() -> {
      accounts.save(Account.of(id));
      assertThatThrownBy(() -> events.publishEvent(new Noted(null)));
    })).hasMessageContaining("could not be published");
    assertThat(accounts.existsById(id)).isFalse();
  }

  @Test
  void anInterceptorRunsBeforeTheTransactionOfAHandlerAnEffectAndAStep() throws Exception {
    var seen = new CopyOnWriteArrayList<>();
    Shop.Handlers.work = key -> {};
    intercept((message, invocation) -> {
      if (!TransactionSynchronizationManager.isActualTransactionActive()) seen.add(message);
      invocation.proceed();
    });
    MaloteTest.deliver(malote, new Asked(id));
    MaloteTest.deliver(malote, new Shop.Called(id));
    MaloteTest.deliver(malote, edit, "label", cart(), Map.of());
    assertThat(seen).containsSubsequence(new Asked(id), new Shop.Called(id), cart());
  }

  @Test
  void anInterceptorCannotChangeTheHandlersOutcome() throws Exception {
    intercept((message, invocation) -> {});
    assertThatThrownBy(() -> deliver(key -> {})).hasMessageContaining("did not call proceed");
    intercept((message, invocation) -> catchThrowable(invocation::proceed));
    assertThatThrownBy(() -> deliver(ShopTest::failChecked)).isInstanceOf(IOException.class);
    intercept((message,
        invocation) -> commit(() -> assertThatThrownBy(invocation::proceed).hasMessageContaining("of its own")));
    assertThatThrownBy(() -> deliver(key -> {})).hasMessageContaining("did not call proceed");
    intercept((message, invocation) -> {
      invocation.proceed();
      invocation.proceed();
    });
    assertThat(deliver(key -> malote.publish(new Noted(key)))).containsExactly(new Noted(id));
  }

  @Test
  void awaitReturnsTheConnectionThatOpenInViewHolds(@Autowired EntityManagerFactory factory) throws Exception {
    var entities = factory.createEntityManager();
    TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
    try (entities) {
      var connection = entities.unwrap(SessionImplementor.class).getJdbcCoordinator().getLogicalConnection();
      commit(() -> older.start(cart()));
      assertThat(connection.isPhysicallyConnected()).isTrue();
      try (var rows = entities.createNativeQuery("SELECT generate_series(1, 2)").getResultStream()) {
        older.await(id, LIMIT);
        assertThat(rows.count()).isEqualTo(2);
      }
      older.await(id, LIMIT);
      assertThat(connection.isPhysicallyConnected()).isFalse();
      commit(() -> accounts.save(Account.of(id)));
    } finally {
      TransactionSynchronizationManager.unbindResource(factory);
    }
    assertThat(accounts.existsById(id)).isTrue();
  }

  @Test
  void awaitReloadsTheEntitiesThatOpenInViewHolds(@Autowired EntityManagerFactory factory) throws Exception {
    accounts.saveAll(List.of(Account.of(id), Account.of(id + "-deleted")));
    var entities = factory.createEntityManager();
    TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
    try (entities) {
      var deleted = entities.find(Account.class, id + "-deleted");
      var changed = entities.find(Account.class, id);
      commit(() -> {
        older.start(cart());
        db.update("UPDATE account SET balance = 7 WHERE id = ?", id);
        db.update("DELETE FROM account WHERE id = ?", id + "-deleted");
      });
      older.await(id, LIMIT);
      assertThat(changed.balance).isEqualTo(7);
      assertThat(entities.contains(deleted)).isFalse();
    } finally {
      TransactionSynchronizationManager.unbindResource(factory);
    }
  }

  @Test
  void aReadKeepsNoConnectionInAScopeWithoutATransaction() {
    with(Propagation.NOT_SUPPORTED, () -> {
      older.read(id);
      assertThat(TransactionSynchronizationManager.hasResource(db.getDataSource())).isFalse();
    });
  }

  @Test
  void anEntitysRowIsLockedBeforeItsEventIsWritten() {
    accounts.save(Account.of(id));
    commit(() -> {
      accounts.findById(id).orElseThrow().balance = 5;
      malote.publish(new Noted(id));
      assertThat(db.queryForObject("SELECT balance FROM account WHERE id = ?", Integer.class, id)).isEqualTo(5);
    });
  }

  @Test
  void aHandlerCommitsCompletelyOrNotAtAll() throws Exception {
    Map<Action<String>, String> failures = Map.of(ShopTest::failChecked, "checked",
        key -> assertThatThrownBy(handlers::fail), "has caught an exception",
        key -> with(Propagation.REQUIRES_NEW, () -> malote.publish(new Noted(key))),
        "outside the handler's transaction");
    failures.forEach((failure, message) -> assertThatThrownBy(() -> deliver(key -> {
      accounts.save(Account.of(key).withEvent());
      failure.run(key);
    })).hasMessageContaining(message));
    assertThat(List.of(accounts.existsById(id), published(id))).containsExactly(false, 0);

    Action<String> work = key -> {
      accounts.save(Account.of(db.queryForObject("SHOW transaction_isolation", String.class) + key));
      events.publishEvent(new Shop.BeforeCommit(() -> accounts.save(Account.of("announced" + key))));
    };
    assertThat(deliver(work)).containsExactly(new Noted("announced" + id));
    assertThat(deliver(work)).isEmpty();
    assertThat(accounts.existsById("repeatable read" + id)).isTrue();
  }

  @Test
  void anEffectPublishesItsResultAndNothingDuringItsCall() throws Exception {
    Shop.Handlers.work = key -> commit(() -> malote.publish(new Noted(id)));
    assertThatThrownBy(() -> MaloteTest.deliver(malote, new Shop.Called(id)))
        .hasMessageContaining("in an effect, return");
    Shop.Handlers.work = key -> assertThat(key).isEqualTo(malote.received().id());
    assertThat(MaloteTest.deliver(malote, new Shop.Called(id))).containsExactly(new Noted(id));
  }

  @Test
  @Transactional
  void aTestDeliversWithinItsTransaction() throws Exception {
    accounts.save(Account.of(id));
    assertThatThrownBy(() -> deliver(key -> {
      accounts.findById(key).orElseThrow().balance = 1;
      malote.publish(new Noted(key));
      db.execute("SELECT 1 / 0");
    })).isInstanceOf(DataAccessException.class);
    assertThat(deliver(key -> accounts.findById(key).orElseThrow().balance += 2)).isEmpty();
    assertThat(db.queryForObject("SELECT balance FROM account WHERE id = ?", Integer.class, id)).isEqualTo(2);
    assertThat(MaloteTest.deliver(malote, new Reserve(id))).containsExactly(Reply.done(Reserve.class, new Bin("b")));
    assertThat(MaloteTest.deliver(malote, new Reserve("refused")))
        .containsExactly(Reply.refused(Reserve.class, "full"));
    assertThat(CompletableFuture.supplyAsync(() -> accounts.existsById(id)).join()).isFalse();
  }

  @Test
  @Transactional
  void aTestsDeliveryFailsLikeARealOneAfterACaughtException() {
    Shop.Handlers.work = key -> assertThatThrownBy(handlers::fail);
    assertThatThrownBy(() -> MaloteTest.deliver(malote, new Asked(id))).hasMessageContaining("has caught an exception");
  }

  @Test
  void theSidecarDeliversOnAPlatformThreadAndInThePublishersTrace() throws Exception {
    var seen = new CompletableFuture<String>();
    Shop.Handlers.work = key -> seen.complete(Thread.currentThread().getName().replaceAll("[0-9]", "")
        + tracer.currentSpan().context().traceId() + malote.received().attributes().get("tenant"));
    var span = tracer.nextSpan().start();
    var scope = tracer.withSpan(span);
    try (scope) {
      commit(() -> malote.publish(new Asked(id), null, Map.of("tenant", "ação")));
    }
    assertThat(seen.get(LIMIT.toSeconds(), TimeUnit.SECONDS))
        .isEqualTo("malote-handler-" + span.context().traceId() + "ação");
  }

  @Test
  void aSagaRunsItsElementsConditionCommandAndEnd() throws Exception {
    shop.calls.clear();
    commit(() -> checkout.start(cart("a", "b")));
    assertThat(checkout.await(id, LIMIT, "authorize").orElseThrow().state().bins())
        .isEqualTo(Map.of("0", "a!", "1", "b!"));
    await().atMost(LIMIT).until(() -> checkout.read(id).orElseThrow().waiting().stream()
        .anyMatch(it -> it.step().equals("payment") && it.until() != null));
    assertThatThrownBy(() -> commit(() -> checkout.signal(id, new Shop.Paid("other"))))
        .hasMessageContaining("differs from the key");
    commit(
        () -> assertThatThrownBy(() -> checkout.await(id, LIMIT)).hasMessageContaining("cannot run in a transaction"));
    commit(() -> checkout.signal(UUID.fromString(id), new Shop.Paid(id.toUpperCase(Locale.ROOT))));
    assertThat(checkout.await(id, LIMIT).orElseThrow().passed()).containsExactly("hold", "authorize", "payment",
        "reserve");
    assertThat(List.of(nextCall(), nextCall())).endsWith("COMPLETED null b");
    assertThat(checkout.readMany(List.of("unknown", id))).containsOnlyKeys(id);
  }

  @Test
  void aRefusalUndoesTheEffectByItsKeyAndEachElement() throws Exception {
    shop.calls.clear();
    commit(() -> checkout.start(new Cart("refused" + id, List.of("a"), Map.of(), null)));
    assertThat(checkout.await("refused" + id, LIMIT).orElseThrow().status()).isEqualTo(SagaStatus.COMPENSATED);
    assertThat(nextCall()).isEqualTo(nextCall());
    assertThat(nextCall()).isEqualTo("release a");
    assertThat(nextCall()).startsWith("COMPENSATED").contains("full");
  }

  @Test
  void anOlderVersionKeepsItsFunctionsAndIsReadByNewNames() throws Exception {
    commit(() -> older.start(cart()));
    var instance = edit.await(id, LIMIT).orElseThrow();
    assertThat(List.of(instance.state().bin(), instance.passed())).containsExactly("old", List.of("name"));
  }

  @Test
  void aChangeThatWouldNotReachTheStateFailsItsFunction() throws Exception {
    assertThat(MaloteTest.deliver(malote, edit, "label", cart(), Map.of())).singleElement().extracting("payload")
        .isEqualTo(new Bin("new"));
    assertThatThrownBy(() -> MaloteTest.deliver(malote, edit, "mutate", cart(), Map.of()))
        .hasMessageContaining("changed skus in its input");
    assertThatThrownBy(() -> MaloteTest.deliver(malote, edit, "rekey", cart(), Map.of()))
        .hasMessageContaining("changed the saga's key");
  }

  @Test
  void stepsElementsEffectsAndUndosDeferTheirReplies() throws Exception {
    commit(() -> deferred.start(cart("a", "b")));
    answer("open", deferred.doneReply("open"));
    answer("b", deferred.doneReply("hold"));
    answer("a", deferred.doneReply("hold"));
    answer("find", deferred.doneReply("find", new Bin("found")));
    answer("collect", deferred.refusedReply("collect", "not paid"));
    answer("release b", deferred.doneReply("hold.undo"));
    answer("release a", deferred.doneReply("hold.undo"));
    answer("close", deferred.doneReply("open.undo"));
    var instance = deferred.await(id, LIMIT).orElseThrow();
    assertThat(List.of(instance.status(), instance.state().bin())).containsExactly(SagaStatus.COMPENSATED, "found");
    assertThat(instance.reason()).contains("not paid");
  }

  @Test
  void aFunctionThatMayDeferIsCheckedLikeAnyOther() throws Exception {
    Shop.effect = seats -> null;
    assertThat(call("call", seats())).containsExactly(seating.doneReply("call"));
    Shop.effect = seats -> new Bin("lost");
    assertThatThrownBy(() -> call("call", seats())).hasMessageContaining("needs no result");
    assertThatThrownBy(() -> call("forget", seats())).hasMessageContaining("must return a Pending");
    assertThatThrownBy(() -> call("lose-state", seats())).hasMessageContaining("changed seats in its input");
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aChangedElementGetsOneWarning(CapturedOutput log) throws Exception {
    var input = Map.of("id", id, "seats", List.of(), "lines", List.of(), "prices", Map.of(), "malote_element",
        new Shop.Line());
    call("lose", input);
    call("lose", input);
    assertThat(log.getAll()).containsOnlyOnce("seating.lose changed its element");
  }

  @Test
  void theOrderOfASetChangesNeitherAStartNorASignal() {
    commit(() -> seating.start(seats("b", "a")));
    assertThat(seating.read(id).orElseThrow().state().seats()).containsExactly("a", "b");
    commit(() -> assertThat(seating.signal(id, new Shop.Chosen(unordered("b", "a")))).isTrue());
    commit(() -> assertThat(seating.signal(id, new Shop.Chosen(unordered("a", "b")))).isTrue());
  }

  @Test
  void aSagasEffectStartsAChildButChangesNothingElse() throws Exception {
    Shop.effect = seats -> after(() -> commit(() -> older.start(cart())));
    assertThat(call("call", seats())).containsExactly(seating.doneReply("call"));
    assertThat(older.read(id)).isPresent();
    Shop.effect = seats -> after(() -> commit(() -> malote.publish(new Noted(id))));
    assertThatThrownBy(() -> call("call", seats())).hasMessageContaining("make it in a step");
    Shop.Handlers.work = key -> commit(() -> older.start(cart()));
    assertThatThrownBy(() -> MaloteTest.deliver(malote, new Shop.Called(id)))
        .hasMessageContaining("in an effect, return");
  }

  @Test
  void anInterceptorTakesTheTenantFromARecordHeader() throws Exception {
    intercept(new Tenants().tenants(malote));
    var seen = new ArrayList<String>();
    Shop.Handlers.work = key -> seen.add(Tenants.TENANT.get());
    MaloteTest.deliver(malote, new Asked(id), Map.of("maloterecordheaders", "{\"tenant-id\": \"acme\"}"));
    assertThat(seen).containsExactly("acme");
  }

  /** Only on this thread, because the sidecar delivers the messages of other tests. */
  private static void intercept(MessageInterceptor interceptor) {
    var test = Thread.currentThread();
    Shop.interceptor = (message, invocation) -> {
      if (Thread.currentThread() == test) interceptor.around(message, invocation);
      else invocation.proceed();
    };
  }

  @AfterEach
  void removeInterceptor() { Shop.interceptor = (message, invocation) -> invocation.proceed(); }

  private Cart cart(String... skus) { return new Cart(id, List.of(skus), Map.of(), null); }

  private Seats seats(String... seats) { return new Seats(id, unordered(seats), List.of(), Map.of()); }

  /** It hides its order, which stands for that of one JVM. */
  private static Set<String> unordered(String... items) {
    return Collections.unmodifiableSet(new LinkedHashSet<>(List.of(items)));
  }

  private List<Object> call(String step, Object input) throws Exception {
    return MaloteTest.deliver(malote, seating, step, input, Map.of());
  }

  /** Repeats the reply until its operation is pending, as a provider repeats a webhook. */
  private void answer(String name, Reply reply) {
    await().atMost(LIMIT).pollInterval(Duration.ofMillis(10)).ignoreException(NotFound.class).until(
        () -> new TransactionTemplate(manager).execute(status -> malote.sendReply(id + name, reply)),
        Reply.Outcome.SENT::equals);
  }

  private String nextCall() throws InterruptedException { return shop.calls.poll(LIMIT.toSeconds(), TimeUnit.SECONDS); }

  private List<Object> deliver(Action<String> work) throws Exception {
    Shop.Handlers.work = work;
    return MaloteTest.deliver(malote, new Asked(id), Map.of("id", id));
  }

  private int published(String key) {
    return db.queryForObject("SELECT count(*) FROM malote.outbox WHERE key = ?", Integer.class, key);
  }

  private void commit(Runnable work) { with(Propagation.REQUIRED, work); }

  private void with(Propagation propagation, Runnable work) {
    new TransactionTemplate(manager, new DefaultTransactionDefinition(propagation.value()))
        .executeWithoutResult(status -> work.run());
  }

  private static void failChecked(String key) throws IOException { throw new IOException("checked"); }

  private static Void after(Runnable work) {
    work.run();
    return null;
  }
}
