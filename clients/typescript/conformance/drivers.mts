// Each driver as an application uses it. The library's own tests share these.

import type { Database } from "malote";
import { drizzleDatabase } from "malote/drizzle";
import { pgDatabase } from "malote/pg";
import { prismaDatabase } from "malote/prisma";
import { Pool } from "pg";

export interface Entry {
  id: string;
  key: string;
  number: bigint;
  trace: string;
}

export interface Driver<Tx extends object = object> {
  database: Database<Tx>;
  pool: object;
  /** The driver's own transaction, without the library. */
  transaction(work: (tx: NoInfer<Tx>) => Promise<unknown>): Promise<unknown>;
  savepoint(tx: NoInfer<Tx>, work: (tx: NoInfer<Tx>) => Promise<unknown>): Promise<unknown>;
  insert(tx: NoInfer<Tx>, entry: Entry): PromiseLike<unknown>;
  /** Increases a row of `tally`, and returns the number that it had. */
  count(tx: NoInfer<Tx>, id: string): Promise<unknown>;
  execute(tx: NoInfer<Tx>, statement: string): PromiseLike<unknown>;
  close(): Promise<void>;
}

/** Checks a driver against its inferred transaction type, then erases that type. */
const erase = <Tx extends object>(driver: Driver<Tx>): Driver => driver;

export const drivers: Record<string, (connectionString: string) => Promise<Driver>> = {
  async pg(connectionString) {
    const pool = new Pool({ connectionString });
    return erase({
      database: pgDatabase(pool),
      pool,
      async transaction(work) {
        const client = await pool.connect();
        try {
          await client.query("BEGIN");
          await work(client);
          await client.query("COMMIT");
        } finally {
          client.release(client.getTransactionStatus() !== "I");
        }
      },
      savepoint: (tx, work) => tx.query("SAVEPOINT nested").then(() => work(tx)),
      insert: (tx, { id, key, number, trace }) =>
        tx.query("INSERT INTO entry (id, key, number, trace) VALUES ($1, $2, $3, $4)", [id, key, number, trace]),
      async count(tx, id) {
        const { rows } = await tx.query<{ number: string }>("SELECT number FROM tally WHERE id = $1", [id]);
        await tx.query("UPDATE tally SET number = number + 1 WHERE id = $1", [id]);
        return rows[0]?.number;
      },
      execute: (tx, statement) => tx.query(statement),
      close: () => pool.end(),
    });
  },

  async drizzle(connectionString) {
    const { drizzle } = await import("drizzle-orm/node-postgres");
    const { eq, sql } = await import("drizzle-orm");
    const { bigint, pgTable, text } = await import("drizzle-orm/pg-core");
    const entry = pgTable("entry", { id: text(), key: text(), number: bigint({ mode: "bigint" }), trace: text() });
    const tally = pgTable("tally", { id: text().primaryKey(), number: bigint({ mode: "bigint" }).notNull() });
    const db = drizzle(connectionString, { schema: { entry, tally } });
    return erase({
      database: drizzleDatabase(db),
      pool: db,
      transaction: (work) => db.transaction(work),
      savepoint: (tx, work) => tx.query.entry.findFirst().then(() => tx.transaction(work)),
      insert: (tx, values) => tx.insert(entry).values(values),
      async count(tx, id) {
        const row = await tx.query.tally.findFirst({ where: eq(tally.id, id) });
        await tx
          .update(tally)
          .set({ number: sql`${tally.number} + 1` })
          .where(eq(tally.id, id));
        return row?.number;
      },
      execute: (tx, statement) => tx.execute(statement),
      close: () => db.$client.end(),
    });
  },

  async prisma(connectionString) {
    const { PrismaClient, PrismaPg } = await import("#prisma");
    // The library must override these limits, which stand for the default of 5 s.
    const prisma = new PrismaClient({
      adapter: new PrismaPg({ connectionString }),
      transactionOptions: { timeout: 1, maxWait: 1 },
    });
    return erase({
      database: prismaDatabase(prisma),
      pool: prisma,
      transaction: (work) => prisma.$transaction(work, { timeout: 60_000, maxWait: 60_000 }),
      savepoint: (tx, work) => tx.$transaction(work),
      insert: (tx, data) => tx.entry.create({ data }),
      async count(tx, id) {
        const { number } = await tx.tally.findUniqueOrThrow({ where: { id } });
        await tx.tally.update({ where: { id }, data: { number: { increment: 1 } } });
        return number;
      },
      execute: (tx, statement) => tx.$executeRawUnsafe(statement),
      close: () => prisma.$disconnect(),
    });
  },
};
