package malote.internal.payload;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import malote.internal.payload.Shape.Mismatch;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/**
 * Guards the fields that Jackson cannot set. Such a field is right if the class derives it from the others, so each value
 * that is read must agree with its payload.
 */
final class UnsetFields extends ValueDeserializerModifier {
  static final String REMEDY =
      "use a record, a setter or a @JsonCreator, or list it in @JsonIgnoreProperties with allowGetters";

  /**
   * A class that Jackson reads property by property.
   *
   * @param ignored the properties that it is told to ignore
   * @param internal its private fields that no property sets, such as a cache
   */
  record Bean(Set<String> ignored, Collection<Field> internal) {}

  private final transient Map<Class<?>, Bean> beans = new ConcurrentHashMap<>();
  private final transient Function<Object, JsonNode> writer;

  UnsetFields(Function<Object, JsonNode> writer) { this.writer = writer; }

  /** The fields that hold an object's value. */
  static List<Field> stateOf(Class<?> type) {
    var fields = new ArrayList<Field>();
    ReflectionUtils.doWithFields(type, fields::add,
        field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0 && !field.getName().contains("$")
            && !field.isAnnotationPresent(JsonIgnore.class)
            && !field.getDeclaringClass().getName().startsWith("java."));
    fields.forEach(ReflectionUtils::makeAccessible);
    return fields;
  }

  /** Those of them that no property sets, by their names in JSON. */
  static Map<String, Field> of(DeserializationConfig config, BeanDescription description) {
    var unset = new LinkedHashMap<String, Field>();
    if (description.getBeanClass().isRecord()) return unset;
    var settable = description.findProperties().stream().filter(it -> it.couldDeserialize()).toList();
    var exempt = ignored(config, description);
    settable.forEach(property -> exempt.addAll(List.of(property.getName(), property.getInternalName())));
    for (var field : stateOf(description.getBeanClass())) {
      var name = description.findProperties().stream().filter(it -> it.getInternalName().equals(field.getName()))
          .map(it -> it.getName()).findFirst().orElse(field.getName());
      if (!exempt.contains(name) && !exempt.contains(field.getName())) unset.put(name, field);
    }
    return unset;
  }

  private static Set<String> ignored(DeserializationConfig config, BeanDescription description) {
    var names = new HashSet<>(description.getIgnoredPropertyNames());
    var ignorals = config.getDefaultPropertyIgnorals(description.getBeanClass(), description.getClassInfo());
    if (ignorals != null) names.addAll(ignorals.getIgnored());
    return names;
  }

  Map<Class<?>, Bean> beans() { return beans; }

  @Override
  public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config, BeanDescription.Supplier description,
      ValueDeserializer<?> deserializer) {
    if (!(deserializer instanceof BeanDeserializerBase bean) || bean.getValueInstantiator().canCreateUsingDelegate()
        || bean.getPropertyCount() == 0 && !bean.getValueInstantiator().canCreateUsingDefault())
      return deserializer;
    var unset = of(config, description.get());
    var ignored = ignored(config, description.get());
    var internal = unset.values().stream().filter(field -> Modifier.isPrivate(field.getModifiers())).toList();
    beans.put(description.getBeanClass(), new Bean(ignored, internal));
    var exempt = new HashSet<>(ignored);
    description.get().findProperties().stream().filter(it -> it.couldDeserialize())
        .forEach(it -> exempt.add(it.getName()));
    return unset.isEmpty() ? deserializer : new Checked(deserializer, unset, exempt);
  }

  private final class Checked extends DelegatingDeserializer {
    private final Map<String, Field> unset;
    /** The properties that are set or ignored. */
    private final Set<String> exempt;

    Checked(ValueDeserializer<?> inner, Map<String, Field> unset, Set<String> exempt) {
      super(inner);
      this.unset = unset;
      this.exempt = exempt;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> inner) {
      return new Checked(inner, unset, exempt);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) {
      var tree = context.readTree(parser);
      try (var again = context.treeAsTokens(tree)) {
        again.nextToken();
        var value = _delegatee.deserialize(again, context);
        if (value != null) requireAgreement(tree, value, context);
        return value;
      }
    }

    private void requireAgreement(JsonNode tree, Object value, DeserializationContext context) {
      var written = writer.apply(value);
      for (var member : tree.properties()) {
        var name = member.getKey();
        if (exempt.contains(name) || member.getValue().isNull()) continue;
        var agrees = written.has(name) ? written.get(name).equals(UnsetFields::compare, member.getValue())
            : !unset.containsKey(name) || holds(unset.get(name), value, member.getValue(), context);
        if (!agrees) {
          throw new Mismatch(value.getClass().getSimpleName() + "." + name,
              "would arrive changed, because Jackson cannot set it; " + REMEDY);
        }
      }
    }
  }

  private static boolean holds(Field field, Object value, JsonNode sent, DeserializationContext context) {
    return Equality.holds(context.readTreeAsValue(sent, context.constructType(field.getGenericType())),
        ReflectionUtils.getField(field, value));
  }

  /** Zero if they are equal, however a number is spelt. A BigDecimal is a string. */
  private static int compare(JsonNode a, JsonNode b) {
    if (a.equals(b)) return 0;
    return isNumber(a) && isNumber(b) ? new BigDecimal(a.asString()).compareTo(new BigDecimal(b.asString())) : 1;
  }

  private static boolean isNumber(JsonNode node) {
    return node.isNumber() || node.isString() && node.asString().matches("-?[0-9]{1,100}(\\.[0-9]{1,100})?");
  }
}
