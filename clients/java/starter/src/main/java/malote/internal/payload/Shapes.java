package malote.internal.payload;

import static malote.internal.Failure.require;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.full.KClasses;
import malote.Bytes;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsonFormatVisitors.JsonBooleanFormatVisitor;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.jsonFormatVisitors.JsonIntegerFormatVisitor;
import tools.jackson.databind.jsonFormatVisitors.JsonNumberFormatVisitor;
import tools.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;
import tools.jackson.databind.jsonFormatVisitors.JsonStringFormatVisitor;

/** Finds the shape of one class by walking Jackson's properties. */
final class Shapes {
  private static final Log LOG = LogFactory.getLog("malote");
  private static final Map<Class<?>, String> FORMATS = Map.of(Integer.class, "int32", Long.class, "int64",
      Short.class, "int16", Byte.class, "int8", UUID.class, "uuid", LocalDate.class, "date",
      Instant.class, "date-time", OffsetDateTime.class, "date-time", ZonedDateTime.class, "date-time");

  private final JsonMapper mapper;
  private final Map<JavaType, Shape> known = new HashMap<>();

  Shapes(JsonMapper mapper) { this.mapper = mapper; }

  Shape of(JavaType type) {
    require(type.getRawClass() != Bytes.class,
        "Bytes must be the only field of an event; commands, replies and a saga's messages must be JSON");
    if (type.isReferenceType()) return of(type.getContentType());
    if (known.containsKey(type)) return known.get(type);
    var raw = ClassUtils.resolvePrimitiveIfNecessary(type.getRawClass());
    var shape = new Shape(raw);
    known.put(type, shape);
    refuseJackson2(raw.getName(), Stream.of(raw.getAnnotations()));
    require(
        Stream.of(raw.getAnnotations())
            .noneMatch(it -> it.annotationType().getName().equals("jakarta.persistence.Entity")),
        "%s is a JPA entity, so a message would carry all of its fields; use its ID, or a record", raw.getName());
    var isPolymorphic = raw.isAnnotationPresent(JsonTypeInfo.class);
    if (raw == BigDecimal.class || raw == byte[].class || raw == char[].class) {
      shape.kind = "string";
    } else if (type.isContainerType()) {
      var content = type.getContentType();
      shape.kind = type.isMapLikeType() ? "object" : "array";
      shape.element = new Shape.Field("", of(content), holdsNull(content), false, List.of());
    } else if (!isPolymorphic && !holdsNull(type) && !hasOwnEncoding(Stream.of(raw.getAnnotations()))) {
      mapper.acceptJsonFormatVisitor(type, new KindOf(shape));
      shape.format = FORMATS.get(raw);
      if (type.isAbstract() && shape.isRecord()) shape.kind = "any";
      if (shape.isRecord()) addFields(type, shape);
      if (raw == ZonedDateTime.class || type.isAbstract() && shape.kind.equals("any")) {
        LOG.warn("a payload has a field of the type " + raw.getName() + ", which may not read back; use "
            + (type.isAbstract() ? "a record, or add @JsonTypeInfo" : "OffsetDateTime or Instant"));
      }
    }
    if (shape.kind.equals("any")) shape.variants = new Variants(mapper).of(type, null);
    return shape;
  }

  private void addFields(JavaType type, Shape shape) {
    var isKotlin = KotlinDetector.isKotlinPresent() && KotlinDetector.isKotlinType(shape.type);
    require(!isKotlin || Json.HAS_KOTLIN_MODULE,
        "%s is a Kotlin class; add the dependency tools.jackson.module:jackson-module-kotlin", shape.type.getName());
    var config = mapper.deserializationConfig();
    var introspector = config.classIntrospectorInstance().forOperation(config);
    var description = introspector.introspectForDeserialization(type, introspector.introspectClassAnnotations(type));
    requireRestorable(shape.type, description, UnsetFields.of(config, description).values());
    for (var property : description.findProperties()) {
      if (!property.couldDeserialize()) continue;
      var annotations = annotations(property);
      var name = shape.type.getName() + "." + property.getInternalName();
      refuseJackson2(name, annotations.stream());
      require(annotations.stream().noneMatch(JsonUnwrapped.class::isInstance), "%s cannot be @JsonUnwrapped", name);
      var own = property.getPrimaryType();
      var inKotlin = isKotlin ? Kotlin.property(shape.type, property.getInternalName()) : null;
      var isNullable = inKotlin != null ? inKotlin.isNullable : isNullableInJava(property);
      var aliases = new ArrayList<>(List.of(property.getName()));
      property.findAliases().stream().map(PropertyName::getSimpleName).forEach(aliases::add);
      var content = hasOwnEncoding(annotations.stream()) ? unvalidated(own, annotations) : of(own);
      if (inKotlin != null && inKotlin.hasNullElements && content.element != null) content = content.withNullElements();
      shape.fields.put(property.getName(),
          new Shape.Field(property.getName(), content, isNullable, inKotlin != null && inKotlin.hasDefault, aliases));
    }
  }

  private static boolean isNullableInJava(BeanPropertyDefinition property) {
    var type = property.getPrimaryType();
    return holdsNull(type) || ClassUtils.isPrimitiveWrapper(type.getRawClass())
        || annotations(property).stream().anyMatch(it -> it.annotationType().getSimpleName().equals("Nullable"));
  }

  /** Whether a property is nullable or has a default. */
  static boolean isOptional(Class<?> owner, BeanPropertyDefinition property) {
    var isKotlin = KotlinDetector.isKotlinReflectPresent() && KotlinDetector.isKotlinType(owner);
    var inKotlin = isKotlin ? Kotlin.property(owner, property.getInternalName()) : null;
    return inKotlin != null ? inKotlin.isNullable || inKotlin.hasDefault : isNullableInJava(property);
  }

  /** The type of JSON Schema that a class is written as, or "any". */
  static String kindOf(JsonMapper mapper, JavaType type) {
    var shape = new Shape(type.getRawClass());
    mapper.acceptJsonFormatVisitor(type, new KindOf(shape));
    return shape.kind;
  }

  /** The shape of a field that has an encoding of its own. */
  private Shape unvalidated(JavaType type, List<Annotation> annotations) {
    var shape = new Shape(type.getRawClass());
    if (!Variants.hasSerializer(find(JsonSerialize.class, annotations)))
      shape.variants = new Variants(mapper).of(type, find(JsonSubTypes.class, annotations));
    return shape;
  }

  private static <A extends Annotation> A find(Class<A> kind, List<Annotation> annotations) {
    return annotations.stream().filter(kind::isInstance).map(kind::cast).findFirst().orElse(null);
  }

  /** Refuses the classes that are sure to lose values. {@link UnsetFields} finds the others when they do. */
  private static void requireRestorable(Class<?> type, BeanDescription description, Collection<Field> unset) {
    if (unset.isEmpty() || description.findProperties().stream().anyMatch(it -> it.hasConstructorParameter())) return;
    var empty = description.findDefaultConstructor();
    require(empty != null || hasAnnotatedCreator(type) || type.getConstructors().length > 0,
        "Jackson cannot create %s, because it uses neither a builder nor a "
            + "constructor that is not public; use a record, or a @JsonCreator",
        type.getName());
    if (empty == null || hasAnnotatedCreator(type)) return;
    var setsNothing = description.findProperties().stream().noneMatch(it -> it.couldDeserialize());
    for (var field : unset) {
      if (!Modifier.isFinal(field.getModifiers())) continue;
      var first = ReflectionUtils.getField(field, BeanUtils.instantiateClass(empty.getAnnotated()));
      var second = ReflectionUtils.getField(field, BeanUtils.instantiateClass(empty.getAnnotated()));
      // a constant needs no restoring, and a getter may fill a collection
      var isBlank = first == null || first.equals(Array.get(Array.newInstance(field.getType(), 1), 0));
      require(
          !(isBlank && setsNothing) && (Equality.holds(first, second) || !BeanUtils.isSimpleValueType(field.getType())),
          "Jackson cannot set the final field %s of %s, so it would arrive changed; " + UnsetFields.REMEDY,
          field.getName(), type.getName());
    }
  }

  private static boolean hasAnnotatedCreator(Class<?> type) {
    return Stream.concat(Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
        .anyMatch(it -> it.isAnnotationPresent(JsonCreator.class));
  }

  private static boolean holdsNull(JavaType type) {
    return type.isReferenceType() || type.isJavaLangObject() || type.isTypeOrSubTypeOf(JsonNode.class);
  }

  /** Those of its field, getter and parameter, and those on their types, as JSpecify's are. */
  private static List<Annotation> annotations(BeanPropertyDefinition property) {
    var places = new ArrayList<AnnotatedElement>();
    if (property.hasField()) {
      Field field = property.getField().getAnnotated();
      places.addAll(List.of(field, field.getAnnotatedType()));
    }
    if (property.hasGetter()) {
      Method getter = property.getGetter().getAnnotated();
      places.addAll(List.of(getter, getter.getAnnotatedReturnType()));
    }
    var parameter = property.getConstructorParameter();
    if (parameter != null && parameter.getOwner().getAnnotated() instanceof Executable owner) {
      var own = owner.getParameters()[parameter.getIndex()];
      places.addAll(List.of(own, own.getAnnotatedType()));
    }
    return places.stream().flatMap(place -> Stream.of(place.getAnnotations())).toList();
  }

  private static boolean hasOwnEncoding(Stream<Annotation> annotations) {
    return annotations.anyMatch(it -> it instanceof JsonSerialize || it instanceof JsonDeserialize
        || it instanceof JsonFormat || it instanceof JsonTypeInfo);
  }

  /** Jackson 3 would ignore them. */
  private static void refuseJackson2(String place, Stream<Annotation> annotations) {
    annotations.map(it -> it.annotationType().getName()).forEach(name -> require(
        !name.startsWith("com.fasterxml.jackson.databind."),
        "%s has Jackson 2's %s; use the annotation in tools.jackson.databind.annotation", place, name));
  }

  /** A class of its own, because kotlin-reflect is optional. */
  private record Kotlin(boolean isNullable, boolean hasDefault, boolean hasNullElements) {
    static Kotlin property(Class<?> owner, String name) {
      var type = JvmClassMappingKt.getKotlinClass(owner);
      var property = KClasses.getMemberProperties(type).stream().filter(it -> it.getName().equals(name)).findFirst();
      if (property.isEmpty()) return null;
      var constructor = KClasses.getPrimaryConstructor(type);
      // a property of the class's body has an initial value
      var isRequired = constructor != null
          && constructor.getParameters().stream().anyMatch(it -> name.equals(it.getName()) && !it.isOptional());
      var arguments = property.get().getReturnType().getArguments();
      var element = arguments.isEmpty() ? null : arguments.get(arguments.size() - 1).getType();
      return new Kotlin(property.get().getReturnType().isMarkedNullable(),
          constructor != null && !isRequired && !property.get().isLateinit(),
          element != null && element.isMarkedNullable());
    }
  }

  /** Asks the type's serializer, which may be that of a module. */
  private static final class KindOf extends JsonFormatVisitorWrapper.Base {
    private final Shape shape;

    KindOf(Shape shape) { this.shape = shape; }

    @Override
    public JsonObjectFormatVisitor expectObjectFormat(JavaType type) {
      return type.hasRawClass(shape.type) ? set("object") : null;
    }

    @Override
    public JsonIntegerFormatVisitor expectIntegerFormat(JavaType type) { return set("integer"); }

    @Override
    public JsonNumberFormatVisitor expectNumberFormat(JavaType type) { return set("number"); }

    @Override
    public JsonBooleanFormatVisitor expectBooleanFormat(JavaType type) { return set("boolean"); }

    @Override
    public JsonStringFormatVisitor expectStringFormat(JavaType type) {
      set("string");
      return new JsonStringFormatVisitor.Base() {
        @Override
        public void enumTypes(Set<String> values) { shape.values = new TreeSet<>(values); }
      };
    }

    private <T> T set(String kind) {
      shape.kind = kind;
      return null;
    }
  }
}
