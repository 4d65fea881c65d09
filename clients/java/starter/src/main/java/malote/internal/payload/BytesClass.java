package malote.internal.payload;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.stream.Stream;
import malote.Bytes;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ReflectionUtils;

/** A record or data class whose only field is {@link Bytes}. */
public record BytesClass(Constructor<?> constructor, Field field) {
  private static final ClassValue<BytesClass> KNOWN = new ClassValue<>() {
    @Override
    protected BytesClass computeValue(Class<?> type) {
      var fields = Stream.of(type.getDeclaredFields()).filter(it -> !Modifier.isStatic(it.getModifiers())).toList();
      if (fields.size() != 1 || fields.get(0).getType() != Bytes.class) return null;
      ReflectionUtils.makeAccessible(fields.get(0));
      return Stream.of(type.getDeclaredConstructors())
          .filter(it -> it.getParameterCount() == 1 && it.getParameterTypes()[0] == Bytes.class).findAny()
          .map(it -> new BytesClass(it, fields.get(0))).orElse(null);
    }
  };

  /** Null for any other class. */
  static BytesClass of(Class<?> type) { return KNOWN.get(type); }

  public Object wrap(Bytes bytes) { return BeanUtils.instantiateClass(constructor, bytes); }

  public Bytes unwrap(Object message) {
    return (Bytes) Objects.requireNonNull(ReflectionUtils.getField(field, message), field.getName());
  }
}
