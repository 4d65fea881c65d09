package malote;

/**
 * A command's handler or a saga's function returns this to commit without a reply. {@link Malote#sendReply} answers by
 * the reference. A function's result class is then {@code Pending.class}, or {@link #or} if its reply has a result.
 */
public record Pending(String reference) {
  /**
   * The result class of a function that returns either that result or a {@code Pending}, as in
   * {@code effect("collect", Pending.or(Receipt.class), …)}. With {@code Void.class}, null is its immediate success.
   * The saga's document is the same as with {@code result} itself.
   */
  @SuppressWarnings("unchecked")
  public static Class<Object> or(Class<?> result) {
    // Java has no union types, so the function's value is checked when it returns
    return (Class<Object>) result;
  }
}
