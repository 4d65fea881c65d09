import type { ClientBase, Pool, PoolClient } from "pg";
import type { Database, Track } from "./database.js";
import { TransactionEnded, UsageError } from "./errors.js";

const ignore = (): void => {};

/** The adapter for node-postgres. A transaction is a client on which BEGIN has run. */
export function pgDatabase(pool: Pool): Database<ClientBase> {
  if (!("totalCount" in (pool as object))) throw new UsageError("expected a Pool of node-postgres");
  // An error event without a listener ends the process. The pool replaces the connection, and its queries fail.
  if (!pool.listeners("error").includes(ignore)) {
    pool.on("error", ignore).on("acquire", (client) => client.off("error", ignore).on("error", ignore));
  }
  return {
    async transaction(work, track) {
      const client = await pool.connect();
      let isOpen = true;
      let isBroken = false;
      try {
        await client.query("BEGIN");
        const result = await work(guarded(client, track, () => isOpen)).finally(() => (isOpen = false));
        const { command } = await client.query("COMMIT");
        if (command !== "COMMIT") throw new UsageError("the transaction was rolled back, because a statement failed");
        return result;
      } catch (error) {
        await client.query("ROLLBACK").catch(() => (isBroken = true));
        throw error;
      } finally {
        client.release(isBroken);
      }
    },

    async query(tx, sql, parameters) {
      if (!isInTransaction(tx))
        throw new UsageError("expected an open transaction, not a pool or a connection in autocommit mode");
      const { rows } = await tx.query<{ value: string | null }>(sql, parameters);
      return rows[0]?.value ?? null;
    },
  };
}

function isInTransaction(client: Partial<ClientBase> | undefined): boolean {
  const status = client?.getTransactionStatus?.();
  return status === "T" || status === "E";
}

/** The client for one transaction. A later query would run in autocommit mode, or in another request's transaction. */
function guarded(client: PoolClient, track: Track, isOpen: () => boolean): ClientBase {
  const send = (parameters: unknown[]): unknown => {
    if (!isOpen() || !isInTransaction(client)) throw new TransactionEnded();
    return client.query(...(parameters as [string]));
  };
  let previous: Promise<unknown> = Promise.resolve();
  const enqueue = (parameters: unknown[]) => {
    const result = previous.then(() => send(parameters));
    // The driver reports an error before it knows the transaction's status; an empty query waits for that.
    previous = result.catch(() => (isOpen() ? client.query("") : undefined)).catch(ignore);
    return result;
  };
  const query = (...parameters: unknown[]): unknown => {
    // A cursor or stream is returned at once.
    if ("submit" in Object(parameters[0])) return send(parameters);
    if (typeof parameters.at(-1) !== "function") return track(() => enqueue(parameters));
    const callback = parameters.pop() as (error: unknown, result?: unknown) => void;
    return void track(() => enqueue(parameters)).then((result) => callback(null, result), callback);
  };
  const release = (): never => {
    throw new UsageError("do not release this client; it returns to the pool when the transaction ends");
  };
  return new Proxy(client, {
    get: (target, name): unknown =>
      name === "query" ? query : name === "release" ? release : Reflect.get(target, name),
  });
}
