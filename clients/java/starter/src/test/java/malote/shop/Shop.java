package malote.shop;

import static malote.SagaPath.reply;
import static malote.SagaPath.state;

import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityListeners;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import jakarta.persistence.PostRemove;
import jakarta.persistence.PostUpdate;
import jakarta.persistence.PreRemove;
import jakarta.persistence.PreUpdate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import malote.Bytes;
import malote.Command;
import malote.EffectHandler;
import malote.Emits;
import malote.Functions.Action;
import malote.Functions.Call;
import malote.Malote;
import malote.Message;
import malote.MessageHandler;
import malote.MessageInterceptor;
import malote.Pending;
import malote.Refuse;
import malote.Saga;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.data.domain.AbstractAggregateRoot;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** An application with JPA, whose handlers run what a test gives them. */
@SpringBootConfiguration
@EnableAutoConfiguration
@EnableJpaRepositories(considerNestedRepositories = true)
@Import({Shop.Handlers.class, Shop.Calls.class})
@Emits(value = Shop.Noted.class, terminal = true)
@Emits({Shop.Asked.class, Shop.Forwarded.class})
class Shop {
  @Message(type = "asked.v1", key = "id")
  record Asked(String id) {}
  @Message(type = "called.v1", key = "id")
  record Called(String id) {}
  @Message(type = "noted.v1", key = "id")
  record Noted(String id) {}
  @Message(type = "paid.v1")
  record Paid(String id) {}
  @Command(type = "reserve.v1", key = "id", result = Bin.class)
  record Reserve(String id) {}

  @Message(type = "forwarded.v1", key = "id")
  record Forwarded(String id) {}

  @Message(type = "parcel.scanned.v1")
  record Scanned(Bytes bytes) {}

  @Message(type = "parcel.archived.v1")
  record Archived(Bytes bytes) {}

  record Bin(String bin) {}

  record BeforeCommit(Runnable work) {}

  record AfterCommit(Runnable work) {}

  record Cart(String id, List<String> skus, Map<String, String> bins, @Nullable String bin) {}

  static class Line {
    public long cents;
  }

  record Seats(String id, Set<String> seats, List<Line> lines, Map<String, Long> prices) {}

  @Message(type = "chosen.v1")
  record Chosen(Set<String> meals) {}

  @Entity(name = "account")
  @EntityListeners(Announcer.class)
  static class Account extends AbstractAggregateRoot<Account> {
    @Id String id;
    int balance;

    static Account of(String id) {
      var account = new Account();
      account.id = id;
      return account;
    }

    Account withEvent() { return andEvent(new Noted(id)); }
  }

  record Announcer(Malote malote) {
    @PostPersist
    void announce(Account account) {
      if (account.id.startsWith("announced")) malote.publish(new Noted(account.id));
    }

    @PreUpdate
    @PreRemove
    void announceEarly(Account account) {
      if (account.id.startsWith("early")) malote.publish(new Noted(account.id));
    }

    @PostUpdate
    @PostRemove
    void announceChange(Account account) { announce(account); }
  }

  interface Accounts extends JpaRepository<Account, String> {}

  /** It is a proxy. */
  static class Handlers {
    static volatile Action<String> work;
    @Autowired private ApplicationEventPublisher events;

    @MessageHandler
    @Transactional(isolation = Isolation.REPEATABLE_READ)
    void on(Asked asked) throws Exception { work.run(asked.id()); }

    @MessageHandler
    Archived archive(Scanned event) {
      return new Archived(new Bytes(event.bytes().key(), event.bytes().data(), "application/x-archive"));
    }

    @MessageHandler
    Bin reserve(Reserve command) throws Exception {
      if (command.id().startsWith("refused")) throw new Refuse("full");
      return new Bin("b");
    }

    @Transactional
    void fail() { throw new IllegalStateException(); }

    @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
    void before(BeforeCommit event) { event.work().run(); }

    @MessageHandler
    void forward(Forwarded event) { events.publishEvent(event); }

    @TransactionalEventListener
    void after(AfterCommit event) { event.work().run(); }
  }

  static class Calls {
    @EffectHandler
    Noted call(Called called, String key) throws Exception {
      Handlers.work.run(key);
      return new Noted(called.id());
    }
  }

  final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

  static volatile MessageInterceptor interceptor = (message, invocation) -> invocation.proceed();

  @Bean
  MessageInterceptor interceptor() { return (message, invocation) -> interceptor.around(message, invocation); }

  @Bean
  Tracer tracer() {
    // without a processor, it creates no spans
    var provider =
        SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(SpanExporter.composite())).build();
    return new OtelTracer(provider.get("shop"), new OtelCurrentTraceContext(), event -> {});
  }

  @Bean
  Saga<Cart> checkout(Malote malote) {
    return malote.saga("checkout", 1, Cart.class, "id").uniqueKeys()
        .stepForEach("hold", state("skus"), String.class, Bin.class, (cart, sku) -> new Bin(sku + "!"))
        .whenDone("bins[part]", reply("bin"))
        .undoForEach(String.class, (cart, sku) -> calls.add("release " + sku))
        .effect("authorize", (cart, key) -> calls.add(key))
        .undo((cart, key) -> calls.add(malote.received().effectKey()))
        .waitFor("payment", Paid.class, Duration.ofDays(1)).onlyIf(cart -> cart.skus().size() > 1)
        .send("reserve", Reserve.class).pivot()
        .onEnd((cart, ending) -> calls.add(ending.status() + " " + ending.reason() + " " + cart.bin())).build();
  }

  /** Each reference is the cart's ID and a name. */
  @Bean
  Saga<Cart> deferred(Malote malote) {
    return malote.saga("deferred", 1, Cart.class, "id")
        .step("open", Pending.class, cart -> new Pending(cart.id() + "open"))
        .undo(Cart.class, Pending.class, cart -> new Pending(cart.id() + "close"))
        .stepForEach("hold", state("skus"), String.class, Pending.class, (cart, sku) -> new Pending(cart.id() + sku))
        .undoForEach(String.class, Pending.class, (cart, sku) -> new Pending(cart.id() + "release " + sku))
        .effect("find", Pending.or(Bin.class), (cart, key) -> new Pending(cart.id() + "find")).nothingToUndo()
        .effect("collect", Pending.class, (cart, key) -> new Pending(cart.id() + "collect")).pivot().build();
  }

  static volatile Call<Seats, Object> effect;

  /** Its instances wait, so that only tests call its functions. */
  @Bean
  Saga<Seats> seating(Malote malote) {
    return malote.saga("seating", 1, Seats.class, "id").waitFor("payment", Paid.class, Duration.ofDays(1))
        .waitFor("meals", Chosen.class, Duration.ofDays(1))
        .stepForEach("lose", state("lines"), Line.class, (seats, line) -> line.cents++)
        .step("forget", Pending.class, seats -> null)
        .step("lose-state", Pending.class, seats -> new Pending("" + seats.seats().add("lost")))
        .effect("call", Pending.or(Void.class), (seats, key) -> effect.run(seats)).pivot().build();
  }

  @Bean
  Saga<Cart> older(Malote malote) {
    return malote.saga("edit", 1, Cart.class, "id").ownFunctions().step("label", Bin.class, cart -> new Bin("old"))
        .build();
  }

  @Bean
  Saga<Cart> edit(Malote malote) {
    return malote.saga("edit", 2, Cart.class, "id").step("name", Bin.class, cart -> new Bin("new")).renamedFrom("label")
        .step("mutate", cart -> cart.skus().add("lost"))
        .step("rekey", Cart.class, cart -> new Cart("other", cart.skus(), cart.bins(), null)).build();
  }
}
