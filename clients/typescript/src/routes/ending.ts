import { UsageError } from "../errors.js";

/** By default, PostgreSQL ends a request's idle transaction after this time. */
const MAX_WAIT_SECONDS = 30;

/** The end of a route, which may respond or fail in a callback after it has returned. */
export class Ending {
  hasResponded = false;
  #failure: { error: unknown } | undefined;
  #wake: (() => void) | undefined;

  respond(): void {
    if (this.hasResponded) this.fail(new UsageError("the route has already sent its response"));
    this.hasResponded = true;
    this.#wake?.();
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#wake?.();
  }

  /** Waits for the response. A failure takes precedence. */
  async wait(): Promise<void> {
    if (!this.hasResponded && !this.#failure) {
      const problem = `an idempotent route must send its response within ${MAX_WAIT_SECONDS} s of returning`;
      const timer = setTimeout(() => this.fail(new UsageError(problem)), MAX_WAIT_SECONDS * 1000).unref();
      await new Promise<void>((resolve) => (this.#wake = resolve));
      clearTimeout(timer);
    }
    if (this.#failure) throw this.#failure.error;
  }
}

/** Rolls back a route whose request was answered by something else, such as a timeout. */
export class AnsweredElsewhere extends Error {
  override name = "AnsweredElsewhere";
  override message = "the request was answered outside its idempotent route, which commits nothing";
}
