import { replyTypes } from "./command.js";
import { UsageError } from "./errors.js";
import { parse, stringify } from "./json.js";
import { isSameType, type JsonSchema, type Message, type MessageType, requireJson } from "./message.js";
import type { Saga } from "./saga/builder.js";
import { Versions } from "./saga/versions.js";

export interface EmitOptions {
  /** The type needs no consumer. */
  terminal?: boolean;
  /**
   * A flow is reported unless one of these types follows within a time such as "30s".
   *
   * The service must consume or emit each of those outcomes, and can declare only one set of outcomes for a type. A
   * flow stays open while the event that would end it is parked or is a dead letter. If an event's message key is over
   * 1,024 bytes, malote opens no flow, and so does not report a missing outcome.
   */
  mustLeadTo?: { types: readonly (MessageType | string)[]; within: string };
}

export interface HandlerOptions {
  /** The types that the handler may publish. */
  emits?: readonly MessageType[];
  /** The handler needs no failure event. */
  cannotFail?: boolean;
  /** Where a new subscription starts. Defaults to "earliest". */
  start?: "earliest" | "now" | Date;
  /** The projection that the handler maintains. */
  projection?: string;
  /**
   * The maximum number of events that share a request and a transaction.
   *
   * The handler is called for each event, and the calls share `now()` and `SET LOCAL` settings, such as those for
   * row-level security. A batch that fails or waits for a lock is retried singly.
   */
  batch?: number;
}

export interface CommandOptions<Done extends string = string, Refused extends string = string> {
  /** The reply on success. */
  done: MessageType<Done>;
  /** The reply on refusal. */
  refused?: MessageType<Refused>;
}

interface Entry {
  type: string;
  topic?: string;
  keyed_by?: string;
  schema?: JsonSchema;
}

/** The content of `NAME.malote.json`. */
export interface Declaration {
  service: string;
  consumes?: (Entry & {
    emits?: string[];
    cannot_fail?: boolean;
    start?: string;
    projection?: string;
    batch?: number;
    bytes?: boolean;
  })[];
  emits?: (Entry & { terminal?: boolean; must_lead_to?: { types: string[]; within: string } })[];
  answers?: (Entry & {
    done: string;
    refused?: string;
    reply_topic?: string;
    transactional?: boolean;
    batch?: number;
  })[];
  /** Saga documents. An integer outside the safe range is a `bigint`. */
  sagas?: unknown[];
  saga_options?: Record<string, { own_functions?: number[]; renamed?: Record<string, string> }>;
}

export interface Subscription {
  type: MessageType;
  options?: HandlerOptions;
  replies?: CommandOptions;
  /** Set for a function of a saga. */
  step?: {
    saga: string;
    version: number;
    name: string;
    /** The application's function. */
    run: unknown;
    /** Set if `name` is an earlier name of this step. */
    renamedTo?: string;
    /** The function's type under its step's current name. */
    ownType: string;
    /** Returns the route of this function for an earlier name of its step. */
    under?: (name: string) => Subscription;
    isTransactional: boolean;
    isEmpty: boolean;
    isUndo: boolean;
  };
}

/** The types that a service handles and emits. */
export class Registry<Route extends Subscription> {
  readonly routes = new Map<string, Route>();
  readonly emitted = new Map<string, EmitOptions & { type: MessageType }>();
  /** The documents as text, which keeps their integers exact. */
  readonly sagas = new Map<string, string>();
  readonly #versions = new Versions<Route>();
  readonly #definitions = new Map<
    string,
    Pick<Saga<never, unknown>, "name" | "version" | "nestedSchema" | "nullableFields" | "realUndos">
  >();
  #json: Buffer | undefined;
  /** The member `saga_states` as text, which is empty if there is none. */
  #states: string | undefined;

  constructor(private readonly service: string) {}

  emit(type: MessageType, options: EmitOptions = {}): void {
    const known = this.emitted.get(type.type);
    if (known && !isSameType(known.type, type)) throw new UsageError(`${type.type} has two definitions`);
    this.emitted.set(type.type, { ...known, ...options, type });
    this.#json = undefined;
  }

  subscribe(route: Route): void {
    const { type, options: { emits = [], batch } = {}, replies } = route;
    if (this.routes.has(type.type)) throw new UsageError(`${type.type} already has a handler`);
    checkBatch(batch);
    if (replies) for (const one of [type, replies.done, replies.refused]) if (one) requireJson(one);
    for (const emitted of [...emits, replies?.done, replies?.refused]) if (emitted) this.emit(emitted);
    this.routes.set(type.type, route);
    this.#json = undefined;
  }

  addSaga<Input, State>(saga: Saga<Input, State, unknown>, given: Route[], isOwn: boolean, batch?: number): void {
    checkBatch(batch);
    // Copies, since another service may have the same saga.
    const functions = given.map((route) => (batch && mayBeBatched(route) ? { ...route, options: { batch } } : route));
    const name = `${saga.name} version ${saga.version}`;
    if (this.sagas.has(name)) throw new UsageError(`${this.service} already has the saga ${name}`);
    for (const type of saga.messages.sent.values()) if (!functions.some((one) => one.type === type)) this.emit(type);
    for (const route of this.#versions.add(saga, functions, isOwn)) this.#addFunction(route);
    this.sagas.set(name, saga.document());
    this.#definitions.set(name, saga);
    saga.isRegistered = true;
    this.#json = this.#states = undefined;
  }

  renamedSteps(steps: string[], from: number, to: { name: string; version: number }): string[] {
    return this.#versions.renamed(steps, from, to);
  }

  /** The versions of a saga share a step's declared types, which are those of the function that runs. */
  #addFunction(route: Route): void {
    const { type, replies, step } = route;
    const answers = [replies?.done, replies?.refused].filter((one) => one !== undefined);
    if (this.routes.get(type.type)?.step) {
      this.routes.delete(type.type);
      for (const replaced of [type, ...answers]) this.emitted.delete(replaced.type);
    }
    this.subscribe(route);
    this.emit(type);
    // The versions that await the replies to an old name need not be declared.
    if (step?.renamedTo) for (const reply of answers) this.emit(reply, { terminal: true });
  }

  route(type: string, sagaVersion: string | undefined): Route | undefined {
    this.#versions.warnOfUnusedFunctions();
    return this.#versions.own(type, sagaVersion) ?? this.routes.get(type);
  }

  /** A version with its own functions also has its own results. */
  replyType(reply: Message): MessageType {
    const own = replyTypes.get(reply);
    const isOwn = own && this.#versions.ownRoutes().some(({ replies }) => replies?.done === own);
    return isOwn ? own : this.emittedType(reply.type);
  }

  emittedType(name: string): MessageType {
    const known = this.emitted.get(name);
    if (!known) throw new UsageError(`${name} is not declared; add it to a handler's "emits", or call service.emits()`);
    return known.type;
  }

  json(): Buffer {
    if (this.#json) return this.#json;
    this.#versions.warnOfUnusedFunctions();
    const sagas = this.sagas.size > 0 ? `,"sagas":[${sorted(this.sagas).join()}]` : "";
    return (this.#json = Buffer.from(`${JSON.stringify(this.#declaration()).slice(0, -1)}${sagas}}`));
  }

  isHighest({ name, version }: { name: string; version: number }): boolean {
    return [...this.#definitions.values()].every((other) => other.name !== name || other.version <= version);
  }

  jsonWithStates(): Buffer {
    this.#states ??= this.#describeStates();
    return Buffer.concat([this.json().subarray(0, -1), Buffer.from(`${this.#states}}`)]);
  }

  #describeStates(): string {
    const states = new Map<string, Record<number, JsonSchema>>();
    for (const saga of sorted(this.#definitions)) {
      // A saga from an older copy of the package lacks these methods.
      const [undos, nullable] = [saga.realUndos?.(), saga.nullableFields?.()];
      const schema = {
        ...saga.nestedSchema?.(),
        ...(undos && { "x-malote-undos": undos }),
        ...(nullable && { "x-malote-nullable": nullable }),
      };
      if (Object.keys(schema).length > 0) states.set(saga.name, { ...states.get(saga.name), [saga.version]: schema });
    }
    return states.size > 0 ? `,"saga_states":${stringify(Object.fromEntries(states))}` : "";
  }

  parsed(): Declaration {
    const declaration = JSON.parse(this.json().toString()) as Declaration;
    declaration.sagas &&= sorted(this.sagas).map(parse);
    return declaration;
  }

  #declaration(): Declaration {
    const declaration: Declaration = { service: this.service, consumes: undefined, emits: undefined };
    for (const { type, options = {}, replies, step } of sorted(this.routes)) {
      if (replies) {
        const { done, refused } = replies;
        const reply_topic = !refused || refused.topic === done.topic ? done.topic : undefined;
        (declaration.answers ??= []).push({
          ...entry(type),
          done: done.type,
          refused: refused?.type,
          reply_topic,
          transactional: step?.isTransactional || undefined,
          batch: options.batch,
        });
      } else {
        (declaration.consumes ??= []).push({
          ...entry(type),
          emits: options.emits?.map(nameOf),
          cannot_fail: options.cannotFail,
          start: options.start instanceof Date ? options.start.toISOString() : options.start,
          projection: options.projection,
          batch: options.batch,
          bytes: type.isBytes,
        });
      }
    }
    for (const { type, terminal, mustLeadTo } of sorted(this.emitted)) {
      const must_lead_to = mustLeadTo && { types: mustLeadTo.types.map(nameOf), within: mustLeadTo.within };
      (declaration.emits ??= []).push({ ...entry(type), terminal, must_lead_to });
    }
    return { ...declaration, saga_options: this.#versions.options() };
  }
}

function checkBatch(batch = 1): void {
  if (!Number.isInteger(batch) || batch < 1) throw new UsageError("batch must be a positive integer");
}

/** Compensations, effects and a step's old name stay alone, and the function at the end is an event's handler. */
const mayBeBatched = ({ replies, step }: Subscription) =>
  Boolean(replies && step?.isTransactional && !step.isUndo && !step.renamedTo);

const entry = ({ type, topic, keyedBy, jsonSchema }: MessageType): Entry => ({
  type,
  topic,
  ...(keyedBy ? { keyed_by: keyedBy } : {}),
  schema: jsonSchema,
});
const nameOf = (type: MessageType | string): string => (typeof type === "string" ? type : type.type);

/** The order of imports must not change the declaration. */
function sorted<Value>(byName: Map<string, Value>): Value[] {
  return [...byName].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, value]) => value);
}
