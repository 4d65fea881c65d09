package malote.internal.service;

import java.util.Map;
import malote.Metadata;
import tools.jackson.databind.JsonNode;

/**
 * One attempt at a message.
 *
 * @param data a missing node if the payload is not JSON
 * @param bytes null if the sidecar has sent the payload as JSON or text
 * @param key its idempotency key
 * @param due the value of {@link System#nanoTime} from which it is overdue
 */
public record Delivery(Metadata metadata, JsonNode data, byte[] bytes, String token, String key,
    Map<String, String> trace, long due) {
  static final ThreadLocal<Delivery> CURRENT = new ThreadLocal<>();

  /** The one that this thread is handling, or null. */
  public static Delivery current() { return CURRENT.get(); }

  /** A due time that never comes. */
  public static long never() { return System.nanoTime() + Long.MAX_VALUE / 2; }
}
