package malote;

import static malote.SagaPath.part;
import static malote.SagaPath.reply;
import static malote.SagaPath.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import malote.internal.payload.Json;
import malote.internal.service.Service;
import malote.test.MaloteTest;
import malote.test.Scenario;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** The builder's documents, and their scenarios. */
class DocumentsTest {
  record Line(String sku) {}

  record Basket(String order, long amount, BigDecimal price, List<Line> lines, Double weight, @Nullable String giftNote,
      @Nullable String approver, @Nullable Map<String, String> bins, @Nullable String ending, Boolean insured) {}

  @Message(type = "done.v1", topic = "replies")
  record Done(String order) {}
  @Message(type = "refused.v1", topic = "replies")
  record Refused(String order, @Nullable String ending) {}
  @Message(type = "picked.v1")
  record Picked(String order, String bin) {}
  @Message(type = "approved.v1")
  record Approved(String order, String approver) {}
  @Message(type = "rejected.v1")
  record Rejected(String order) {}
  @Message(type = "ended.v1", topic = "orders", key = "order")
  record Ended(String order, String ending) {}

  @Command(type = "pick.v1", topic = "stock", key = "sku", done = Picked.class, refused = Refused.class)
  record Pick(String order, String sku) {}

  @Command(type = "unpick.v1", topic = "stock", key = "sku", done = Done.class)
  record Unpick(String order, String sku, @Nullable String bin) {}

  @Command(type = "insure.v1", key = "order", done = Done.class, refused = Refused.class)
  record Insure(String order, Map<String, String> parcel) {}

  @Command(type = "charge.v1", topic = "billing", done = Done.class, refused = Refused.class)
  record Charge(String order, long total, BigDecimal price, String currency, @Nullable String giftNote,
      @Nullable String coupon) {}

  @Command(type = "claim.v1", topic = "billing", done = Done.class)
  record Claim(String order) {}
  @Command(type = "refund.v1", topic = "billing", done = Done.class)
  record Refund(String order) {}

  record Trip(String id, int nights, Long cents, @Nullable String ticket) {}

  record Nights(int nights) {}

  record Price(long cents) {}

  record Ticket(String ticket) {}

  @Message(type = "extended.v1")
  record Extended(int nights) {}

  @Message(type = "discounted.v1")
  record Discounted(Long cents) {}

  record Cart(String id, List<Line> lines) {}

  @Command(type = "guest.notify.v1", topic = "guests.v1", result = Ticket.class)
  record Notify(String id) {}

  private final Malote malote = MaloteTest.withoutDatabase();
  private final Json json = new Json(List.of());

  @Test
  void everyOptionGivesTheSharedDocument() throws IOException {
    var saga = malote.saga("features", 2, Basket.class, "order")
        .withDefault("weight", 0.5).withDefault("bins", Map.of()).withDefault("ending", "CANCELLED")
        .withDefault("insured", false)
        .send("pick", Pick.class).forEach(state("lines")).by("sku").field("sku", part("sku"))
        .whenDone("bins[part]", reply("bin"))
        .undo(Unpick.class)
        .undoOptions(undo -> undo.field("sku", part("sku")).field("bin", state("bins[part]").ifSet())
            .within(Duration.ofMillis(1500)))
        .waitFor("approval", Approved.class, Duration.ofDays(2)).refusedBy(Rejected.class)
        .whenRefused("ending", "REJECTED")
        .onlyIf(state("amount").gte((1L << 53) + 1).or(state("price").gt(new BigDecimal("99.9")))
            .or(state("ending").isIn("A", "B")))
        .parallel(group -> group.sleep("wrap", Duration.ofMinutes(10)).onlyIf(state("giftNote").isSet())
            .send(Insure.class).optional().nothingToUndo().whenDone("insured", true)
            .whenRefused("ending", reply("ending").ifSet())
            .field("parcel", Map.of("first", state("lines.0.sku"), "class", "small"))
            .onlyIf(state("weight").lt(state("amount")).and(state("weight").lte(2.5)).and(state("ending").ne("A"))
                .and(state("insured").eq(false))))
        .send(Charge.class).pivot().field("total", state("amount")).field("currency", "EUR")
        .whenRefused("ending", reply("ending").ifSet())
        .within(Duration.ofSeconds(90))
        .retry(Retry.attempts(5).within(Duration.ofHours(1)).backoff(Duration.ofSeconds(1), Duration.ofMinutes(1)))
        .undo(Claim.class).undoOptions(undo -> undo.onRequest().onlyIf(state("insured").eq(true)))
        .undo(Refund.class).undoOptions(undo -> undo.onRequest().retry(Retry.attempts(3)))
        .onEnd(SagaStatus.COMPLETED, Ended.class).field("ending", "PAID").key("order")
        .onEnd(SagaStatus.COMPENSATED, Ended.class).build();
    assertThat(json.parse(saga.document())).isEqualTo(shared("features"));
  }

  @Test
  void functionsGiveTheSharedDocument() throws IOException {
    assertThat(json.parse(trip().document())).isEqualTo(shared("functions"));
    Scenario.check(MaloteTest.withoutDatabase().saga("t", 1, Trip.class, "id").step("a", trip -> {}).build());
  }

  @Test
  void aScenarioAnswersFunctionsCommandsAndEmptyUndos() {
    var priced = Scenario.of(trip(), new Trip("t1", 2, null, null)).done("hold").done("price", new Price(5));
    var completed = priced.done("charge").reply(Reply.done(Notify.class, new Ticket("x"))).run();
    assertThat(completed).isEqualTo(new Scenario.Result<>(SagaStatus.COMPLETED, null, new Trip("t1", 2, 5L, "x"),
        List.of(new Notify("t1")), List.of(), List.of()));
    assertThat(priced.refuse("charge", "declined").run().waiting()).containsExactly("hold");
    assertThat(priced.refuse("charge", "declined").done("hold.undo").run().status()).isEqualTo(SagaStatus.COMPENSATED);
    assertThatThrownBy(() -> priced.done("hold.undo").run()).isInstanceOf(AssertionError.class);
    assertThatThrownBy(() -> priced.done("price")).hasMessageContaining("needs malote.DocumentsTest$Price");
  }

  @Test
  void aScenarioAnswersElementsAndConditions() {
    var saga =
        malote.saga("cart", 1, Cart.class, "id").stepForEach("hold", state("lines"), Line.class, (cart, line) -> {})
            .sleep("nap", Duration.ofHours(1)).onlyIf(cart -> true).build();
    var held = Scenario.of(saga, new Cart("c", List.of(new Line("a"), new Line("a")))).done("hold#0").done("hold#1");
    assertThat(held.done("nap.when", false).run().status()).isEqualTo(SagaStatus.COMPLETED);
    assertThat(held.done("nap.when", true).run().waiting()).containsExactly("nap");
  }

  @Test
  void theCheckFindsAFieldThatNoStepSets() {
    var saga = malote.saga("t", 1, Trip.class, "id")
        .sleep("nap", Duration.ofHours(1)).onlyIf(state("cents").gt(1)).build();
    assertThatThrownBy(() -> Scenario.check(saga)).hasMessageContaining("state.cents");
  }

  @Test
  void aMistakeIsRefusedWithItsCause() {
    Map.<String, UnaryOperator<SagaBuilder<Trip>>>ofEntries(
        Map.entry("pivot must follow a step", saga -> saga.parallel(group -> group.step("a", trip -> {})).pivot()),
        Map.entry("the sleep a cannot take within",
            saga -> saga.sleep("a", Duration.ofDays(1)).within(Duration.ofDays(1))),
        Map.entry("if, and only if, that is an effect", saga -> saga.effect("a", (trip, key) -> {}).undo(trip -> {})),
        Map.entry("onlyIf follows the undo", saga -> saga.step("a", trip -> {}).undo(trip -> {}).onlyIf(trip -> true)),
        Map.entry("t.a discards its Price", saga -> saga.step("a", trip -> new Price(trip.nights()))),
        Map.entry("t.c discards its Price",
            saga -> saga.effect("c", (trip, key) -> CompletableFuture.supplyAsync(() -> new Price(1)).join())),
        Map.entry("t.d does not wait",
            saga -> saga.effect("d", (trip, key) -> retrying(() -> CompletableFuture.completedFuture(1)))),
        Map.entry("t.e discards its Done; publish it", saga -> saga.step("e", trip -> new Done(trip.id()))),
        Map.entry("t.f discards its Pending", saga -> saga.step("f", trip -> new Pending(trip.id()))),
        Map.entry("pass Pending.class before the function", saga -> saga.effect("a", (trip, key) -> {})
            .undo((trip, key) -> new Pending(key))),
        Map.entry("an end function has no reply to defer",
            saga -> saga.onEnd((trip, ending) -> new Pending(trip.id()))),
        Map.entry("Pending.class stores no reference", saga -> saga.step("a", Pending.class, trip -> null)
            .whenDone("ticket", reply("reference"))),
        Map.entry("t.b discards its Trip", saga -> saga.step("b", DocumentsTest::longer)),
        Map.entry("t.a.undo does not wait for its CompletableFuture",
            saga -> saga.effect("a", (trip, key) -> {}).undo((trip, key) -> CompletableFuture.runAsync(() -> {}))),
        Map.entry("both extended.v1 and the state have nights",
            saga -> saga.step("a", trip -> {}).waitFor("b", Extended.class, Duration.ofDays(1))),
        Map.entry("reply(\"cents\").ifSet()", saga -> saga.waitFor("a", Discounted.class, Duration.ofDays(1))),
        Map.entry("state's nights without a loss",
            saga -> saga.step("a", Price.class, trip -> null).whenDone("nights", reply("cents"))),
        Map.entry("takes one undo", saga -> saga.step("a", trip -> {}).undo(trip -> {}).undo(trip -> {})),
        Map.entry("two steps use the type t.a", saga -> saga.step("a", trip -> {}).step("a", trip -> {})),
        Map.entry("returns sku; add it to the state", saga -> saga.step("a", Line.class, trip -> null)),
        Map.entry("reads sku", saga -> saga.step("a", Line.class, Void.class, line -> null)),
        Map.entry("would overwrite", saga -> saga.parallel(group -> group.step("a", Trip.class, trip -> trip))),
        Map.entry("claim.v1 needs order", saga -> saga.send(Claim.class)),
        Map.entry("needs @Command", saga -> saga.send(Done.class)),
        Map.entry("has no field typo", saga -> saga.send(Notify.class).field("typo", 1)),
        Map.entry("would be a constant", saga -> saga.send(Notify.class).field("id", "state.id")),
        Map.entry("no stable order", saga -> saga.withDefault("ticket", Set.of(1, 2))),
        Map.entry("boxed or nullable", saga -> saga.withDefault("nights", 1)),
        Map.entry("cannot be copied", saga -> saga.send(Notify.class).whenDone("cents", reply("ticket"))),
        Map.entry("needs a list or a map", saga -> saga.stepForEach("a", state("id"), Line.class, (trip, line) -> {})),
        Map.entry("has two conditions",
            saga -> saga.step("a", trip -> {}).onlyIf(trip -> true).onlyIf(state("nights").gt(1))),
        Map.entry("still in use", saga -> saga.step("a", trip -> {}).step("b", trip -> {}).renamedFrom("a")))
        .forEach((message,
            mistake) -> assertThatThrownBy(
                () -> mistake.apply(MaloteTest.withoutDatabase().saga("t", 1, Trip.class, "id")).build())
                .hasMessageContaining(message));
  }

  @Test
  void aFunctionMayDropValuesOnPurpose() {
    var saga = malote.saga("t", 1, Trip.class, "id").step("a", trip -> {
      var call = CompletableFuture.completedFuture(longer(trip));
      call.orTimeout(1, TimeUnit.DAYS);
      longer(trip);
      call.join();
    }).step("b", trip -> CompletableFuture.completedFuture(1).thenCompose(CompletableFuture::completedFuture).join())
        .build();
    assertThat(json.parse(saga.document()).get("steps")).hasSize(2);
  }

  @Test
  void aDeferralLeavesTheDocumentAsItIs() {
    var immediate = malote.saga("t", 1, Trip.class, "id").step("a", trip -> {}).step("b", Price.class, trip -> null);
    var deferred = MaloteTest.withoutDatabase().saga("t", 1, Trip.class, "id")
        .step("a", Pending.class, trip -> new Pending("a")).step("b", Pending.or(Price.class), trip -> new Pending("b"))
        .build();
    assertThat(deferred.document()).isEqualTo(immediate.build().document());
    assertThatThrownBy(() -> deferred.doneReply("b")).hasMessageContaining("needs malote.DocumentsTest$Price");
    assertThatThrownBy(() -> deferred.refusedReply("c", "no")).hasMessageContaining("no step or undo c");
  }

  @Test
  void pendingIsNoResultForAStateWithAReference() {
    record Payment(String id, @Nullable String reference) {}

    assertThatThrownBy(() -> malote.saga("t", 1, Payment.class, "id")
        .effect("a", Pending.class, (payment, key) -> new Pending(key)).pivot().build())
        .hasMessageContaining("Pending.or(Void.class)");
  }

  @Test
  void aResultWithFurtherNestedFieldsIsRefused() {
    record Counted(String sku, int count) {}

    record Lines(List<Counted> lines) {}

    assertThatThrownBy(() -> malote.saga("cart", 1, Cart.class, "id").step("a", Lines.class, cart -> null).build())
        .hasMessageContaining("without a loss");
  }

  @Test
  void theDeclarationHasTheOptionsOfVersionsAndTheNestedFields() {
    malote.saga("cart", 2, Cart.class, "id").step("reserve", cart -> {}).renamedFrom("hold").build();
    malote.saga("cart", 1, Cart.class, "id").ownFunctions().step("hold", cart -> {}).undo(cart -> {}).build();
    var service = (Service) malote;
    service.declare(null);
    var declaration = json.parse(service.declarationWithStates());
    assertThat(declaration.get("saga_options"))
        .isEqualTo(json.parse("{\"cart\": {\"own_functions\": [1], \"renamed\": {\"hold\": \"reserve\"}}}"));
    assertThat(declaration.at("/saga_states/cart/2/properties/lines/items/required/0").asString()).isEqualTo("sku");
    assertThat(declaration.at("/saga_states/cart/2/x-malote-undos")).isEqualTo(json.parse("[]"));
    assertThat(declaration.at("/saga_states/cart/1/x-malote-undos")).isEqualTo(json.parse("[\"cart.hold.undo\"]"));
    assertThat(service.declaration()).doesNotContain("saga_states");
    assertThatThrownBy(this::trip).hasMessageContaining("built after the start");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  sealed interface Payment permits Card, Split {}

  record Card(long cents, @Nullable Line line) implements Payment {}

  record Split(List<Payment> parts) implements Payment {}

  @Test
  void aStatesSchemaHasTheFieldsWithinValuesThatAreNotValidated() {
    record Till(String id, @Nullable Payment payment, @JsonDeserialize(as = ArrayList.class) List<Line> lines,
        @JsonSerialize(using = ToStringSerializer.class) Line text, Object any) {}

    var line = "{'properties': {'sku': {'anyOf': [{'type': 'string'}]}}, 'required': ['sku']}";
    var expected =
        """
            {'id': {'type': 'string'}, 'text': {}, 'any': {},
             'lines': {'x-malote-variants': [{'type': 'array', 'items': {'anyOf': [LINE]}}]},
             'payment': {'x-malote-variants': [
               {'properties': {'cents': {'anyOf': [{'type': 'integer'}]}, 'line': {'anyOf': [LINE]}}, 'required': ['cents']},
               {'properties': {'parts': {'anyOf': [{'type': 'array', 'items': {'anyOf': [{'properties': {}}]}}]}},
                'required': ['parts']}]}}""";
    var shape = json.shape(Till.class);
    assertThat(json.tree(shape.stateSchema().get("properties")))
        .isEqualTo(json.parse(expected.replace("LINE", line).replace('\'', '"')));
    assertThat(shape.schema(true).toString()).doesNotContain("variants");
  }

  @Test
  void aHigherVersionCannotDropAnUndo() {
    malote.saga("cart", 1, Cart.class, "id").step("hold", cart -> {}).undo(cart -> {}).build();
    malote.saga("cart", 2, Cart.class, "id").step("hold", cart -> {}).build();
    assertThatThrownBy(() -> ((Service) malote).declare(null)).hasMessageContaining("version 1 needs cart.hold.undo");
  }

  private static <T> T retrying(Supplier<T> call) { return call.get(); }

  private static Trip longer(Trip trip) { return new Trip(trip.id, trip.nights + 1, null, null); }

  private Saga<Trip> trip() {
    return malote.saga("trip", 1, Trip.class, "id").withDefault("cents", 0).step("hold", trip -> {}).undo(trip -> {})
        .step("price", Nights.class, Price.class, nights -> new Price(1)).effect("charge", (trip, key) -> {}).pivot()
        .send(Notify.class).build();
  }

  private JsonNode shared(String name) throws IOException {
    return json.parse(Files.readString(Path.of("../../conformance", name + ".saga.json")));
  }
}
