import type { ClientBase, Pool } from "pg";
import type { Database } from "./database.js";
import { UsageError } from "./errors.js";
import { pgDatabase } from "./pg.js";

// Structural types, because Drizzle's declarations for ESM and CommonJS are incompatible.
interface Transactional<Tx> {
  transaction(work: (tx: Tx) => Promise<unknown>): Promise<unknown>;
}

const sessionOf = (db: object) => (db as { _?: { session?: { client?: unknown } } })._?.session;

/** The adapter for `drizzle-orm/node-postgres` on a pool. */
export function drizzleDatabase<Tx extends object>(db: Transactional<Tx> & { $client: Pool }): Database<Tx> {
  const shared = sessionOf(db);
  if (!shared?.client || shared.client !== db.$client)
    throw new UsageError("expected a database of drizzle-orm/node-postgres");
  const driver = pgDatabase(db.$client);

  // Drizzle's transactions stay usable after their end, and hide an error if ROLLBACK fails too. So the driver's
  // adapter runs the transaction, and Drizzle only creates its object, with the application's schema and options.
  const wrap = async (client: ClientBase): Promise<Tx> => {
    const session = Object.create(shared) as Transactional<Tx> & { client: unknown };
    session.client = { query: () => Promise.resolve({ rows: [] }) };
    const tx = await session.transaction((created) => Promise.resolve(created));
    session.client = client;
    return tx as Tx;
  };
  return {
    transaction: (work, track) => driver.transaction(async (client) => work(await wrap(client)), track),
    query: (tx, sql, parameters) => driver.query(sessionOf(tx)?.client as ClientBase, sql, parameters),
  };
}
