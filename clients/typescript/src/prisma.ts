import type { Database } from "./database.js";
import { UsageError } from "./errors.js";

// Structural types, because each application generates its own client.
interface Queryable {
  $queryRawUnsafe(sql: string, ...parameters: unknown[]): PromiseLike<unknown>;
}

interface Client<Tx> {
  $extends: unknown;
  $transaction(work: (tx: Tx) => Promise<unknown>, options?: PrismaOptions): Promise<unknown>;
}

interface Operation {
  model?: string;
  args: unknown;
  query: (args: unknown) => PromiseLike<unknown>;
}

export interface PrismaOptions {
  /** Milliseconds for a transaction. Defaults to the sidecar's longest timeout, 1 h, instead of Prisma's 5 s. */
  timeout?: number;
  /** Milliseconds to wait for a connection. Defaults to 30 s instead of Prisma's 2 s. */
  maxWait?: number;
}

/** The adapter for Prisma with `@prisma/adapter-pg`. A transaction is the client of an interactive transaction. */
export function prismaDatabase<Tx extends Queryable>(
  prisma: Client<Tx>,
  { timeout = 3_600_000, maxWait = 30_000 }: PrismaOptions = {},
): Database<Tx> {
  return {
    transaction(work, track) {
      let refusal: UsageError | undefined;
      const $allOperations = ({ model, args, query }: Operation) =>
        track(() => {
          // Prisma would not notice the end, and run later statements in autocommit mode.
          if (!model && endsTransaction(args))
            refusal = new UsageError("do not commit or roll back this transaction; return or throw");
          if (refusal) throw refusal;
          return query(args);
        });
      const tracked = (prisma as { $extends(extension: object): Client<Tx> }).$extends({ query: { $allOperations } });
      return tracked.$transaction(work, { timeout, maxWait }) as ReturnType<typeof work>;
    },

    async query(tx, sql, parameters) {
      if (Reflect.get(tx, "$connect")) throw new UsageError("expected an open transaction, not the Prisma client");
      const rows = (await tx.$queryRawUnsafe(sql, ...parameters)) as { value: string | null }[];
      return rows[0]?.value ?? null;
    },
  };
}

function endsTransaction(args: unknown): boolean {
  const sql: unknown = Array.isArray(args) ? args[0] : (args as { sql?: string } | undefined)?.sql;
  return typeof sql === "string" && /^\s*(commit|end|abort|rollback(?!\s+(\w+\s+)?to\b))\b/i.test(sql);
}
