class PoolTimeout extends Error {
  override name = "PoolTimeout";
}

class Semaphore {
  readonly #waiting = new Set<() => void>();

  constructor(private free: number) {}

  async run<Result>(work: () => Promise<Result>, deadline: number | undefined): Promise<Result> {
    if (this.free > 0) this.free -= 1;
    else await this.#wait(deadline);
    try {
      return await work();
    } finally {
      const [admit] = this.#waiting;
      if (admit) admit();
      else this.free += 1;
    }
  }

  #wait(deadline: number | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const admit = () => {
        this.#waiting.delete(admit);
        clearTimeout(timer);
        resolve();
      };
      const expire = () => {
        this.#waiting.delete(admit);
        reject(new PoolTimeout("timeout exceeded when trying to connect"));
      };
      const timer = deadline ? setTimeout(expire, Math.max(0, deadline - performance.now())) : undefined;
      this.#waiting.add(admit);
    });
  }
}

export const handlersShare = (size: number): number => Math.max(1, Math.min(Math.floor((size * 3) / 4), size - 2));

/** Keeps a quarter of a pool from handlers, and one connection for transactions that also query the pool. */
export class Shares {
  readonly #handlers: Semaphore;
  readonly #all: Semaphore;

  constructor(size: number) {
    this.#handlers = new Semaphore(handlersShare(size));
    // In a pool of two, a spare would let only one transaction run.
    this.#all = new Semaphore(size > 2 ? size - 1 : Math.max(1, size));
  }

  run<Result>(work: () => Promise<Result>, isHandler: boolean, maxWait: number | undefined): Promise<Result> {
    const deadline = maxWait && performance.now() + maxWait;
    const admitted = () => this.#all.run(work, deadline);
    return isHandler ? this.#handlers.run(admitted, deadline) : admitted();
  }
}
