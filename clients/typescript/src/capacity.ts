import { handlersShare } from "./shares.js";

/** Knows whether overdue attempts hold all the connections that a pool has for handlers. */
export class Capacity {
  readonly #holders = new Set<{ overdueAt: number }>();
  #isReported = false;

  constructor(private readonly poolSize: number) {}

  async hold<Result>(overdueAt: number, work: () => Promise<Result>): Promise<Result> {
    const holder = { overdueAt };
    this.#holders.add(holder);
    try {
      return await work();
    } finally {
      this.#holders.delete(holder);
      this.#isReported = false;
    }
  }

  /** Calls `report` once for each exhaustion. */
  isExhausted(report: (connections: number) => void): boolean {
    const [share, now] = [handlersShare(this.poolSize), performance.now()];
    if (this.#holders.size < share || [...this.#holders].some(({ overdueAt }) => now <= overdueAt)) return false;
    if (!this.#isReported) report(share);
    this.#isReported = true;
    return true;
  }
}
