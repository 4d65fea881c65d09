package malote.internal.payload;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import malote.internal.payload.Shape.Mismatch;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/**
 * Guards the fields that Jackson cannot set. Such a field is right if the class derives it from the others, so each value
 * that is read must agree with its payload.
 */
final class UnsetFields extends ValueDeserializerModifier {
  static final String REMEDY = "use a record, a setter or a @JsonCreator, or make the field transient";

  private final transient Map<Class<?>, Set<String>> ignoredByBean = new ConcurrentHashMap<>();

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

  /** The classes that Jackson has read property by property, each with the properties that it is told to ignore. */
  Map<Class<?>, Set<String>> beans() {
    return ignoredByBean;
  }

  @Override
  public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config, BeanDescription.Supplier description,
      ValueDeserializer<?> deserializer) {
    if (!(deserializer instanceof BeanDeserializerBase bean) || bean.getValueInstantiator().canCreateUsingDelegate()
        || bean.getPropertyCount() == 0 && !bean.getValueInstantiator().canCreateUsingDefault())
      return deserializer;
    var unset = of(config, description.get());
    ignoredByBean.put(description.getBeanClass(), ignored(config, description.get()));
    return unset.isEmpty() ? deserializer : new Checked(deserializer, unset);
  }

  private static final class Checked extends DelegatingDeserializer {
    private final Map<String, Field> unset;

    Checked(ValueDeserializer<?> inner, Map<String, Field> unset) {
      super(inner);
      this.unset = unset;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> inner) {
      return new Checked(inner, unset);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) {
      var tree = context.readTree(parser);
      try (var again = context.treeAsTokens(tree)) {
        again.nextToken();
        var value = _delegatee.deserialize(again, context);
        unset.forEach((name, field) -> {
          if (!tree.hasNonNull(name) || !field.getDeclaringClass().isInstance(value)) return;
          var sent = context.readTreeAsValue(tree.get(name), context.constructType(field.getGenericType()));
          if (!Equality.holds(sent, ReflectionUtils.getField(field, value))) {
            throw new Mismatch(field.getDeclaringClass().getSimpleName() + "." + field.getName(),
                "would arrive changed, because Jackson cannot set it; " + REMEDY);
          }
        });
        return value;
      }
    }
  }
}
