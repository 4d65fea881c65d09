package malote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import jakarta.persistence.Entity;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Collections;
import java.util.Date;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import malote.internal.payload.Json;
import malote.internal.payload.Shape.Mismatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

class PayloadTest {
  enum Size {
    SMALL, LARGE;

    @Override
    public String toString() { return "a label"; }
  }

  record Sku(@JsonValue String value) {}

  record Line(String sku, int count) {
    Line {
      if (count < 0) throw new IllegalArgumentException("private " + sku);
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Card.class))
  sealed interface Means {}

  record Card(String number) implements Means {}

  record Order(@JsonAlias("order") String id, List<Line> lines, Map<String, Long> totals, Long cents,
      @Nullable String note, @Nullable Size size) {}

  record Everything(UUID id, BigDecimal amount, OffsetDateTime at, Instant instant, LocalDate day, Duration time,
      byte[] bytes, Sku sku,
      Set<Size> sizes, Optional<String> note, Means means, Map<String, Object> extra,
      @JsonProperty("is_open") boolean isOpen, float weight) {}

  record Tree(String name, List<Tree> children, @Nullable Tree parent) {}

  record OnlyLines(List<Line> lines) {}

  @Entity
  static class Customer {}

  record Holder(Object value) {}

  record Zoned(ZonedDateTime at) {}

  record Slots(Set<Zoned> slots) {}

  record Blob(byte[] bytes) {}

  record Blobs(Set<Blob> blobs) {}

  record Measured(double value) {}

  record OfJackson2(@com.fasterxml.jackson.databind.annotation.JsonSerialize String id) {}

  /** Jackson writes its flag, but cannot set it. */
  public static class Flagged {
    private boolean isPublic;

    public boolean isPublic() { return isPublic; }
  }

  /** As Lombok generates it for a value class with a forced empty constructor. */
  public static class Forced {
    private final long cents = Long.parseLong("0");

    public long getCents() { return cents; }
  }

  public static class Identified {
    private final UUID eventId = UUID.randomUUID();
  }

  public static class Inheriting extends Identified {
    public String order;
  }

  public static final class Built {
    private final String id;

    Built(String id, boolean isFromBuilder) { this.id = id; }

    public String getId() { return id; }
  }

  public static class Hidden {
    long cents;

    @Override
    public boolean equals(Object other) { return other instanceof Hidden; }

    @Override
    public int hashCode() { return 0; }
  }

  record Hiding(List<Hidden> list, Set<Hidden> set) {}

  public static class Deriving {
    private final int version = Integer.parseInt("2");
    private transient String cache;
    private String note;
    private long cents;
    private long doubled;
    private int hash;

    @Override
    public boolean equals(Object other) { return other instanceof Deriving that && cents == that.cents; }

    @Override
    public int hashCode() {
      if (hash == 0) hash = Long.hashCode(cents);
      return hash;
    }

    public int getVersion() { return version; }

    @JsonIgnore
    public String getNote() { return note; }

    public long getCents() { return cents; }

    public void setCents(long cents) {
      this.cents = cents;
      doubled = 2 * cents;
    }

    public long getDoubled() { return doubled; }
  }

  @JsonIgnoreProperties(value = "version", allowGetters = true)
  public static class Versioned {
    private final int version = Integer.parseInt("2");
    private final BigDecimal rate = new BigDecimal("1.50");

    public int getVersion() { return version; }

    public BigDecimal getRate() { return rate; }
  }

  record Dated(Date at) {}

  private final Json json = new Json(List.of());

  @ParameterizedTest
  @CsvSource(delimiter = '|',
      textBlock = """
          {"lines": [], "totals": {}}                                           | id is required
          {"id": null, "lines": [], "totals": {}}                               | id is required
          {"id": 4111, "lines": [], "totals": {}}                               | id must be of the type string
          {"id": "o", "lines": [{"sku": "a"}], "totals": {}}                    | lines[0].count is required
          {"id": "o", "lines": [{"sku": "a", "count": 1.9}], "totals": {}}      | lines[0].count must be of the type integer
          {"id": "o", "lines": [{"sku": "a", "count": "1"}], "totals": {}}      | lines[0].count must be of the type integer
          {"id": "o", "lines": [{"sku": "a", "count": 3e9}], "totals": {}}      | lines.0.count is invalid (InputCoercionException)
          {"id": "o", "lines": [{"sku": "a", "count": -1}], "totals": {}}       | lines.0 is invalid (IllegalArgumentException)
          {"id": "o", "lines": [null], "totals": {}}                            | lines[0] is required
          {"id": "o", "lines": [], "totals": {"private": true}}                 | totals[] must be of the type integer
          {"id": "o", "lines": [], "totals": {}, "size": "private"}             | size is invalid (InvalidFormatException)
          []                                                                    | the payload must be of the type object""")
  void aMissingOrCoercedValueIsRejectedByItsPath(String payload, String message) {
    assertThatThrownBy(() -> json.read(json.parse(payload), Order.class)).isInstanceOf(Mismatch.class)
        .hasMessage(message);
  }

  @Test
  void aStableTextSortsOnlySetsWithoutAnOrder() {
    record Sets(Map<String, List<Optional<Set<Set<Integer>>>>> deep, Set<Means> means, Set<Map<String, Integer>> maps,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable Set<String> none, Set<String> linked, Set<String> sorted,
        Set<Size> sizes) {}

    var value = new Sets(Map.of("k", List.of(Optional.of(unordered(unordered(3, 2), unordered(4, 1))))),
        unordered(new Card("2"), new Card("1")),
        unordered(new TreeMap<>(Map.of("a", 2, "b", 1)).reversed(), new TreeMap<>(Map.of("a", 1, "b", 2)).reversed()),
        null, new LinkedHashSet<>(List.of("b", "a")), new TreeSet<>(Set.of("a", "b")).reversed(),
        EnumSet.allOf(Size.class));
    assertThat(json.writeStable(value).tree()).isEqualTo(json.parse(
        """
            {"deep": {"k": [[[1, 4], [2, 3]]]}, "means": [{"@type": "Card", "number": "1"}, {"@type": "Card", "number": "2"}],
             "maps": [{"a": 1, "b": 2}, {"a": 2, "b": 1}], "linked": ["b", "a"], "sorted": ["b", "a"],
             "sizes": ["SMALL", "LARGE"]}"""));
  }

  /** It hides its order, which stands for that of one JVM. */
  private static <T> Set<T> unordered(T first, T second) {
    return Collections.unmodifiableSet(new LinkedHashSet<>(List.of(first, second)));
  }

  @Test
  void optionalFieldsAliasesAndOtherSpellingsAreAccepted() {
    var payload = json.parse(
        "{\"order\": \"o\", \"lines\": [{\"sku\": \"a\", \"count\": 2.0, \"added\": 1}], \"totals\": {}, \"note\": null}");
    assertThat(json.read(payload, Order.class))
        .isEqualTo(new Order("o", List.of(new Line("a", 2)), Map.of(), null, null, null));
  }

  @Test
  void usualTypesKeepTheirDigitsAndOffsets() {
    var value = new Everything(UUID.randomUUID(), new BigDecimal("12345678901234567890.10"),
        OffsetDateTime.parse("2026-03-01T12:00:00.5-03:00"),
        Instant.EPOCH, LocalDate.EPOCH, Duration.ofHours(1), new byte[]{1}, new Sku("a"), Set.of(Size.SMALL),
        Optional.empty(), new Card("1"),
        Map.of("n", 1L, "x", 0.1, "list", List.of("a")), true, 0.1f);
    assertThat(json.write(value).text()).contains("\"12345678901234567890.10\"", "12:00:00.5-03:00",
        "\"is_open\":true");
    json.write(new Blobs(Set.of(new Blob(new byte[]{1}), new Blob(new byte[]{2}))));
    assertThat(json.fields(Everything.class).values()).map(field -> field.shape().kind()).containsExactly("string",
        "string", "string", "string",
        "string", "string", "string", "string", "array", "string", "any", "object", "boolean", "number");
  }

  @Test
  void aValueThatWouldArriveChangedIsRefused() {
    var flagged = new Flagged();
    flagged.isPublic = true;
    var zoned = new Zoned(Instant.EPOCH.atZone(ZoneId.of("America/Sao_Paulo")));
    Map.of(flagged, "public would arrive changed", new Holder(new Line("a", 1)), "value would arrive changed", zoned,
        "use OffsetDateTime",
        new Slots(Set.of(zoned)), "slots[].at would arrive changed",
        new Measured(Double.NaN), "value must be of the type number", new Line("\ud800", 1), "lone surrogate",
        new Line(null, 1), "sku is required")
        .forEach((value, message) -> assertThatThrownBy(() -> json.write(value)).hasMessageContaining(message));
  }

  @Test
  void aClassThatIsSureToLoseAValueIsRefusedAtTheStart() {
    Map.of(Forced.class, "the final field cents", Inheriting.class, "the final field eventId", Built.class,
        "nor a constructor")
        .forEach(
            (type, message) -> assertThatThrownBy(() -> json.shape(type), "%s", type).hasMessageContaining(message));
  }

  @Test
  void aFieldThatJacksonCannotSetIsRefusedWhateverEqualsSays() {
    assertThatThrownBy(() -> json.read(json.parse("{\"list\": [{\"cents\": 1999}], \"set\": []}"), Hiding.class))
        .isInstanceOf(Mismatch.class).hasMessageContaining("Hidden.cents would arrive changed");
    assertThatThrownBy(() -> json.read(json.parse("{\"public\": true}"), Flagged.class))
        .hasMessageContaining("Flagged.public");
    var hidden = new Hidden();
    hidden.cents = 1999;
    for (var value : List.of(hidden, new Hiding(List.of(hidden), Set.of()), new Hiding(List.of(), Set.of(hidden)))) {
      assertThatThrownBy(() -> json.write(value)).hasMessageContaining("cents would arrive changed");
    }
  }

  @Test
  void constantTransientIgnoredAndDerivedFieldsAndALoadedDateAreAllowed() {
    var value = new Deriving();
    value.setCents(5);
    value.cache = "c";
    value.note = "n";
    assertThat(value.hashCode()).isEqualTo(5);
    assertThat(json.read(json.write(value).tree(), Deriving.class).getDoubled()).isEqualTo(10);
    assertThat(json.read(json.parse("{\"version\": 1, \"rate\": \"1.5\"}"), Versioned.class).getVersion()).isEqualTo(2);
    var loaded = Timestamp.from(Instant.parse("2026-03-01T12:00:00.123456Z"));
    assertThat(json.read(json.write(new Dated(loaded)).tree(), Dated.class).at()).hasTime(loaded.getTime());
  }

  @Test
  void aSchemaHasRequiredNullableAndRecursiveFields() {
    assertThat(json.tree(json.shape(Order.class).schema(true))).isEqualTo(json.parse(
        """
            {"type": "object", "required": ["id", "lines", "totals"], "properties": {
              "id": {"type": "string"}, "note": {"type": ["string", "null"]}, "cents": {"type": ["integer", "null"], "format": "int64"},
              "size": {"type": ["string", "null"], "enum": ["LARGE", "SMALL", null]},
              "totals": {"type": "object", "additionalProperties": {"type": "integer", "format": "int64"}},
              "lines": {"type": "array", "items": {"type": "object", "required": ["count", "sku"],
                "properties": {"sku": {"type": "string"}, "count": {"type": "integer", "format": "int32"}}}}}}"""));
    var tree = json.tree(json.shape(Tree.class).schema(true));
    assertThat(tree.at("/properties/children/items/$ref").asString()).isEqualTo("#/$defs/type0");
    assertThat(tree.at("/$defs/type0/properties/parent/anyOf/1/type").asString()).isEqualTo("null");
  }

  @Test
  void aNestedValueFillsOnlyAShapeWithoutFurtherFields() {
    assertThat(json.shape(Order.class).canFill(json.shape(OnlyLines.class))).isTrue();
    assertThat(json.shape(OnlyLines.class).canFill(json.shape(Order.class))).isFalse();
    assertThat(json.shape(Tree.class).canFill(json.shape(Tree.class))).isTrue();
  }

  @Test
  void entitiesAndTheAnnotationsOfJackson2AreRefused() {
    assertThatThrownBy(() -> json.shape(Customer.class)).hasMessageContaining("is a JPA entity");
    assertThatThrownBy(() -> json.shape(OfJackson2.class)).hasMessageContaining("OfJackson2.id has Jackson 2's");
  }

  @Test
  void aModuleChangesTheSchemaToo() {
    var module = new SimpleModule().addSerializer(Line.class, ToStringSerializer.instance);
    assertThat(new Json(List.of(module)).shape(Line.class).kind()).isEqualTo("string");
  }

  @Test
  void anyPayloadIsReadOrRejectedWithoutItsValues() {
    var random = new Random(1);
    var valid = "{'id':'o','lines':[{'sku':'a','count':1}],'totals':{'k':2},'cents':3,'note':'n','size':'SMALL'}"
        .replace('\'', '"');
    var places =
        List.of("\"o\"", "[{\"sku\":\"a\",\"count\":1}]", "\"a\"", ":1", "{\"k\":2}", ":2", ":3", "\"n\"", "\"SMALL\"");
    var values = List.of("null", "true", "4111", "-4111", "4111.5", "4111e400", "4111e-400", "\"4111\"", "[4111]",
        "{\"4111\":4111e30}", "[]", "{}");
    var rejected = 0;
    for (int i = 0; i < 1_000; i++) {
      var place = places.get(random.nextInt(places.size()));
      var payload = json
          .parse(valid.replace(place, (place.startsWith(":") ? ":" : "") + values.get(random.nextInt(values.size()))));
      try {
        json.write(json.read(payload, Order.class));
      } catch (Mismatch mismatch) {
        assertThat(mismatch.getMessage()).doesNotContain("4111");
        rejected++;
      }
    }
    assertThat(rejected).isBetween(500, 950);
  }
}
