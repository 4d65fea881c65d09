package malote;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * One version of a saga, and its instances by business key: a string, an integer or a UUID. Each change joins the
 * caller's transaction, as those of {@link Malote} do. Do not implement it; later releases add methods.
 */
public interface Saga<S> {
  /** Returns false if an instance with the state's key exists. It fails if this version's stored document differs. */
  boolean start(S state);

  /**
   * Sends a {@link Message} to a wait. Returns false if the saga can no longer use it, as during compensation.
   *
   * @throws NotFound if no instance has the key
   */
  boolean signal(Object key, Object signal);

  /**
   * Requests compensation, with an optional reason. Returns false if that is known to be too late.
   *
   * @throws NotFound if no instance has the key
   */
  boolean cancel(Object key, String reason);

  /** Needs no transaction. */
  Optional<SagaInstance<S>> read(Object key);

  /** Reads the keys that exist, with one statement. */
  <K> Map<K, SagaInstance<S>> readMany(Collection<K> keys);

  /**
   * Polls until the saga has ended, and returns the last instance that it has read, <b>also when the limit has
   * passed</b>. Call it outside a transaction, after the start has committed.
   */
  default Optional<SagaInstance<S>> await(Object key, Duration limit) throws InterruptedException {
    return await(key, limit, null);
  }

  /** Also returns once the saga has passed that step. */
  Optional<SagaInstance<S>> await(Object key, Duration limit, String step) throws InterruptedException;

  /** Builds the success of a function without a result; see {@link #doneReply(String, Object)}. */
  default Reply doneReply(String step) {
    return doneReply(step, null);
  }

  /**
   * Builds the success of a function that has returned {@link Pending}, for {@link Malote#sendReply}. {@code step} is
   * "STEP" or "STEP.undo", also for an element.
   */
  Reply doneReply(String step, Object result);

  /** Builds a function's refusal; see {@link #doneReply(String, Object)}. */
  Reply refusedReply(String step, String reason);

  /** The definition as JSON, as the sidecar stores it. */
  String document();
}
