import { randomUUID } from "node:crypto";
import type { Database, Track } from "./database.js";
import { UsageError } from "./errors.js";
import { endsTransaction } from "./statements.js";

// Structural types, because each application generates its own client.
interface Queryable {
  $queryRawUnsafe(sql: string, ...parameters: unknown[]): PromiseLike<unknown>;
}

interface Client<Tx> {
  $extends: unknown;
  $transaction(work: (tx: Tx) => Promise<unknown>, options?: PrismaOptions): Promise<unknown>;
}

/** Prisma has no public access to its pool or its options. */
interface Internals {
  _engineConfig?: {
    adapter?: { externalPool?: object | null; config?: { max?: number } };
    transactionOptions?: { isolationLevel?: string };
  };
}

interface Operation {
  model?: string;
  args: unknown;
  query: (args: unknown) => PromiseLike<unknown>;
  __internalParams?: { transaction?: { kind: string } };
}

/** The state of one transaction. */
interface Watch {
  readonly track: Track;
  readonly unexecuted: Set<object>;
  readonly checkIsolation: (level: string | undefined) => void;
  /** The numbers of its queries. */
  started: number;
  finished: number;
  /** Fails all further queries. */
  refusal?: UsageError;
}

const FOREIGN_BATCH =
  "a Prisma extension batches a query of tx with others, such as set_config, which run on another connection; " +
  "give prismaDatabase a client without that extension, and call set_config on tx";

export interface PrismaOptions {
  /** Milliseconds for a transaction. Defaults to the sidecar's longest timeout, 1 h, instead of Prisma's 5 s. */
  timeout?: number;
  /** Milliseconds to wait for a connection. Defaults to 30 s instead of Prisma's 2 s. */
  maxWait?: number;
}

/**
 * The adapter for Prisma with `@prisma/adapter-pg`. A transaction is the client of an interactive transaction.
 *
 * `tx.$transaction` is a savepoint, so its options `isolationLevel`, `timeout` and `maxWait` have no effect.
 *
 * For row-level security, call `set_config` on `tx`. An extension that batches that call with each query runs it on
 * another connection, so the query has no tenant. That causes a warning.
 */
export function prismaDatabase<Tx extends Queryable>(
  prisma: Client<Tx>,
  { timeout = 3_600_000, maxWait = 30_000 }: PrismaOptions = {},
): Database<Tx> {
  const warnings = new Set<string>();
  const warn = (text: string) => {
    if (!warnings.has(text)) process.emitWarning(text, "MaloteWarning");
    warnings.add(text);
  };
  const checkIsolation = (level: string | undefined) => {
    const actual = (prisma as Internals)._engineConfig?.transactionOptions?.isolationLevel ?? "ReadCommitted";
    if (level && level !== actual) {
      warn(`tx.$transaction is a savepoint, and ignores the isolationLevel ${level}; set it in transactionOptions`);
    }
  };
  return {
    get connectionLimit() {
      const adapter = (prisma as Internals)._engineConfig?.adapter;
      return adapter?.config && { identity: adapter.externalPool ?? adapter, size: adapter.config.max || 10, maxWait };
    },

    transaction(work, track, unexecuted = new Set()) {
      const watch: Watch = { track, unexecuted, checkIsolation, started: 0, finished: 0 };
      const $allOperations = ({ model, args, query, __internalParams }: Operation) =>
        track(async () => {
          // Prisma would not notice the end, and run later statements in autocommit mode.
          if (!model && endsTransaction(sqlOf(args)))
            watch.refusal = new UsageError("do not commit or roll back this transaction; return or throw");
          if (watch.refusal) throw watch.refusal;
          if (__internalParams?.transaction?.kind === "batch") warn(FOREIGN_BATCH);
          watch.started += 1;
          try {
            return await query(args);
          } finally {
            watch.finished += 1;
          }
        });
      const tracked = (prisma as { $extends(extension: object): Client<Tx> }).$extends({ query: { $allOperations } });
      return tracked.$transaction((tx) => work(watchWrites(tx, watch)), { timeout, maxWait }) as ReturnType<
        typeof work
      >;
    },

    async query(tx, sql, parameters) {
      if (Reflect.get(tx, "$connect")) throw new UsageError("expected an open transaction, not the Prisma client");
      const rows = (await tx.$queryRawUnsafe(sql, ...parameters)) as { value: string | null }[];
      return rows[0]?.value ?? null;
    },
  };
}

function sqlOf(args: unknown): string {
  const sql: unknown = Array.isArray(args) ? args[0] : (args as { sql?: string } | undefined)?.sql;
  return typeof sql === "string" ? sql : "";
}

const WRITE = /^(create|update|upsert|delete|\$executeRaw|\$queryRaw)/;

/** A query runs only when it is awaited. `owner` is a transaction or one of its models. */
function watchWrites<Owner extends object>(owner: Owner, watch: Watch): Owner {
  return new Proxy(owner, {
    get(_, name) {
      const member: unknown = Reflect.get(owner, name);
      if (typeof name !== "string") return member;
      if (typeof member !== "function") {
        return "findMany" in Object(member) ? watchWrites(member as object, watch) : member;
      }
      if (name === "$transaction") {
        return (work: unknown, options?: { isolationLevel?: string }): unknown => {
          watch.checkIsolation(options?.isolationLevel);
          if (Array.isArray(work) && work.every(isQuery)) return inSavepoint(owner as Queryable, work, watch);
          const watched = typeof work === "function" ? (tx: object) => work(watchWrites(tx, watch)) : work;
          return member.call(owner, watched, options);
        };
      }
      return WRITE.test(name)
        ? (...rest: unknown[]) => watchQuery(member.apply(owner, rest), watch.unexecuted)
        : member;
    },
  });
}

/** Within a transaction, Prisma takes a savepoint for a function, but not for a list of queries. */
async function inSavepoint(tx: Queryable, queries: PromiseLike<unknown>[], watch: Watch): Promise<unknown[]> {
  const name = `malote_${randomUUID().replaceAll("-", "")}`;
  let expected = watch.finished;
  const run = (query: PromiseLike<unknown>) => {
    expected += 1;
    return query;
  };
  // The savepoint also covers whatever else runs meanwhile, as under Promise.all.
  const isAlone = () => watch.started <= expected;
  const results: unknown[] = [];
  await run(tx.$queryRawUnsafe(`SAVEPOINT ${name}`));
  try {
    for (const query of queries) results.push(await run(query));
  } catch (error) {
    if (isAlone()) await run(tx.$queryRawUnsafe(`ROLLBACK TO ${name}`));
    if (!isAlone() && results.length > 0) {
      watch.refusal ??= new UsageError("tx.$transaction failed while other queries ran; await it before you run more");
    }
    throw error;
  }
  if (isAlone()) await tx.$queryRawUnsafe(`RELEASE ${name}`);
  // A step may return the result of its last query, which must not be that of RELEASE.
  await watch.track(() => Promise.resolve(results.at(-1)));
  return results;
}

function isQuery(query: unknown): query is PromiseLike<unknown> {
  return Object.prototype.toString.call(query) === "[object PrismaPromise]";
}

function watchQuery(query: unknown, unexecuted: Set<object>): unknown {
  if (!isQuery(query)) return query;
  unexecuted.add(query);
  return new Proxy(query, {
    get(_, name): unknown {
      unexecuted.delete(query);
      return Reflect.get(query, name);
    },
  });
}
