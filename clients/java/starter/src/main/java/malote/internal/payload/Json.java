package malote.internal.payload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static malote.internal.Failure.require;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.math.BigDecimal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import malote.internal.Failure;
import malote.internal.payload.Shape.Mismatch;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** Reads and writes payloads with a private mapper, so that the application's settings never change a message. */
public final class Json {
  private static final String KOTLIN_MODULE = "tools.jackson.module.kotlin.KotlinModule";
  static final boolean HAS_KOTLIN_MODULE = ClassUtils.isPresent(KOTLIN_MODULE, Json.class.getClassLoader());

  /** A value as text, and as the tree that its consumers read. */
  public record Written(String text, JsonNode tree) {}

  private final UnsetFields unsetFields = new UnsetFields(this::tree);
  private final JsonMapper mapper;
  private final JsonMapper stableMapper;
  private final Map<Class<?>, Shape> shapes = new ConcurrentHashMap<>();

  public Json(List<JacksonModule> modules) {
    var builder = JsonMapper.builder()
        // many consumers read a number as a double
        .withConfigOverride(BigDecimal.class, it -> it.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING)))
        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
        // a label must not be part of the wire format
        .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
        .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
    // in its order, so that a set of objects without `equals` is compared in linear time
    builder.addModule(new SimpleModule("malote").addAbstractTypeMapping(Set.class, LinkedHashSet.class)
        .setDeserializerModifier(unsetFields));
    if (HAS_KOTLIN_MODULE) {
      var module = ClassUtils.resolveClassName(KOTLIN_MODULE, Json.class.getClassLoader());
      builder.addModule((JacksonModule) BeanUtils.instantiateClass(module));
    }
    mapper = builder.addModules(modules).build();
    stableMapper = mapper.rebuild()
        .addModule(new SimpleModule("malote-sets").setSerializerModifier(new StableSets(mapper))).build();
  }

  public Shape shape(Class<?> type) {
    return shapes.computeIfAbsent(type, it -> new Shapes(mapper).of(mapper.constructType(it)));
  }

  /** The fields of a message or a state. */
  public Map<String, Shape.Field> fields(Class<?> type) {
    require(shape(type).isRecord(), "%s must be a record or a data class without a JSON encoding of its own",
        type.getName());
    return shape(type).fields();
  }

  public JsonNode parse(byte[] text) { return mapper.readTree(text); }

  public JsonNode parse(String text) { return mapper.readTree(text); }

  public JsonNode tree(Object value) { return parse(text(value)); }

  public String text(Object value) { return mapper.writeValueAsString(value); }

  /** The same bytes in every process: {@code Map.of} has a random order. */
  public String canonical(Object value) {
    return mapper.writer().with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).writeValueAsString(value);
  }

  public String indented(Object value) {
    var writer = mapper.writerWithDefaultPrettyPrinter().with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);
    return writer.writeValueAsString(value).replace("\r\n", "\n").replaceAll("(?m)^( *\"[^\"]*\") : ", "$1: ") + "\n";
  }

  /** Throws {@link Mismatch}. */
  public <T> T read(JsonNode data, Class<T> type) {
    try {
      return mapper.treeToValue(shape(type).check(data, ""), type);
    } catch (JacksonException error) {
      if (error.getCause() instanceof Mismatch mismatch) throw mismatch;
      // its message quotes the value, and its path the keys of maps
      var path = error.getPath().stream().filter(step -> !(step.from() instanceof Map))
          .map(step -> step.getPropertyName() == null ? "" + step.getIndex() : step.getPropertyName());
      var cause = error.getCause() == null ? error : error.getCause();
      throw new Mismatch(path.collect(Collectors.joining(".")),
          "is invalid (" + cause.getClass().getSimpleName() + ")");
    }
  }

  /** Refuses a value that would arrive changed, or not at all. */
  public Written write(Object value) {
    return write(value, mapper);
  }

  /** The same with sets in a stable order, for a value that is hashed, compared with a repeat, or looped over. */
  public Written writeStable(Object value) {
    return write(value, stableMapper);
  }

  private Written write(Object value, JsonMapper writer) {
    var name = value.getClass().getName();
    try {
      var text = writer.writeValueAsString(value);
      // Java reads a lone surrogate back, but UTF-8 cannot hold it
      if (!UTF_8.newEncoder().canEncode(text)) throw new Mismatch("", "has a lone surrogate");
      var tree = parse(text);
      new Equality(unsetFields.beans()).require(value, read(tree, value.getClass()), "");
      return new Written(text, tree);
    } catch (Mismatch mismatch) {
      throw new Failure("InvalidPayload", "cannot send %s: %s", name, mismatch.getMessage());
    } catch (JacksonException error) {
      throw new Failure("InvalidPayload", "cannot write %s as JSON (%s)", name, error.getClass().getSimpleName());
    }
  }
}
