package malote.internal.payload;

import java.math.BigDecimal;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import malote.internal.payload.Shape.Mismatch;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.JsonNode;

/** Compares a value with the one that was read back. A class's {@code equals} may be missing, or leave fields out. */
final class Equality {
  private final Map<Class<?>, UnsetFields.Bean> beans;
  /** A bean may refer to its parent. */
  private final Set<Object> comparing = Collections.newSetFromMap(new IdentityHashMap<>());

  /** A bean's {@code equals} is trusted only for its internal fields. */
  Equality(Map<Class<?>, UnsetFields.Bean> beans) {
    this.beans = beans;
  }

  static boolean holds(Object sent, Object read) {
    try {
      new Equality(Map.of()).require(sent, read, "");
      return true;
    } catch (Mismatch mismatch) {
      return false;
    }
  }

  void require(Object sent, Object read, String path) {
    if (sent == read || sent instanceof JsonNode || !mayHoldBean(sent) && Objects.deepEquals(sent, read)) return;
    // a Date that was loaded from a database is a Timestamp, which equals no Date
    if (sent instanceof Date a && read instanceof Date b && b.getClass() == Date.class && a.getTime() == b.getTime())
      return;
    if (sent instanceof Number a && read instanceof Number b && Double.isFinite(a.doubleValue())
        && new BigDecimal(a.toString()).compareTo(new BigDecimal(b.toString())) == 0) {
      return;
    }
    if (sent instanceof Optional<?> a && read instanceof Optional<?> b) {
      require(a.orElse(null), b.orElse(null), path);
    } else if (sent instanceof Map<?, ?> a && read instanceof Map<?, ?> b && a.keySet().equals(b.keySet())) {
      a.forEach((key, value) -> require(value, b.get(key), path + "[]"));
    } else if (sent instanceof Set<?> a && read instanceof Set<?> b && a.size() == b.size()) {
      var equal = new HashMap<Object, Object>();
      b.forEach(item -> equal.put(item, item));
      var unpaired = new LinkedList<Object>(b);
      unpaired.removeIf(a::contains);
      for (var item : a) {
        if (equal.containsKey(item)) require(item, equal.get(item), path + "[]");
        else pair(item, unpaired, path + "[]");
      }
    } else if (items(sent) != null && items(read) != null && items(sent).size() == items(read).size()) {
      var others = items(read).iterator();
      items(sent).forEach(item -> require(item, others.next(), path + "[]"));
    } else if (!isPlatform(sent) && read != null && sent.getClass() == read.getClass()) {
      requireFields(sent, read, path);
    } else if (!(sent == null && Optional.empty().equals(read))) {
      throw changed(sent, path);
    }
  }

  private void requireFields(Object sent, Object read, String path) {
    if (!comparing.add(sent)) return;
    var bean = beans.getOrDefault(sent.getClass(), new UnsetFields.Bean(Set.of(), List.of()));
    // if a getter exposes such a field, reading has checked it
    var trusted = !bean.internal().isEmpty() && sent.equals(read) ? bean.internal() : List.of();
    try {
      for (var field : UnsetFields.stateOf(sent.getClass())) {
        if (bean.ignored().contains(field.getName()) || trusted.contains(field)) continue;
        require(ReflectionUtils.getField(field, sent), ReflectionUtils.getField(field, read),
            path.isEmpty() ? field.getName() : path + "." + field.getName());
      }
    } finally {
      comparing.remove(sent);
    }
  }

  private boolean mayHoldBean(Object value) {
    return value instanceof Optional || value instanceof Map || value instanceof Collection || value instanceof Object[]
        || value != null && beans.containsKey(value.getClass());
  }

  /** Removes the element that was read back for one whose class may lack {@code equals}. */
  private void pair(Object sent, List<Object> unpaired, String path) {
    var last = changed(sent, path);
    for (var others = unpaired.iterator(); others.hasNext();) {
      try {
        require(sent, others.next(), path);
        others.remove();
        return;
      } catch (Mismatch mismatch) {
        last = mismatch;
      }
    }
    throw last;
  }

  private static Collection<?> items(Object value) {
    if (value instanceof Collection<?> items) return items;
    return ObjectUtils.isArray(value) ? Arrays.asList(ObjectUtils.toObjectArray(value)) : null;
  }

  private static boolean isPlatform(Object value) {
    return value == null || value instanceof Enum || value instanceof Map || items(value) != null
        || value.getClass().getName().startsWith("java.");
  }

  private static Mismatch changed(Object sent, String path) {
    return new Mismatch(path, "would arrive changed"
        + (sent instanceof ZonedDateTime ? "; use OffsetDateTime"
            : "; use a record or a @JsonCreator, or make the field transient"));
  }
}
