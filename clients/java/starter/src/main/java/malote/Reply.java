package malote;

import malote.internal.payload.MessageType;

/** A derived reply to a {@link Command} or to a saga's function, for {@link Malote#sendReply} and tests. */
public record Reply(String type, String topic, Object payload) {
  /** The result of {@link Malote#sendReply}. */
  public enum Outcome {
    /** The reply is sent if the transaction commits. */
    SENT,
    /** The command has a reply already. */
    DUPLICATE,
    /** The command's compensation came first. */
    COMPENSATED
  }

  /** The success of a command without a result. */
  public static Reply done(Class<?> command) {
    return done(command, null);
  }

  /** The success of a command with this result. */
  public static Reply done(Class<?> command, Object result) {
    return MessageType.replies(command).success(result);
  }

  /** The refusal of a command. If its handler returns this, its writes commit, unlike with {@link Refuse}. */
  public static Reply refused(Class<?> command, String reason) {
    return MessageType.replies(command).refusal(reason);
  }
}
