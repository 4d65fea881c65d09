package malote.internal.payload;

import com.fasterxml.jackson.annotation.JsonSubTypes;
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

  /** A JSON Schema for each class that the value may have. {@code declared} is the annotation on its field. */
  List<Map<String, Object>> of(JavaType type, JsonSubTypes declared) {
    if (type.isReferenceType()) return of(type.getContentType(), declared);
    if (type.isContainerType()) {
      var element = Members.of("anyOf", of(type.getContentType(), declared));
      return element.isEmpty() ? List.of() : List.of(Map.of(type.isMapLikeType() ? "additionalProperties" : "items", element));
    }
    var classes = new LinkedHashSet<Class<?>>();
    addSubtypes(type.getRawClass(), declared, classes);
    if (open.contains(type.getRawClass())) return List.of();
    var opened = classes.stream().filter(open::add).toList();
    var variants = new ArrayList<Map<String, Object>>();
    for (var variant : opened) {
      var own = type.hasRawClass(variant) ? type : mapper.constructType(variant);
      var properties = own.isAbstract() && classes.size() > 1 ? Map.of() : properties(own);
      if (!properties.isEmpty()) variants.add(Map.of("properties", properties));
    }
    opened.forEach(open::remove);
    return variants;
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

  /** Those that Jackson writes. A serializer of the application's own names none. */
  private Map<String, Object> properties(JavaType type) {
    var written = new ArrayList<BeanProperty>();
    try {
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
    return properties;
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
