/** Runs a query of a transaction, unless that has ended. */
export type Track = <Result>(query: () => PromiseLike<Result>) => Promise<Result>;

/** An adapter for a driver or ORM. `Tx` is its transaction type. */
export interface Database<Tx extends object> {
  /** Adapters with the same `identity` share `size` connections, and wait up to `maxWait` milliseconds for one. */
  readonly connectionLimit?: { identity: object; size: number; maxWait?: number };
  /**
   * Commits if `work` succeeds, and otherwise rolls back. Passes each query of `work` through `track`.
   * An ORM with lazy queries keeps each write in `unexecuted` until it is used.
   */
  transaction<Result>(work: (tx: Tx) => Promise<Result>, track: Track, unexecuted?: Set<object>): Promise<Result>;
  /** Returns the text in the first row's column `value`. Throws unless `tx` is in a transaction. */
  query(tx: Tx, sql: string, parameters: (string | null)[]): Promise<string | null>;
}
