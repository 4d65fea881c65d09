import { setImmediate } from "node:timers/promises";
import type { Track } from "./database.js";
import { type Log, MissingAwait, TransactionEnded } from "./errors.js";

/** A promise that records whether it was awaited, and whose rejection does not end the process. */
class Operation<Result> extends Promise<Result> {
  static override readonly [Symbol.species] = Promise;
  awaited = false;

  // oxlint-disable-next-line unicorn/no-thenable
  override then<A = Result, B = never>(
    fulfilled?: ((result: Result) => A | PromiseLike<A>) | null,
    rejected?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.awaited = true;
    return super.then(fulfilled, rejected);
  }

  watch(fulfilled: (result: Result) => void, rejected: (error: unknown) => void): Promise<void> {
    return super.then(fulfilled, rejected);
  }
}

/** Prevents a transaction from committing in the middle of work that nobody awaits, and from being used afterwards. */
export class Guard {
  ended = false;
  /** The result of the last query or call. */
  lastResult: unknown;
  readonly unexecuted = new Set<object>();
  #started = 0;
  readonly #running = new Set<Promise<void>>();
  readonly #failed = new Map<{ awaited: boolean }, unknown>();

  constructor(private readonly log: Log) {}

  readonly track: Track = <Result>(query: () => PromiseLike<Result>) => {
    const operation = new Operation<Result>((resolve) => {
      if (this.ended) throw new TransactionEnded();
      resolve(query());
    });
    const done: Promise<void> = operation.watch(
      (result) => {
        this.#running.delete(done);
        this.lastResult = result;
      },
      (error) => {
        this.#running.delete(done);
        if (this.ended) this.log("a transaction was used after its end", error);
        else this.#failed.set(operation, error);
      },
    );
    this.#started += 1;
    this.#running.add(done);
    return operation;
  };

  /** Runs the application's function, and throws if it leaves work behind. */
  async supervise<Result>(work: () => Result | PromiseLike<Result>): Promise<Result> {
    let result: Result, abandoned: boolean;
    try {
      result = await work();
    } finally {
      abandoned = await this.#drain();
    }
    for (const [{ awaited }, error] of this.#failed) if (!awaited) throw error;
    if (abandoned) throw new MissingAwait();
    return result;
  }

  /** Lets abandoned functions finish before the rollback: an error in one would be an unhandled rejection. */
  async #drain(): Promise<boolean> {
    const finished = this.#started - this.#running.size;
    do {
      await Promise.all(this.#running);
      await setImmediate();
    } while (this.#running.size > 0);
    return this.#started > finished;
  }

  /** The errors of all queries, including those that the application has caught. */
  get errors(): unknown[] {
    return [...this.#failed.values()];
  }

  assertIdle(): void {
    if (this.#running.size > 0) throw new MissingAwait();
    if (this.unexecuted.size > 0) throw new MissingAwait("a query was built but never ran");
  }
}
