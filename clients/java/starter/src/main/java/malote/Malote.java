package malote;

import java.time.Instant;
import java.util.Map;
import java.util.UUID;

/**
 * The bean that publishes messages and defines sagas. Do not implement it; later releases add methods.
 *
 * <p>Each change joins the caller's transaction, and takes effect if that commits. Without a writable transaction of
 * malote's transaction manager, it throws {@link IllegalStateException}.
 */
public interface Malote {
  /** Publishes a {@link Message} whose type is declared by {@link Emits} or by a handler. */
  default void publish(Object event) {
    publish(event, null, Map.of());
  }

  /**
   * Publishes with further attributes. An optional {@code id} identifies something that may arrive twice, such as a
   * provider's webhook; a repeat then publishes nothing.
   */
  void publish(Object event, String id, Map<String, String> headers);

  /**
   * Also gives the Kafka record headers under their exact names, such as {@code tenant-id}. The database refuses a
   * reserved name.
   */
  void publish(Object event, String id, Map<String, String> headers, Map<String, String> recordHeaders);

  /** Publishes at a later time, and returns the ID for {@link #cancel}. */
  default UUID schedule(Object event, Instant dueAt) {
    return schedule(event, dueAt, null, Map.of());
  }

  /** Schedules with the options of {@link #publish(Object, String, Map)}. */
  UUID schedule(Object event, Instant dueAt, String id, Map<String, String> headers);

  /** Schedules with the options of {@link #publish(Object, String, Map, Map)}. */
  UUID schedule(Object event, Instant dueAt, String id, Map<String, String> headers, Map<String, String> recordHeaders);

  /** Cancels a scheduled event. Returns false if it has fired or is unknown. */
  boolean cancel(UUID id);

  /**
   * Answers a {@link Pending} command with a {@link Reply}, or with one of the messages that it names. For a saga's
   * function, pass {@link Saga#doneReply} or {@link Saga#refusedReply}.
   *
   * @throws NotFound if no command is pending under the reference
   */
  Reply.Outcome sendReply(String reference, Object reply);

  /** The attributes of the message that this thread is handling. It fails outside a handler or a saga's function. */
  Metadata received();

  /**
   * Begins a saga's definition; return the result of {@link SagaBuilder#build} from a {@code @Bean} method. Any change
   * of its state or steps needs a higher version. {@code key} names the state's field that identifies an instance.
   */
  <S> SagaBuilder<S> saga(String name, int version, Class<S> state, String key);

  /**
   * The service's types, schemas and sagas. The file that {@code malote declaration} writes also describes the sagas' nested
   * fields and undos.
   */
  String declaration();
}
