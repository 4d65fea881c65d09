import { AsyncLocalStorage } from "node:async_hooks";
import { Capacity } from "./capacity.js";
import { shared } from "./copies.js";
import type { Database } from "./database.js";
import { rethrowOwn } from "./driver-errors.js";
import { type Log, TransactionEnded, UsageError } from "./errors.js";
import { type Call, Opening } from "./fast-path.js";
import { Guard } from "./guard.js";
import { Shares } from "./shares.js";

const XID = "pg_current_xact_id()";

/** A transaction that the library has begun. */
export interface Scope<Tx> {
  readonly service: string;
  readonly tx: Tx;
  readonly guard: Guard;
  /** Called if the transaction fails while its work is running. */
  readonly onLost: Set<(error: unknown) => void>;
  role?: "handler" | "request";
  /** The event of a batch that is being handled, from 1. */
  position?: number;
}

/** What all services and copies of the package know about one pool. */
class PoolState<Tx extends object> {
  readonly scopes = new WeakMap<Tx, Scope<Tx>>();
  readonly lastCalls = new WeakMap<Tx, Promise<unknown>>();
  readonly enclosing = new AsyncLocalStorage<Scope<Tx>[]>();

  constructor(readonly shares: Shares) {}
}

const pools = shared("pools.v1", new WeakMap<object, unknown>());
const capacities = shared("capacities.v1", new WeakMap<object, Capacity>());

/** Runs a service's transactions, and the SQL functions in them. */
export class Transactions<Tx extends object> {
  readonly opening = new Opening();
  readonly #functions = new Map<string, boolean>();
  #hasWarned = false;

  constructor(
    private readonly service: string,
    readonly database: Database<Tx>,
    private readonly log: Log,
  ) {}

  get #pool(): PoolState<Tx> {
    const { identity = this.database, size = Infinity } = this.database.connectionLimit ?? {};
    if (!pools.has(identity)) pools.set(identity, new PoolState(new Shares(size)));
    return pools.get(identity) as PoolState<Tx>;
  }

  get capacity(): Capacity {
    const { identity = this.database, size = Infinity } = this.database.connectionLimit ?? {};
    if (!capacities.has(identity)) capacities.set(identity, new Capacity(size));
    return capacities.get(identity)!;
  }

  /** The open transactions around the caller, from the innermost. */
  #enclosing(): Scope<Tx>[] {
    return this.#pool.enclosing.getStore()?.filter(({ guard }) => !guard.ended) ?? [];
  }

  get isInTransaction(): boolean {
    return this.#enclosing().length > 0;
  }

  /** `work` must end with a statement: after a swallowed SQL error, COMMIT would roll back and report success. */
  run<Result>(
    work: (scope: Scope<Tx>) => Promise<Result>,
    role?: Scope<Tx>["role"],
    overdueAt = Infinity,
  ): Promise<Result> {
    const guard = new Guard(this.log);
    const [{ scopes, enclosing, shares }, outer] = [this.#pool, this.#enclosing()];
    if (outer.some((scope) => scope.role)) this.#warnOfNesting();
    const onLost: Scope<Tx>["onLost"] = new Set();
    // A nested transaction has no idle timeout, so it fails with a lost one around it.
    let abandon: (error: unknown) => void = () => {};
    const abandoned = new Promise<never>((_, reject) => (abandon = reject));
    abandoned.catch(() => {});
    for (const scope of outer) scope.onLost.add(abandon);
    const inScope = async (tx: Tx) => {
      const scope = { service: this.service, tx, guard, onLost, role };
      scopes.set(tx, scope);
      try {
        const result = await Promise.race([abandoned, enclosing.run([scope, ...outer], work, scope)]);
        guard.assertIdle();
        return result;
      } finally {
        guard.ended = true;
      }
    };
    const begin = async () => {
      try {
        return await this.database.transaction(inScope, guard.track, guard.unexecuted);
      } catch (error) {
        if (!guard.ended) for (const notify of onLost) notify(error);
        throw error;
      } finally {
        guard.ended = true;
        for (const scope of outer) scope.onLost.delete(abandon);
      }
    };
    // A nested transaction takes the spare connection: in the queue, it could wait for the one around it.
    if (outer.length > 0) return begin();
    const isHandler = role === "handler";
    const admitted = isHandler ? () => this.capacity.hold(overdueAt, begin) : begin;
    return shares.run(admitted, isHandler, this.database.connectionLimit?.maxWait);
  }

  #warnOfNesting(): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    this.log(
      "a transaction inside a route or handler commits separately, and can exhaust the pool; " +
        "pass its tx on instead of calling service.transaction()",
    );
  }

  async select(tx: Tx, ...[expression, ...parameters]: Call): Promise<string | null> {
    const values = parameters.map((parameter) => parameter ?? null);
    const value = await this.database.query(tx, `SELECT (${expression})::text AS value`, values).catch(rethrowOwn);
    if (value === null || typeof value === "string") return value;
    throw new UsageError("the driver must return text as a string; remove its parser for that type");
  }

  /** An older schema may lack a function, and calling it would abort the transaction. Logs `consequence` once. */
  async hasFunction(tx: Tx, name: string, consequence: string): Promise<boolean> {
    if (this.#functions.get(name)) return true;
    const exists = (await this.select(tx, `to_regproc('malote.${name}') IS NOT NULL`)) === "true";
    if (!exists && !this.#functions.has(name)) this.log(`${consequence}; upgrade malote, and run \`malote migrate\``);
    this.#functions.set(name, exists);
    return exists;
  }

  /** Calls an SQL function in the caller's transaction. Inside a handler, that must be the handler's own. */
  call<Result>(
    tx: Tx,
    read: (text: string) => Result,
    prepare: (scope?: Scope<Tx>) => Promise<Call | string>,
  ): Promise<Result> {
    const { scopes, lastCalls } = this.#pool;
    const candidates = [scopes.get(tx), ...this.#enclosing()].filter((one) => one?.service === this.service);
    const scope = candidates.find((one) => one?.role) ?? candidates.find((one) => one?.tx === tx);
    const execute = async () => {
      // Without a guard, a forgotten await could let the call run after the transaction's end, in autocommit mode.
      const xid = scope?.tx === tx ? undefined : await this.select(tx, XID);
      // An ORM represents a savepoint by another object.
      if (scope && xid && xid !== (await this.select(scope.tx, XID))) {
        throw new UsageError(`use the ${scope.role}'s transaction: another one would commit even if it fails`);
      }
      const call = await prepare(scope);
      // A held event needs no statement.
      if (typeof call === "string") return call;
      const [sql, ...parameters] = call;
      const result = await (xid
        ? this.select(tx, `CASE ${XID}::text WHEN $${parameters.length + 1} THEN ${sql} END`, ...parameters, xid)
        : this.select(tx, sql, ...parameters));
      if (result === null) throw new TransactionEnded();
      return result;
    };
    // Validation is asynchronous, and must not reorder concurrent calls.
    const enqueue = async () => {
      const result = lastCalls.get(tx)?.then(execute, execute) ?? execute();
      lastCalls.set(tx, result);
      return read(await result);
    };
    return scope ? scope.guard.track(enqueue) : enqueue();
  }
}
