package malote.internal.service;

import static org.springframework.transaction.support.TransactionSynchronizationManager.isActualTransactionActive;

import java.util.List;
import java.util.concurrent.Callable;
import malote.MessageInterceptor;
import malote.internal.Failure;
import org.apache.commons.logging.LogFactory;
import org.springframework.util.ReflectionUtils;

/** One call of an interceptor. The result is always that of the work, because the work may have committed. */
final class Interception implements MessageInterceptor.Invocation {
  private final String name;
  private final Callable<Boolean> work;
  private final Thread thread = Thread.currentThread();
  /** Only a test delivers within a transaction. */
  private final boolean wasInTransaction = isActualTransactionActive();
  private boolean hasBegun;
  private Boolean result;
  private Throwable failure;

  private Interception(String name, Callable<Boolean> work) {
    this.name = name;
    this.work = work;
  }

  /** The first interceptor is the outermost. */
  static boolean run(List<MessageInterceptor> interceptors, Object message, Callable<Boolean> work) throws Exception {
    if (interceptors.isEmpty()) return work.call();
    var first = interceptors.get(0);
    var rest = interceptors.subList(1, interceptors.size());
    return new Interception(first.getClass().getName(), () -> run(rest, message, work)).through(first, message);
  }

  private boolean through(MessageInterceptor interceptor, Object message) throws Exception {
    try {
      interceptor.around(message, this);
    } catch (Exception error) {
      if (!hasBegun) throw error;
      if (error != failure)
        LogFactory.getLog("malote").warn(name + " failed after its handler", Failures.redacted(error));
    }
    if (failure != null) ReflectionUtils.rethrowException(failure);
    if (result == null) throw misuse("did not call proceed; to refuse a message, throw Reject");
    return result;
  }

  @Override
  public void proceed() throws Exception {
    if (Thread.currentThread() != thread) throw misuse("called proceed on another thread");
    if (hasBegun) throw misuse("called proceed twice; malote retries a failed handler");
    if (isActualTransactionActive() && !wasInTransaction) throw misuse("called proceed in a transaction of its own");
    hasBegun = true;
    try {
      result = work.call();
    } catch (Exception | Error error) {
      failure = error;
      throw error;
    }
  }

  private Failure misuse(String what) { return new Failure("InvalidInterceptor", "%s %s", name, what); }
}
