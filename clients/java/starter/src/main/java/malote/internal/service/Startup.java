package malote.internal.service;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Holds deliveries back until the application's runners have prepared what its handlers need. */
public final class Startup {
  /** A runner may never return, or wait for a handler. */
  private static final long LIMIT_SECONDS = 30;

  private final CountDownLatch ended = new CountDownLatch(1);

  /** Starts the time limit. */
  void begin() {
    CompletableFuture.delayedExecutor(LIMIT_SECONDS, TimeUnit.SECONDS, Runnable::run).execute(ended::countDown);
  }

  public void end() { ended.countDown(); }

  /** Returns whether it has ended. */
  public boolean awaitEnd(Duration limit) {
    try {
      return ended.await(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
