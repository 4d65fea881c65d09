package malote.internal.service;

import java.util.Map;
import java.util.function.Supplier;
import malote.Metadata;
import tools.jackson.databind.JsonNode;

/**
 * One attempt at a message.
 *
 * @param data a missing node if the payload is not JSON
 * @param bytes gives the payload to a handler of bytes, or throws {@link malote.Reject}
 * @param key its idempotency key
 * @param due the value of {@link System#nanoTime} from which it is overdue
 */
public record Delivery(Metadata metadata, JsonNode data, Supplier<byte[]> bytes, String token, String key,
    Map<String, String> trace, long due) {
  static final ThreadLocal<Delivery> CURRENT = new ThreadLocal<>();

  /** The one that this thread is handling, or null. */
  public static Delivery current() { return CURRENT.get(); }

  /** A due time that never comes. */
  public static long never() { return System.nanoTime() + Long.MAX_VALUE / 2; }
}
