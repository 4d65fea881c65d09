/** The attempts that run in this process, by idempotency key. */
export class RunningAttempts {
  readonly #starts = new Map<string, number>();

  /** The seconds after which to ask again, or undefined if no attempt has the key. */
  retryAfter(key: string): number | undefined {
    const start = this.#starts.get(key);
    if (start === undefined) return undefined;
    return Math.min(Math.max(Math.floor((performance.now() - start) / 4000), 1), 60);
  }

  /** Keeps the key until `work` has ended, and so has each call that it passes to `onCall`. */
  run<Result>(key: string, work: (onCall: (call: Promise<unknown>) => void) => Promise<Result>): Promise<Result> {
    let open = 0;
    const leave = () => {
      if (--open === 0) this.#starts.delete(key);
    };
    const enter = (call: Promise<unknown>) => {
      open += 1;
      call.then(leave, leave);
    };
    this.#starts.set(key, performance.now());
    const result = work(enter);
    enter(result);
    return result;
  }
}
