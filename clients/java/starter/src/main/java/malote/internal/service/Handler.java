package malote.internal.service;

import java.util.concurrent.Callable;
import java.util.function.Function;
import malote.internal.payload.MessageType;
import org.springframework.transaction.TransactionDefinition;

/**
 * What runs for one type.
 *
 * @param input reads the message for interceptors; null if no code of the application runs
 */
public record Handler(MessageType message, Kind kind, TransactionDefinition transaction,
    Function<Delivery, Object> input, Preparation preparation) {
  /** A saga's effect writes nothing but its reply, so that can be recorded late. */
  public enum Kind {
    TRANSACTIONAL, EFFECT, SAGA_EFFECT
  }

  /** Runs before the transaction, and returns what runs in it. That returns the handler's result. */
  public interface Preparation {
    Callable<?> prepare(Delivery delivery) throws Exception;
  }
}
