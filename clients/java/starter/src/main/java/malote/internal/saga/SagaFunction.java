package malote.internal.saga;

import java.util.function.Predicate;
import malote.Ending;
import malote.Functions.Action;
import malote.Functions.Action2;
import malote.Functions.Action3;
import malote.Functions.Call;
import malote.Functions.Call2;
import malote.Functions.Call3;
import malote.Pending;
import malote.internal.payload.MessageType.None;

/**
 * A user's function in one form.
 *
 * @param declared the result class that the user has passed
 * @param element the class of its element, or null
 * @param code the user's lambda, or null
 */
public record SagaFunction(Role role, boolean isEffect, Class<?> input, Class<?> declared, Class<?> element,
    Object code, Body body) {
  /** An empty function is the compensation of a step that states none. */
  enum Role { STEP, CONDITION, END, EMPTY }

  /** {@code extra} is the element or the {@link Ending}. */
  interface Body {
    Object run(Object input, Object extra, String key) throws Exception;
  }

  record Verdict(boolean holds) {}

  public static <I> SagaFunction step(Class<I> input, Action<I> function) {
    return action(Role.STEP, false, input, null, function, (in, extra, key) -> function.run(input.cast(in)));
  }

  public static <I, R> SagaFunction step(Class<I> input, Class<R> result, Call<I, R> function) {
    return new SagaFunction(Role.STEP, false, input, result, null, function,
        (in, extra, key) -> function.run(input.cast(in)));
  }

  public static <I> SagaFunction effect(Class<I> input, Action2<I, String> function) {
    return action(Role.STEP, true, input, null, function, (in, extra, key) -> function.run(input.cast(in), key));
  }

  public static <I, R> SagaFunction effect(Class<I> input, Class<R> result, Call2<I, String, R> function) {
    return new SagaFunction(Role.STEP, true, input, result, null, function,
        (in, extra, key) -> function.run(input.cast(in), key));
  }

  public static <I, E> SagaFunction stepForEach(Class<I> input, Class<E> element, Action2<I, E> function) {
    return action(Role.STEP, false, input, element, function,
        (in, extra, key) -> function.run(input.cast(in), as(extra)));
  }

  public static <I, E, R> SagaFunction stepForEach(Class<I> input, Class<E> element, Class<R> result,
      Call2<I, E, R> function) {
    return new SagaFunction(Role.STEP, false, input, result, element, function,
        (in, extra, key) -> function.run(input.cast(in), as(extra)));
  }

  public static <I, E> SagaFunction effectForEach(Class<I> input, Class<E> element, Action3<I, E, String> function) {
    return action(Role.STEP, true, input, element, function,
        (in, extra, key) -> function.run(input.cast(in), as(extra), key));
  }

  public static <I, E, R> SagaFunction effectForEach(Class<I> input, Class<E> element, Class<R> result,
      Call3<I, E, String, R> function) {
    return new SagaFunction(Role.STEP, true, input, result, element, function,
        (in, extra, key) -> function.run(input.cast(in), as(extra), key));
  }

  public static <I> SagaFunction condition(Class<I> input, Predicate<I> function) {
    return new SagaFunction(Role.CONDITION, false, input, Verdict.class, null, function,
        (in, extra, key) -> new Verdict(function.test(input.cast(in))));
  }

  public static <I> SagaFunction end(Class<I> input, Action2<I, Ending> function) {
    return action(Role.END, false, input, null, function,
        (in, extra, key) -> function.run(input.cast(in), (Ending) extra));
  }

  /** The payload of its success. */
  Class<?> result() {
    return isVoid(declared) || alwaysDefers() ? None.class : declared;
  }

  boolean alwaysDefers() { return declared == Pending.class; }

  static boolean isVoid(Class<?> type) {
    return type == Void.class || type == void.class || type.getName().equals("kotlin.Unit");
  }

  /** Whether both come from one place in the source. */
  boolean hasSameCode(SagaFunction other) {
    return other.code != null && code.getClass() == other.code.getClass();
  }

  SagaFunction emptyUndo() { return new SagaFunction(Role.EMPTY, false, input, None.class, element, null, null); }

  private static SagaFunction action(Role role, boolean isEffect, Class<?> input, Class<?> element, Object code,
      Action3<Object, Object, String> body) {
    return new SagaFunction(role, isEffect, input, Void.class, element, code, (in, extra, key) -> {
      body.run(in, extra, key);
      return null;
    });
  }

  /** {@link Class#cast} would fail for Kotlin's {@code Int::class.java}, which is primitive. */
  @SuppressWarnings("unchecked")
  private static <E> E as(Object element) { return (E) element; }
}
