package malote.internal.payload;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import malote.internal.Members;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;
import tools.jackson.databind.util.Converter;

/**
 * Lists the fields within a value that has no shape, such as a sealed interface or a class with a builder. They are not
 * validated, but the versions of a saga are compared by them.
 */
final class Variants {
  private final JsonMapper mapper;
  /** Meeting one of these again ends a recursive type. */
  private final Set<Class<?>> open = new HashSet<>();

  Variants(JsonMapper mapper) { this.mapper = mapper; }

  /** A JSON Schema for each class that the value may have; none if they are unknown. {@code declared} is on its field. */
  List<Map<String, Object>> of(JavaType type, JsonSubTypes declared) {
    if (type.isReferenceType()) return of(type.getContentType(), declared);
    if (type.isContainerType()) {
      var element = Members.of("anyOf", of(type.getContentType(), declared));
      var schema = Members.of("type", type.isMapLikeType() ? "object" : "array");
      schema.put(type.isMapLikeType() ? "additionalProperties" : "items", element);
      return List.of(schema);
    }
    if (open.contains(type.getRawClass())) return List.of(Map.of("properties", Map.of()));
    var classes = new LinkedHashSet<Class<?>>();
    addSubtypes(type.getRawClass(), declared, classes);
    var opened = classes.stream().filter(open::add).toList();
    var variants = new ArrayList<Map<String, Object>>();
    for (var variant : opened) {
      var own = type.hasRawClass(variant) ? type : mapper.constructType(variant);
      if (!own.isAbstract() || own.isPrimitive()) variants.add(schema(own));
    }
    opened.forEach(open::remove);
    return variants.stream().allMatch(Map::isEmpty) ? List.of() : variants;
  }

  /** In the order of their declaration, since variants are compared by position. */
  private static void addSubtypes(Class<?> type, JsonSubTypes declared, Set<Class<?>> classes) {
    if (!classes.add(type)) return;
    var listed = declared != null ? declared : type.getAnnotation(JsonSubTypes.class);
    if (listed != null) {
      for (var subtype : listed.value()) addSubtypes(subtype.value(), null, classes);
    }
    if (type.isSealed()) {
      for (var subtype : type.getPermittedSubclasses()) addSubtypes(subtype, null, classes);
    }
  }

  /** What Jackson writes for one class. It is empty for a serializer of the application's own. */
  private Map<String, Object> schema(JavaType type) {
    if (type.hasRawClass(BigDecimal.class)) return Map.of("type", List.of("string", "number"));
    if (type.isJavaLangObject()) return Map.of();
    var written = new ArrayList<BeanProperty>();
    try {
      var kind = Shapes.kindOf(mapper, type);
      if (!kind.equals("object")) return kind.equals("any") ? Map.of() : Map.of("type", kind);
      mapper.acceptJsonFormatVisitor(type, new PropertiesOf(written));
    } catch (JacksonException _) {
      // writing such a value fails with the same error
      return Map.of();
    }
    var properties = new TreeMap<String, Object>();
    for (var property : written) {
      var within = hasSerializer(property.getAnnotation(JsonSerialize.class)) ? List.of()
          : of(property.getType(), property.getAnnotation(JsonSubTypes.class));
      properties.put(property.getName(), Members.of("anyOf", within));
    }
    var schema = Members.of("required", required(type));
    schema.put("properties", properties);
    return schema;
  }

  /** The fields that a function would not expect to be null, if an older state lacked them. */
  private List<String> required(JavaType type) {
    var config = mapper.serializationConfig();
    var introspector = config.classIntrospectorInstance().forOperation(config);
    var description = introspector.introspectForSerialization(type, introspector.introspectClassAnnotations(type));
    return description.findProperties().stream()
        .filter(it -> it.hasField() && !Shapes.isOptional(type.getRawClass(), it))
        .map(BeanPropertyDefinition::getName).sorted().toList();
  }

  /** Whether the application writes the value or its elements itself, so that their classes say nothing about the JSON. */
  static boolean hasSerializer(JsonSerialize annotation) {
    return annotation != null && (annotation.using() != ValueSerializer.None.class
        || annotation.contentUsing() != ValueSerializer.None.class || annotation.converter() != Converter.None.class
        || annotation.contentConverter() != Converter.None.class);
  }

  private static final class PropertiesOf extends JsonFormatVisitorWrapper.Base {
    private final List<BeanProperty> found;

    PropertiesOf(List<BeanProperty> found) { this.found = found; }

    @Override
    public JsonObjectFormatVisitor expectObjectFormat(JavaType type) {
      return new JsonObjectFormatVisitor.Base(getContext()) {
        @Override
        public void property(BeanProperty property) { found.add(property); }

        @Override
        public void optionalProperty(BeanProperty property) { found.add(property); }
      };
    }
  }
}
