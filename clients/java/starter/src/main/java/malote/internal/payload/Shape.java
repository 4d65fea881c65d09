package malote.internal.payload;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import malote.internal.Members;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** The JSON that Jackson uses for a type. Its schema and its validation both follow from this, so they agree. */
public final class Shape {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /** A member of an object, or without a name an element. */
  public record Field(String name, Shape shape, boolean isNullable, boolean hasDefault, List<String> aliases) {
    public boolean isOptional() { return isNullable || hasDefault; }
  }

  /** A payload that does not have its shape. The message names the field, and never a value. */
  public static final class Mismatch extends IllegalArgumentException {
    Mismatch(String path, String problem) { super((path.isEmpty() ? "the payload" : path) + " " + problem); }
  }

  final Class<?> type;
  final Map<String, Field> fields = new LinkedHashMap<>();
  /** A type of JSON Schema, or "any". */
  String kind = "any";
  String format;
  Collection<String> values;
  /** Set for an array or a map. */
  Field element;
  /** Set for the kind "any": see {@link Variants}. */
  List<Map<String, Object>> variants = List.of();

  /** What a schema describes. A saga's state is read, and also has the variants. */
  private enum Use {
    WRITE, READ, STATE
  }

  Shape(Class<?> type) { this.type = type; }

  public Class<?> type() { return type; }

  public String kind() { return kind; }

  public Map<String, Field> fields() { return fields; }

  public Field element() { return element; }

  public boolean isRecord() { return kind.equals("object") && element == null; }

  public boolean hasNestedFields() {
    return fields.values().stream().map(Field::shape)
        .anyMatch(shape -> shape.isRecord() || shape.element != null || shape.kind.equals("any"));
  }

  /** Whether a value of this shape sets all of the target, and fits it. */
  public boolean canFill(Shape target) {
    return canFill(target, new HashSet<>());
  }

  private boolean canFill(Shape target, Set<List<Shape>> seen) {
    if (kind.equals("any") || target.kind.equals("any") || !seen.add(List.of(this, target))) return true;
    if (!kind.equals(target.kind)) return kind.equals("integer") && target.kind.equals("number");
    if (target.values != null) return values != null && target.values.containsAll(values);
    if (kind.equals("integer")) return bits() <= target.bits();
    if (element != null && target.element != null) return element.shape.canFill(target.element.shape, seen);
    return !isRecord() || target.fields.values().stream()
        .allMatch(field -> fields.containsKey(field.name) && fields.get(field.name).shape.canFill(field.shape, seen));
  }

  private int bits() { return format == null ? Integer.MAX_VALUE : Integer.parseInt(format.substring("int".length())); }

  /** The same list or map, for a Kotlin type whose elements are nullable. */
  Shape withNullElements() {
    var copy = new Shape(type);
    copy.kind = kind;
    copy.element = new Field("", element.shape, true, false, List.of());
    return copy;
  }

  /** Allows added fields. {@code isRead} selects what is accepted, instead of what is written. */
  public Map<String, Object> schema(boolean isRead) {
    return schema(isRead ? Use.READ : Use.WRITE);
  }

  /** The schema by which the versions of a saga's state are compared. */
  public Map<String, Object> stateSchema() {
    return schema(Use.STATE);
  }

  private Map<String, Object> schema(Use use) {
    var recursive = new ArrayList<Shape>();
    var root = schema(use, new ArrayList<>(), recursive);
    var definitions = new TreeMap<String, Object>();
    // a definition may add others
    for (int i = 0; i < recursive.size(); i++) {
      definitions.put("type" + i, recursive.get(i).schema(use, new ArrayList<>(), recursive));
    }
    root.putAll(Members.of("$defs", definitions));
    return root;
  }

  private Map<String, Object> schema(Use use, List<Shape> outer, List<Shape> recursive) {
    if (kind.equals("any")) return use == Use.STATE ? Members.of("x-malote-variants", variants) : Members.of();
    if (outer.contains(this)) {
      if (!recursive.contains(this)) recursive.add(this);
      return Members.of("$ref", "#/$defs/type" + recursive.indexOf(this));
    }
    var types = use != Use.WRITE && type == BigDecimal.class ? List.of("string", "number") : kind;
    var schema = Members.of("type", types, "format", format, "enum", values);
    outer.add(this);
    if (element != null) {
      schema.put(kind.equals("array") ? "items" : "additionalProperties", schema(element, use, outer, recursive));
    } else if (isRecord()) {
      var properties = new TreeMap<String, Object>();
      fields.forEach((name, field) -> properties.put(name, schema(field, use, outer, recursive)));
      schema.put("properties", properties);
      schema.put("required", fields.values().stream()
          .filter(field -> !field.isNullable && (use == Use.WRITE || !field.hasDefault)).map(Field::name).sorted()
          .toList());
    }
    outer.remove(this);
    return schema;
  }

  private static Map<String, Object> schema(Field field, Use use, List<Shape> outer, List<Shape> recursive) {
    var schema = field.shape.schema(use, outer, recursive);
    var allowsNull = field.isNullable || use != Use.WRITE && field.hasDefault;
    if (field.shape.kind.equals("any") || !allowsNull) return schema;
    if (schema.containsKey("$ref")) return Members.of("anyOf", List.of(schema, Map.of("type", "null")));
    schema.put("type", plus(schema.get("type"), "null"));
    schema.computeIfPresent("enum", (name, values) -> plus(values, null));
    return schema;
  }

  private static List<Object> plus(Object oneOrMore, Object further) {
    var all = new ArrayList<Object>(oneOrMore instanceof Collection<?> more ? more : List.of(oneOrMore));
    all.add(further);
    return all;
  }

  /** Returns what Jackson should bind. By itself, it would fill missing fields with null, and coerce wrong types. */
  JsonNode check(JsonNode value, String path) {
    var fits = switch (kind) {
      case "string" -> value.isString() || type == BigDecimal.class && value.isNumber();
      case "integer" -> value.isNumber() && value.canConvertToExactIntegral();
      case "number" -> value.isNumber();
      case "boolean" -> value.isBoolean();
      case "array" -> value.isArray();
      case "object" -> value.isObject();
      default -> true;
    };
    if (!fits) throw new Mismatch(path, "must be of the type " + kind);
    if (kind.equals("integer") && !value.isIntegralNumber()) {
      if (!value.canConvertToLong()) throw new Mismatch(path, "is out of range");
      return NODES.numberNode(value.longValue());
    }
    if (kind.equals("array")) {
      var items = NODES.arrayNode();
      value.forEach(item -> items.add(check(element, item, path + "[" + items.size() + "]")));
      return items;
    }
    if (!kind.equals("object")) return value;
    var members = NODES.objectNode();
    // the keys of a map are data, so the path omits them
    for (var member : value.properties()) {
      if (element != null) members.set(member.getKey(), check(element, member.getValue(), path + "[]"));
      else if (!fields.containsKey(member.getKey())) members.set(member.getKey(), member.getValue());
    }
    for (var field : fields.values()) {
      var member = value.path(field.aliases.stream().filter(value::has).findFirst().orElse(field.name));
      var takesDefault = field.hasDefault && (member.isMissingNode() || member.isNull() && !field.isNullable);
      members.remove(field.aliases);
      if (takesDefault || member.isMissingNode() && field.isNullable) continue;
      members.set(field.name, check(field, member, path.isEmpty() ? field.name : path + "." + field.name));
    }
    return members;
  }

  private static JsonNode check(Field field, JsonNode value, String path) {
    if (!value.isNull() && !value.isMissingNode()) return field.shape.check(value, path);
    if (field.isNullable) return value;
    throw new Mismatch(path, "is required");
  }
}
