import { encodeEvent } from "./bytes.js";
import type { DerivedCommand } from "./command.js";
import type { Database } from "./database.js";
import {
  type CommandOptions,
  type Declaration,
  type EmitOptions,
  type HandlerOptions,
  Registry,
} from "./declaration.js";
import { type Delivery, type Route } from "./dispatch.js";
import { redact } from "./driver-errors.js";
import { type Log, refuseUnknown, UsageError } from "./errors.js";
import { holders } from "./fast-path.js";
import { type CommandType, encode, type Message, type MessageType } from "./message.js";
import { asMember, type RecordHeaders } from "./record-headers.js";
import type { Pending } from "./replies.js";
import { RunningAttempts } from "./running.js";
import type { Saga } from "./saga/builder.js";
import { Sagas } from "./saga/instances.js";
import { activeTrace } from "./tracing.js";
import { Transactions } from "./transactions.js";

export interface ServiceOptions {
  /** The sidecar's signing secrets, separated by spaces. Defaults to `MALOTE_WEBHOOK_SECRETS`. */
  secrets?: string;
  /** If false, unsigned requests are accepted. */
  verifySignatures?: boolean;
  /**
   * Receives failures and refused requests. Defaults to `console.error`.
   *
   * A driver's error has its class, SQLSTATE, constraint and stack, but no values. The sidecar gets only the name of an
   * error's class.
   */
  log?: Log;
  /** The default `batch` of event handlers. `batch: 1` exempts a handler. */
  batch?: number;
}

export interface PublishOptions {
  /** The ID of something that may arrive twice, such as a webhook. A repeat publishes nothing. */
  id?: string;
  /** CloudEvents attributes, such as `correlationid`. */
  headers?: Record<string, string>;
  /** Headers of the Kafka record, under their exact names, such as `tenant-id`. The database refuses a reserved name. */
  recordHeaders?: RecordHeaders;
}

export type Handler<Data, Tx, Result = unknown> = (
  data: Data,
  tx: Tx,
  event: Delivery<Data>,
) => Result | PromiseLike<Result>;

export interface Effect<Data, Tx, Outcome, Result = unknown> {
  /** Runs outside the transaction, possibly several times. Pass `key` to the provider as its idempotency key. */
  call: (data: Data, key: string, event: Delivery<Data>) => Outcome | PromiseLike<Outcome>;
  /** Stores the call's result in the transaction, which commits once. */
  record: (outcome: Outcome, tx: Tx, event: Delivery<Data>) => Result | PromiseLike<Result>;
}

export type ReplyOutcome = "sent" | "duplicate" | "compensated";

type Incoming<Data> = MessageType<string, never, Data>;
type Derived<Data, Result> = DerivedCommand<string, never, Data, Result, unknown>;
/** Without a result, a handler may return that of its last query. */
type Answer<Result> =
  NoInfer<[Result] extends [void] ? unknown : Result | Message | Pending> | (Pending & KeepLiterals);
/** Keeps a result such as `{ size: "L" }` from being widened before its type is inferred. */
type KeepLiterals = { [field: string]: "" | 0 | true | KeepLiterals | KeepLiterals[] };

function repliesOf(type: MessageType): CommandOptions {
  const { replies } = type as Partial<CommandType>;
  if (!replies) throw new UsageError(`${type.type} has no replies; define it with command(), or pass "done"`);
  return replies;
}

/**
 * A service's handlers and outbox. `Tx` is the transaction type of its driver or ORM.
 *
 * Handlers hold at most three quarters of the pool. If it has three connections or more, malote's transactions leave
 * one for other queries. Further handlers wait, for up to `connectionTimeoutMillis` or Prisma's `maxWait`. Several
 * copies of this package share errors, message types and each pool's transactions.
 *
 * A function that outlasts the sidecar's timeout keeps running:
 *
 * - A retry that reaches this process meanwhile is deferred with `AttemptRunning`.
 * - If overdue attempts hold all the handlers' connections, the endpoint answers 503 with `CapacityExhausted` until one
 *   ends. An effect holds no connection during its call.
 * - If a saga's effect or its undo succeeds after the timeout, its result is still recorded.
 * - If a saga's effect refuses while an earlier attempt may still run elsewhere, it is deferred with `RefusalWithheld`.
 */
export class Service<Tx extends object> {
  /** @internal */ readonly registry: Registry<Route<Tx>>;
  /** @internal */ readonly transactions: Transactions<Tx>;
  /** @internal */ readonly log: Log;
  /** @internal */ readonly running = new RunningAttempts();
  readonly #options: ServiceOptions;

  constructor(
    readonly name: string,
    database: Database<Tx>,
    options: ServiceOptions = {},
  ) {
    this.#options = options;
    const log: Log = options.log ?? ((text, ...error) => console.error("malote: %s", text, ...error));
    this.log = (text, ...error) => (error.length > 0 ? log(text, redact(error[0])) : log(text));
    this.registry = new Registry(name);
    this.transactions = new Transactions(name, database, this.log);
  }

  /** @internal Undefined if verification is off. It is read late, because dotenv may run after the imports. */
  get secrets(): string | undefined {
    const { verifySignatures, secrets } = this.#options;
    return verifySignatures === false ? undefined : (secrets ?? process.env.MALOTE_WEBHOOK_SECRETS ?? "");
  }

  /** Declares a type that the service publishes. */
  emits(type: MessageType, options?: EmitOptions): this {
    this.registry.emit(type, options);
    return this;
  }

  /**
   * Adds an event handler. Its transaction commits when it returns, and rolls back when it throws.
   *
   * A type has one handler. These rules also hold for commands and for a saga's functions:
   *
   * - Returning an `Error` is like throwing it. So is returning an object or array with an `Error` as a member that no
   *   reply stores. Deeper ones, such as those of `Promise.allSettled`, are ignored.
   * - Returning a `Response` with a status of 400 or more, also as such a member, fails with `FailedResponse`. In a
   *   compensation, 404 and 410 only log a warning.
   * - Returning while a query or `publish` is running fails with `MissingAwait`. So does building a Drizzle or Prisma
   *   write or raw query that never runs. A forgotten `await` escapes this check if its function is waiting for
   *   something other than `tx`.
   * - Using `tx` after returning fails with `TransactionEnded`.
   */
  on<Data>(type: Incoming<Data>, handler: Handler<Data, Tx>): this;
  on<Data>(type: Incoming<Data>, options: HandlerOptions, handler: Handler<Data, Tx>): this;
  on<Data>(type: Incoming<Data>, ...rest: [Handler<Data, Tx>] | [HandlerOptions, Handler<Data, Tx>]): this {
    const [options, handle] = rest.length === 1 ? [{}, rest[0]] : rest;
    return this.#subscribe({ type, options: { ...options, batch: options.batch ?? this.#options.batch }, handle });
  }

  /** Adds the handler of a command with derived replies. It returns the result or `Pending`, or throws `Refuse`. */
  command<Data, Result>(type: Derived<Data, Result>, handler: Handler<Data, Tx, Answer<Result>>): this;
  /** Adds the handler of a saga's command. It returns the reply, or `Pending`. */
  command<Data, Done extends string, Refused extends string = never>(
    type: Incoming<Data>,
    replies: CommandOptions<Done, Refused>,
    handler: Handler<Data, Tx, Message<NoInfer<Done | Refused>> | Pending>,
  ): this;
  command<Data>(type: Incoming<Data>, ...rest: [Handler<Data, Tx>] | [CommandOptions, Handler<Data, Tx>]): this {
    const [replies, handle] = rest.length === 1 ? [repliesOf(type), rest[0]] : rest;
    return this.#subscribe({ type, replies, handle });
  }

  /**
   * Handles an event by calling an external system.
   *
   * A `call` that returns an `Error` has failed. If it returns a `Response` or a result object, `record` must judge
   * that, unless `record` has no parameters.
   */
  effect<Data, Outcome>(type: Incoming<Data>, effect: Omit<HandlerOptions, "batch"> & Effect<Data, Tx, Outcome>): this {
    return this.#subscribe({
      type,
      options: { ...effect, batch: undefined },
      call: effect.call,
      handle: effect.record,
    });
  }

  /** Handles a command with derived replies by calling an external system. `record` returns the result. */
  commandEffect<Data, Outcome, Result>(
    type: Derived<Data, Result>,
    effect: Effect<Data, Tx, Outcome, Answer<Result>>,
  ): this;
  /** Handles a command by calling an external system. `record` returns the reply. */
  commandEffect<Data, Outcome, Done extends string, Refused extends string = never>(
    type: Incoming<Data>,
    effect: CommandOptions<Done, Refused> & Effect<Data, Tx, Outcome, Message<NoInfer<Done | Refused>> | Pending>,
  ): this;
  commandEffect<Data, Outcome>(
    type: Incoming<Data>,
    effect: Partial<CommandOptions> & Effect<Data, Tx, Outcome>,
  ): this {
    const { done, refused } = effect;
    if (refused && !done) throw new UsageError(`${type.type} needs the option "done"`);
    const replies = done ? { done, refused } : repliesOf(type);
    return this.#subscribe({ type, replies, call: effect.call, handle: effect.record });
  }

  #subscribe(route: Route<Tx>): this {
    this.registry.subscribe(route);
    return this;
  }

  /**
   * Runs `work` in a new transaction. Throws unless it has committed, also after a swallowed SQL error.
   *
   * In a route or handler, pass its `tx` on instead. A nested transaction commits separately and can exhaust the pool,
   * so it logs a warning.
   */
  transaction<Result>(work: (tx: Tx) => PromiseLike<Result>): Promise<Result> {
    return this.transactions.run(async ({ tx, guard }) => {
      const result = await guard.supervise(() => work(tx));
      await this.transactions.select(tx, "true");
      return result;
    });
  }

  /**
   * Publishes the message if `tx` commits. Returns its ID.
   *
   * It refuses a pool, autocommit, an undeclared type and, in a handler, any transaction but the handler's. It throws
   * `InvalidMessage` for a value that would be lost or changed, such as `NaN`, a `Map`, an invalid `Date`, `undefined`
   * in an array, or a class's getter.
   */
  publish(tx: Tx, message: Message, options: PublishOptions = {}): Promise<string> {
    return this.#publish(tx, message, options);
  }

  /** Publishes the message at a later time. Returns the ID for `cancel`. */
  schedule(tx: Tx, message: Message, dueAt: Date, options: PublishOptions = {}): Promise<string> {
    return this.#publish(tx, message, options, dueAt.toISOString());
  }

  #publish(tx: Tx, message: Message, options: PublishOptions, dueAt?: string): Promise<string> {
    return this.transactions.call(tx, String, async (scope) => {
      const type = this.registry.emittedType(message.type);
      const { payload, key, headers: own } = await encodeEvent(type, message.data);
      // In a handler or request the source is known, and a call without headers is faster.
      const attributes = {
        ...(!scope?.role && { source: this.name }),
        ...activeTrace(),
        ...options.headers,
        ...own,
        ...asMember(options.recordHeaders),
      };
      const headers = Object.keys(attributes).length > 0 ? JSON.stringify(attributes) : undefined;
      if (scope?.position && scope.tx === tx && !scope.guard.ended && (dueAt ?? options.id) === undefined) {
        const id = holders
          .get(scope.guard.track)
          ?.held?.add(scope.position, type.type, payload, key, type.topic, headers);
        if (id) return id;
      }
      const start = scope?.position ? `publish_for(${scope.position}, ` : "publish(";
      const data = type.isBytes ? "decode($2::text, 'base64')" : "$2::text";
      const sql = `malote.${start}$1::text, ${data}, key => $3::text, topic => $4::text,
        headers => $5::text::json, due_at => $6::text::timestamptz, id => $7::text)`;
      return [sql, type.type, payload, key, type.topic, headers, dueAt, options.id];
    });
  }

  /** Cancels a scheduled message. Returns false if it has been sent or is unknown. */
  cancel(tx: Tx, id: string): Promise<boolean> {
    const isTrue = (text: string) => text === "true";
    return this.transactions.call(tx, isTrue, async () => ["malote.cancel($1::text::uuid)", id]);
  }

  /** Answers a pending command if `tx` commits. Throws `NotFound` for an unknown reference. */
  sendReply(tx: Tx, reference: string, reply: Message): Promise<ReplyOutcome> {
    const outcome = (text: string) => text as ReplyOutcome;
    return this.transactions.call(tx, outcome, async () => {
      const known = this.registry.replyType(reply);
      const sql = "malote.send_reply($1::text, $2::text, $3::text, $4::text, $5::text)";
      return [sql, this.name, reference, reply.type, (await encode(known, reply.data)).payload, known.topic];
    });
  }

  /**
   * Declares a saga for the sidecar to coordinate, and handles its function steps. Returns the access to its instances.
   * Instances of all versions run the highest version's functions, unless theirs is declared with `ownFunctions`.
   * With `batch`, a transactional step of up to that many instances shares a transaction under a backlog.
   *
   * `ownFunctions` covers steps, undos, conditions and the function at the end, with their own schemas. A higher
   * version may then drop an undo, but cannot turn a step into an effect or back under the same name. Without the
   * option, a lower version with other functions gets one process warning, at the service's first request. The
   * comparison sees a function's source, but not what it calls or captures.
   *
   * Undos and effects are never batched, and the service's option `batch` does not apply to steps.
   *
   * For example, `service.saga(checkout, { batch: 50 })` lets up to 50 sagas share a step's transaction.
   */
  saga<Input, State>(
    saga: Saga<Input, State, Tx>,
    options?: { ownFunctions?: boolean; batch?: number },
  ): Sagas<Tx, Input, State> {
    const { ownFunctions = false, batch, ...rest } = { ...options };
    refuseUnknown(rest);
    if (typeof ownFunctions !== "boolean") throw new UsageError('"ownFunctions" must be true or false');
    // A saga from an older copy of the package has no functions.
    const routes = Array.from(saga.functions?.entries.values() ?? [], ({ route }) => route);
    this.registry.addSaga(saga, routes, ownFunctions, batch);
    return new Sagas(this, saga, () => this.registry.isHighest(saga));
  }

  /** Returns the types that the service handles and emits, with their schemas. */
  declaration(): Declaration {
    return this.registry.parsed();
  }
}
