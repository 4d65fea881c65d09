package malote;

import java.time.OffsetDateTime;
import java.util.Map;
import malote.internal.Attributes;
import malote.internal.Failure;

/** The CloudEvents attributes of a delivered message, including its publisher's headers. */
public record Metadata(Map<String, String> attributes) {
  /** Takes the attribute {@code maloterecordheaders} as the {@link #recordHeaders}. */
  public Metadata {
    if (attributes != null && attributes.containsKey(Attributes.RECORD_HEADERS))
      attributes = new Attributes(attributes);
  }

  /** The Kafka record's own headers, such as {@code tenant-id}. Events that a handler publishes do not inherit them. */
  public Map<String, String> recordHeaders() {
    return attributes instanceof Attributes all ? all.recordHeaders() : Map.of();
  }

  /** The message's ID. */
  public String id() { return attributes.get("id"); }

  /** The name of its type. */
  public String type() { return attributes.get("type"); }

  /** The service that has published it. */
  public String source() { return attributes.get("source"); }

  /** Its ordering key. */
  public String key() { return attributes.get("partitionkey"); }

  /** When it was published. */
  public OffsetDateTime time() { return OffsetDateTime.parse(attributes.get("time")); }

  /** In the undo of a saga's effect, that effect's idempotency key. It identifies a call whose result is unknown. */
  public String effectKey() {
    var key = attributes.get("maloteeffectkey");
    if (key == null) throw new Failure("MissingEffectKey", "only the undo of a saga's effect has that effect's key");
    return key;
  }
}
