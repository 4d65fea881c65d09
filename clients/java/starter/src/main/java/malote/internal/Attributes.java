package malote.internal;

import java.util.AbstractMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A message's attributes, with its record headers set apart. A second component of {@link malote.Metadata} would break
 * the record patterns of applications.
 */
public final class Attributes extends AbstractMap<String, String> {
  public static final String RECORD_HEADERS = "maloterecordheaders";

  private final Map<String, String> ordinary;
  private final Map<String, String> recordHeaders;

  public Attributes(Map<String, String> all) {
    var rest = new HashMap<>(all);
    recordHeaders = readRecordHeaders(rest.remove(RECORD_HEADERS));
    ordinary = Map.copyOf(rest);
  }

  /** Ignores whatever is malformed. */
  public static Map<String, String> readRecordHeaders(String text) {
    if (text == null) return Map.of();
    var headers = new HashMap<String, String>();
    try {
      for (var member : JsonMapper.shared().readTree(text).properties()) {
        if (member.getValue().isString()) headers.put(member.getKey(), member.getValue().stringValue());
      }
    } catch (JacksonException malformed) {
      return Map.of();
    }
    return Map.copyOf(headers);
  }

  public Map<String, String> recordHeaders() { return recordHeaders; }

  @Override
  public String get(Object name) { return ordinary.get(name); }

  @Override
  public Set<Entry<String, String>> entrySet() { return ordinary.entrySet(); }
}
