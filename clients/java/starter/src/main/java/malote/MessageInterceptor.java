package malote;

/**
 * Runs around each handler, effect, step and undo, before its transaction opens. Declare it as a bean to set a thread's
 * context, such as the tenant, the security context or the MDC. Several beans nest in their {@code @Order}.
 */
@FunctionalInterface
public interface MessageInterceptor {
  /** The handler with its transaction, and any further interceptors. */
  @FunctionalInterface
  interface Invocation {
    /** Call it once, on the interceptor's thread, and outside any transaction of your own. */
    void proceed() throws Exception;
  }

  /**
   * An exception before {@code proceed} fails the attempt, like one of the handler. Nothing after it changes the result.
   *
   * @param message a copy of the handler's message, or of the state that a saga's function takes; {@link Malote#received} has
   *     its attributes
   */
  void around(Object message, Invocation invocation) throws Exception;
}
