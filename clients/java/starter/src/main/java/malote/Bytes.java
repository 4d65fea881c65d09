package malote;

import java.util.Arrays;
import java.util.Objects;
import malote.internal.Failure;

/**
 * The content of an event whose payload malote does not parse, such as Avro or Protobuf. Make it the only field of a
 * {@link Message}: {@code record Scanned(Bytes bytes)}. That type's schema is empty, and it cannot be a saga's
 * command, reply or signal.
 *
 * @param key the ordering key
 * @param data the payload, which is not copied
 * @param contentType such as {@code application/x-protobuf}. An event that was sent without one has
 *        {@code application/json}
 */
public record Bytes(String key, byte[] data, String contentType) {
  /** Refuses null, and a blank content type. */
  public Bytes {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(data, "data");
    if (contentType == null || contentType.isBlank())
      throw new Failure("InvalidPayload", "Bytes needs a content type, such as application/octet-stream");
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes that && key.equals(that.key) && Arrays.equals(data, that.data)
        && contentType.equals(that.contentType);
  }

  @Override
  public int hashCode() { return Objects.hash(key, Arrays.hashCode(data), contentType); }

  @Override
  public String toString() { return "Bytes[key=" + key + ", " + data.length + " bytes of " + contentType + "]"; }
}
