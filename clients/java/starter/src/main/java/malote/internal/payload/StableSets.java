package malote.internal.payload;

import java.io.StringWriter;
import java.util.EnumSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.CollectionType;

/** Writes a set that defines no order in that of its elements' JSON, because its own differs between JVMs. */
final class StableSets extends ValueSerializerModifier {
  private final JsonMapper plain;

  StableSets(JsonMapper plain) { this.plain = plain; }

  /** It wraps that of every collection, because a field of the type {@code Collection} may hold a set too. */
  @Override
  public ValueSerializer<?> modifyCollectionSerializer(SerializationConfig config, CollectionType type,
      BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
    return new Sorting(serializer);
  }

  /** Jackson 3.0 has no DelegatingSerializer. */
  private final class Sorting extends ValueSerializer<Object> {
    private final ValueSerializer<Object> inner;

    @SuppressWarnings("unchecked")
    Sorting(ValueSerializer<?> inner) { this.inner = (ValueSerializer<Object>) inner; }

    @Override
    public void resolve(SerializationContext context) { inner.resolve(context); }

    @Override
    public ValueSerializer<?> createContextual(SerializationContext context, BeanProperty property) {
      return new Sorting(inner.createContextual(context, property));
    }

    @Override
    public boolean isEmpty(SerializationContext context, Object value) { return inner.isEmpty(context, value); }

    @Override
    public void serializeWithType(Object value, JsonGenerator out, SerializationContext context, TypeSerializer types) {
      inner.serializeWithType(value, out, context, types);
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializationContext context) {
      if (!(value instanceof Set) || value instanceof SequencedSet || value instanceof EnumSet) {
        inner.serialize(value, out, context);
        return;
      }
      // sorting what has been written keeps the field's annotations, and finds nested sets sorted already
      var text = new StringWriter();
      try (var buffer = plain.createGenerator(text)) {
        inner.serialize(value, buffer, context);
      }
      var written = plain.readTree(text.toString());
      if (!written.isArray()) {
        out.writeRawValue(text.toString());
        return;
      }
      // a map within an element has no stable order either
      var keys = plain.writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED);
      out.writeStartArray();
      written.valueStream().map(item -> Map.entry(keys.writeValueAsString(item), item))
          .sorted(Map.Entry.comparingByKey())
          .forEach(item -> context.writeValue(out, item.getValue()));
      out.writeEndArray();
    }
  }
}
