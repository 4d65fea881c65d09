package malote.internal.payload;

import static malote.internal.Failure.require;

import java.util.Map;
import malote.Command;
import malote.Message;
import malote.Reply;
import malote.internal.Failure;
import malote.internal.Members;
import org.springframework.context.ApplicationEvent;

/** A message's names and the class of its payload. An absent name is empty. Only a command has replies. */
public record MessageType(String type, String topic, String key, String keyedBy, Class<?> body, Replies replies) {
  /** The payload of a reply without a result. */
  public record None() {}

  /** The payload of a derived refusal. */
  public record Refusal(String reason) {}

  /** A command that cannot be refused has no {@code refused}. */
  public record Replies(MessageType done, MessageType refused, boolean areDerived) {
    public static Replies derived(String done, String refused, String topic, Class<?> result) {
      var body = result == void.class || result == Void.class ? None.class : result;
      return new Replies(plain(done, topic, body), plain(refused, topic, Refusal.class), true);
    }

    public Reply success(Object result) {
      var payload = result == null && done.body == None.class ? new None() : result;
      if (!done.body.isInstance(payload)) {
        throw new Failure("InvalidReply", "%s needs %s, not %s", done.type,
            done.body == None.class ? "no result" : done.body.getName(), result == null ? null : result.getClass());
      }
      return new Reply(done.type, done.topic, payload);
    }

    public Reply refusal(String reason) {
      return new Reply(refused.type, refused.topic, new Refusal(reason == null ? "refused" : reason));
    }
  }

  public static MessageType plain(String type, String topic, Class<?> body) {
    return new MessageType(type, topic, "", "", body, null);
  }

  public static MessageType of(Class<?> body) {
    var message = body.getAnnotation(Message.class);
    require(message != null && !message.type().isBlank(), "%s needs @Message with a type", body.getName());
    require(!ApplicationEvent.class.isAssignableFrom(body),
        "%s cannot extend ApplicationEvent; Spring publishes any object", body.getName());
    return new MessageType(message.type(), message.topic(), message.key(), message.keyedBy(), body, null);
  }

  /** Null if the payload is JSON. */
  public BytesClass bytes() { return BytesClass.of(body); }

  public static MessageType ofCommand(Class<?> body) {
    var command = body.getAnnotation(Command.class);
    require(command != null && !command.type().isBlank(), "%s needs @Command with a type", body.getName());
    var isDerived = command.done() == void.class;
    require((isDerived ? command.refused() : command.result()) == void.class,
        "the @Command of %s takes either a result, or done with an optional refused", body.getName());
    var topic = derive(command.topic().isEmpty() ? command.type() : command.topic(), "replies");
    var replies = isDerived
        ? Replies.derived(derive(command.type(), "done"), derive(command.type(), "refused"), topic, command.result())
        : new Replies(of(command.done()), command.refused() == void.class ? null : of(command.refused()), false);
    return new MessageType(command.type(), command.topic(), command.key(), "", body, replies);
  }

  public static MessageType ofEither(Class<?> body) {
    return body.isAnnotationPresent(Command.class) ? ofCommand(body) : of(body);
  }

  /** The derived replies of a command. */
  public static Replies replies(Class<?> command) {
    var replies = ofCommand(command).replies;
    require(replies.areDerived, "%s names its replies; use one of those messages", command.getName());
    return replies;
  }

  /** Takes a {@link Reply}, or a message. */
  public static Reply asReply(Object reply) {
    if (reply instanceof Reply derived) return derived;
    var type = of(reply.getClass());
    return new Reply(type.type, type.topic, reply);
  }

  /** Its members in a declaration. */
  public Map<String, Object> entry(Map<String, Object> schema) {
    var entry = Members.of("type", type, "topic", topic, "keyed_by", keyedBy);
    entry.put("schema", schema);
    return entry;
  }

  private static String derive(String name, String word) {
    return name.replaceFirst("(\\.v[0-9]+)?$", "." + word + "$1");
  }
}
