import { setTimeout as sleep } from "node:timers/promises";
import { InvalidMessage, refuseUnknown, UsageError } from "../errors.js";
import { parse, stringify } from "../json.js";
import { encodeState, isKey, type Key, type Message } from "../message.js";
import type { Service } from "../service.js";
import type { Saga } from "./builder.js";
import { isEnd } from "./ending.js";
import { type Duration, milliseconds } from "./options.js";

export type SagaStatus = "running" | "compensating" | "completed" | "compensated" | "stuck" | "abandoned";

export interface SagaInstance<State> {
  id: string;
  version: number;
  status: SagaStatus;
  reason: string | undefined;
  /** Undefined if no state is stored, or if it does not match the schema, as that of another version may not. */
  state: State | undefined;
  stateJson: string | undefined;
  waiting: { step: string; since: Date | undefined; until: Date | undefined }[];
  /**
   * The steps that are done, skipped or left out, in order, but no refused optional step. A renamed step has its new
   * name. Empty once the saga has turned back. The library always sets it.
   */
  passed?: string[];
}

type Found<State> = SagaInstance<State> & { passed: string[] };

interface Row extends Pick<SagaInstance<unknown>, "id" | "version" | "status" | "passed"> {
  reason: string | null;
  state: string | null;
  waiting: { step: string; since: string | null; until: string | null }[];
}

const [FIRST_PAUSE, LONGEST_PAUSE] = [10, 250];
const EXPLANATION_INTERVAL = 60_000;

const isTrue = (text: string) => text === "true";
const dateOf = (text: string | null) => (text ? new Date(text) : undefined);

function textOf(key: Key): string {
  if (!isKey(key)) throw new InvalidMessage("a saga's key must be a non-empty string or an exact integer");
  return String(key);
}

const UUID = new RegExp(
  "^([0-9a-f]{32}|U|[{]U[}]|urn:uuid:U)$".replaceAll("U", "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"),
  "i",
);

/** Is equal for the spellings of a key that select the same saga in the database. */
function identityOf(key: string, isInteger: boolean): string {
  if (UUID.test(key)) return key.toLowerCase().replace(/urn:uuid:|[-{}]/g, "");
  return isInteger && /^[-+]?\d+$/.test(key) ? String(BigInt(key)) : key;
}

/** The instances of a saga, by business key. Each change takes effect if `tx` commits. */
export class Sagas<Tx extends object, Input, State> {
  /** For the highest version, and for a lower one. */
  readonly #documents: string[];
  #explainedAt = -Infinity;

  constructor(
    private readonly service: Service<Tx>,
    private readonly saga: Saga<Input, State, Tx>,
    private readonly isHighest: () => boolean,
  ) {
    const [document, state] = [saga.document(), saga.nestedSchema?.()];
    // in a comment, which the tables of 0.5.0 ignore
    this.#documents = [false, true].map((isLower) =>
      state ? `{"$comment":${stringify({ state, is_lower: isLower })},${document.slice(1)}` : document,
    );
  }

  /** Returns false if a saga with the state's key exists. Throws if the stored document of this version differs. */
  start(tx: Tx, state: Input): Promise<boolean> {
    const { saga, service } = this;
    return service.transactions.call(tx, isTrue, async () => {
      const text = await encodeState(saga.state, state);
      const unchecked = `saga ${saga.name} starts without a comparison with its stored document`;
      if (await service.transactions.hasFunction(tx, "start_checked_saga", unchecked)) {
        const sql = "malote.start_checked_saga($1::text, $2::text, $3::text, $4::text)";
        const document = this.#documents[this.isHighest() ? 0 : 1];
        return [sql, service.name, document, text, stringify([...saga.messages.unstable])];
      }
      const sql = "malote.start_saga($1::text, $2::text, $3::text, $4::text::int)";
      return [sql, service.name, saga.name, text, String(saga.version)];
    });
  }

  /**
   * Returns false if the saga can no longer use the signal, as after its end or a different signal; a repeat stays true.
   * Throws `NotFound` for an unknown key, or `UnknownSignal`.
   */
  signal(tx: Tx, key: Key, signal: Message): Promise<boolean> {
    const sql = "malote.signal_saga($1::text, $2::text, $3::text, $4::text, $5::text)";
    return this.#call(tx, sql, isTrue, async () => {
      const [text, payload] = [textOf(key), await this.saga.payloadOf(signal)];
      this.#checkKey(text, signal.type, payload);
      return [text, signal.type, payload];
    });
  }

  /** Requests compensation. Returns false if it is known to be too late. Throws `NotFound` for an unknown key. */
  cancel(tx: Tx, key: Key, reason?: string): Promise<boolean> {
    const sql = "malote.cancel_saga($1::text, $2::text, $3::text, $4::text)";
    return this.#call(tx, sql, isTrue, async () => [textOf(key), reason]);
  }

  /** Returns undefined for an unknown key. */
  async read(tx: Tx, key: Key): Promise<SagaInstance<State> | undefined> {
    const row = await this.#row(tx, key);
    return row ? this.#instance(row) : undefined;
  }

  /** Reads with one statement. The result has each of the given keys that exists. */
  async readMany<Given extends Key>(tx: Tx, keys: readonly Given[]): Promise<Map<Given, Found<State>>> {
    if (!Array.isArray(keys as unknown)) throw new UsageError("readMany needs an array of keys");
    const [given, found] = [[...keys], new Map<Given, Found<State>>()];
    if (given.length === 0) return found;
    const sql = `(SELECT json_agg(malote.read_saga($1::text, $2::text, k) ORDER BY n)
      FROM json_array_elements_text($3::text::json) WITH ORDINALITY AS keys (k, n))`;
    const rows = (await this.#call(tx, sql, parse, async () => [stringify(given.map(textOf))])) as (Row | null)[];
    for (const [index, row] of rows.entries()) if (row) found.set(given[index]!, await this.#instance(row));
    return found;
  }

  /**
   * Waits until the saga has ended or has passed `step`, and holds no connection between its reads.
   * Returns the last instance that it has read, also after the time limit; undefined if the key is still unknown.
   *
   * Call it after the start has committed. It is refused in a handler, an idempotent route and `service.transaction`.
   * The option `signal` cancels it. If the limit passes while a step cannot be delivered, the log gets the cause.
   */
  async wait(
    key: Key,
    within: Duration,
    { step, signal, ...rest }: { step?: string; signal?: AbortSignal } = {},
  ): Promise<Found<State> | undefined> {
    const { transactions } = this.service;
    if (transactions.isInTransaction) {
      throw new UsageError(
        "wait cannot run in a transaction, whose start would not have committed; call it afterwards",
      );
    }
    refuseUnknown(rest);
    const stepNames = this.saga.functions?.stepNames ?? [];
    if (step !== undefined && !stepNames.includes(step)) {
      throw new UsageError(`${this.saga.name} has no step "${step}"; its steps are ${stepNames.join(", ")}`);
    }
    textOf(key);
    const limit = performance.now() + milliseconds(within);
    for (let pause = FIRST_PAUSE; ; pause = Math.min(pause * 2, LONGEST_PAUSE)) {
      signal?.throwIfAborted();
      const isLast = performance.now() >= limit;
      const row = await transactions.run(({ tx }) => this.#row(tx, key));
      if (row && step && !row.passed) {
        throw new UsageError('to wait for a "step", migrate the schema: upgrade malote, and run `malote migrate`');
      }
      if (row && (isEnd(row.status) || (step && this.#passed(row).includes(step)))) return this.#instance(row);
      if (isLast) {
        if (row) await this.#explain(key, row.id);
        return row ? this.#instance(row) : undefined;
      }
      const left = Math.max(Math.ceil(limit - performance.now()), 0);
      // After an abort, the next round throws the signal's own reason.
      await sleep(Math.min(pause, left), undefined, { signal }).catch(() => {});
    }
  }

  /** Logs why a saga has not advanced, at most once in each interval. */
  async #explain(key: Key, id: string): Promise<void> {
    if (performance.now() - this.#explainedAt < EXPLANATION_INTERVAL) return;
    const sql = "coalesce(malote.explain_wait($1::text, $2::text, $3::text), '')";
    // The caller has its result, and an older schema lacks the function.
    const why = await this.service.transactions
      .run(({ tx }) => this.#call(tx, sql, String, async () => [textOf(key)]))
      .catch(() => "");
    if (!why) return;
    this.#explainedAt = performance.now();
    this.service.log(`a wait for saga ${this.saga.name} ${id} has expired: ${why}`);
  }

  #row(tx: Tx, key: Key): Promise<Row | null> {
    const sql = "coalesce(malote.read_saga($1::text, $2::text, $3::text)::text, 'null')";
    return this.#call(tx, sql, parse, async () => [textOf(key)]) as Promise<Row | null>;
  }

  async #instance(row: Row): Promise<Found<State>> {
    const state = await this.saga.stateOf(row.state ?? "null").catch((error: unknown) => {
      if (error instanceof InvalidMessage) return undefined;
      throw error;
    });
    const waiting = row.waiting.map(({ step, since, until }) => ({ step, since: dateOf(since), until: dateOf(until) }));
    const passed = this.#passed(row);
    return { ...row, reason: row.reason ?? undefined, state, stateJson: row.state ?? undefined, waiting, passed };
  }

  /** Under this version's names, and without the steps of conditions, also those of another version. */
  #passed({ passed = [], version }: Row): string[] {
    const { saga, service } = this;
    const names = service.registry.renamedSteps(passed, version, saga);
    return names.filter((name) => !name.endsWith(".when") || saga.functions?.stepNames?.includes(name));
  }

  #checkKey(key: string, type: string, payload: string): void {
    const name = this.saga.state.keyField!;
    const own = (parse(payload) as Record<string, unknown> | null)?.[name];
    const isInteger = this.saga.messages.stateFields.get(name)?.kind === "integer";
    if (isKey(own) && identityOf(String(own), isInteger) !== identityOf(key, isInteger)) {
      throw new InvalidMessage(
        `"${name}" of ${type} differs from the key of the saga that it is sent to; ` +
          "pass the same key, or rename the field if it means something else",
      );
    }
  }

  #call<Result>(tx: Tx, sql: string, read: (text: string) => Result, rest: () => Promise<(string | undefined)[]>) {
    const { name, transactions } = this.service;
    return transactions.call(tx, read, async () => [sql, name, this.saga.name, ...(await rest())]);
  }
}
