import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { AnyDerivedCommand } from "../command.js";
import { refuseUnknown, UsageError } from "../errors.js";
import { parse, stringify } from "../json.js";
import {
  type CommandType,
  decode,
  encode,
  type JsonSchema,
  type KeyField,
  message,
  type Message,
  type MessageType,
} from "../message.js";
import { trusting } from "../validated.js";
import { conditionOf, isConditionField } from "./conditions.js";
import { type EndFunction, type Ending, isEnd } from "./ending.js";
import { mayStartUnset } from "./fields.js";
import type {
  Element,
  FunctionOptions,
  InTransaction,
  Parts,
  Selection,
  StepFunction,
  WithKey,
} from "./function-options.js";
import { Functions, isFunction } from "./functions.js";
import { Messages } from "./messages.js";
import { nestedSchema } from "./nested-fields.js";
import { compact, condition, duration } from "./options.js";
import type { AnyData, Condition, Duration, EventOptions, StepOptions, Undo, WaitOptions, When } from "./options.js";

export interface SagaOptions<State, Tx = never> {
  /** The field that identifies an instance. */
  key: KeyField<State>;
  /** For a schema library that does not implement Standard JSON Schema. */
  jsonSchema?: JsonSchema;
  /** Makes the idempotency keys of effects differ between installations, and between orders with one business key. */
  uniqueKeys?: boolean;
  /** The service, from which function steps take the type of `tx`. Without it, annotate that parameter. */
  service?: { transaction(work: (tx: Tx) => Promise<void>): unknown };
}

/** The steps of a saga, or of one parallel stage. */
export class Group<State, Tx = never> {
  /** @internal */ readonly messages: Messages;
  /** @internal */ readonly functions: Functions;
  /** @internal */ readonly steps: AnyData[] = [];
  /** @internal */ isRegistered = false;
  /** The saga's own steps, also in a parallel group. */
  readonly #stages: AnyData[];

  /** @internal */
  constructor(messages: Messages, functions: Functions, stages?: AnyData[]) {
    this.#stages = stages ?? this.steps;
    this.messages = messages;
    this.functions = functions;
  }

  /**
   * Runs a function in a transaction of the service, which commits once. It refuses by throwing `Refuse`.
   *
   * The saga becomes stuck if the function still fails at the step's deadline, or if the message that calls the
   * function becomes a dead letter. The saga continues when a retry succeeds.
   *
   * The history names each call of a step with `each` by its element's position, such as `reserve#0`. With `by: "sku"`,
   * it names the calls by each element's `sku`, which must be unique in the list. The calls run as a loop: each sees
   * the previous one's result, a refusal ends them, and their undos run from last to first.
   */
  step<
    const Reads extends Selection<State> = undefined,
    const Changes extends Selection<State> = undefined,
    const UndoReads extends Selection<State> = undefined,
    const UndoChanges extends Selection<State> = undefined,
    const Each extends Parts<State> = undefined,
    Mapped = undefined,
  >(
    name: string,
    run: NoInfer<StepFunction<State, InTransaction<Tx>, Reads, Changes, Element<State, Each, Mapped>>>,
    options?: FunctionOptions<State, InTransaction<Tx>, Reads, Changes, UndoReads, UndoChanges, Each, Mapped>,
  ): this;
  /** Sends a command, and waits for its reply. */
  step<Command extends CommandType>(command: Command, options?: NoInfer<StepOptions<State, Command>>): this;
  step(first: string | CommandType, second: object = {}, options?: object): this {
    if (typeof first === "string") return this.#run(first, second, options, false);
    if (!first.type) throw new UsageError('a function step needs a name: .step("name", fn)');
    const { name = first.type, when } = second as StepOptions<State>;
    return this.add(this.#send(first, { ...second, when: this.#begin(name, when) }, "command"));
  }

  /** Runs a function outside a transaction, possibly several times. Its second argument is a stable idempotency key. */
  effect<
    const Reads extends Selection<State> = undefined,
    const Changes extends Selection<State> = undefined,
    const UndoReads extends Selection<State> = undefined,
    const UndoChanges extends Selection<State> = undefined,
    const Each extends Parts<State> = undefined,
    Mapped = undefined,
  >(
    name: string,
    run: NoInfer<StepFunction<State, WithKey, Reads, Changes, Element<State, Each, Mapped>>>,
    options?: FunctionOptions<State, WithKey, Reads, Changes, UndoReads, UndoChanges, Each, Mapped>,
  ): this {
    return this.#run(name, run, options, true);
  }

  #run(name: string, run: unknown, given: object | undefined, isEffect: boolean): this {
    const options: AnyData & { renamedFrom?: string } = { ...given };
    if (typeof name !== "string" || !name) throw new UsageError('a function step needs a name: .effect("name", fn)');
    const when = this.#begin(name, options.when, options);
    const { send, ...rest } = this.functions.add(name, run, { ...options, when }, isEffect, !(this instanceof Saga));
    return this.add(this.#send(send as CommandType, rest, "function"));
  }

  /**
   * Records a step's name, and returns its condition as data. A function becomes a stage before the step's own.
   * `options` are those of a function step. The limits of a command or a wait concern another party.
   */
  #begin(name: string, when: unknown, options: AnyData & { renamedFrom?: string } = {}): Condition<State> | undefined {
    this.checkUnregistered();
    this.functions.addName(name, options.renamedFrom);
    if (!isFunction(when)) return when as Condition<State> | undefined;
    const { send, ...rest } = this.functions.addCondition(name, when, options);
    this.#stages.push(compact(this.#send(send as CommandType, rest, "condition")));
    return { path: `state.${conditionOf(name).field}`, eq: true } as Condition<State>;
  }

  #send(
    command: CommandType,
    options: StepOptions<State> & { byPosition?: boolean },
    kind: "command" | "function" | "condition",
  ): AnyData {
    const { name, each, by, byPosition, pivot, optional, nothingToUndo, undo = [], ...rest } = options;
    if (by && !each) throw new UsageError('"by" needs "each"');
    if (pivot) this.functions.isPastPivot = true;
    const compensation = (given: CommandType | Undo<State>) => {
      const { send, onRequest, ...own }: Undo<State> = typeof given === "function" ? { send: given } : given;
      if (!send?.type) throw new UsageError(`${command.type} is a command, so its "undo" must be a command too`);
      return compact({ ...this.messages.command(send, own, Boolean(each)), on_request: onRequest });
    };
    return {
      name,
      each: compact({ in: each, by, by_position: byPosition }),
      ...this.messages.command(command, rest, Boolean(each) || kind === "condition"),
      stuck_on_failure: kind !== "command",
      pivot,
      optional,
      nothing_to_undo: nothingToUndo,
      undo: (Array.isArray(undo) ? undo : [undo]).map(compensation),
    };
  }

  /**
   * Waits for a signal. A missed deadline counts as a refusal.
   *
   * Two steps of a saga cannot wait for the same type of signal. A signal whose payload proves invalid becomes a dead
   * letter, and the step keeps waiting. After an outage, malote may be late in acting on a deadline. Until it acts, the
   * step still accepts a signal.
   *
   * After the pivot, a signal that refuses the step makes the saga stuck. The saga then ignores further signals for
   * that step until an operator retries the step.
   */
  waitFor<Signal extends MessageType, Refusal extends MessageType = never>(
    signal: Signal,
    { name, refusedBy, when, done, refused, within, optional, ...rest }: WaitOptions<State, NoInfer<Signal>, Refusal>,
  ): this {
    refuseUnknown(rest);
    return this.add({
      name,
      wait: signal.type,
      refused_by: refusedBy?.type,
      when: condition(this.#begin(name ?? signal.type, when), this.messages.stateFields),
      done: this.messages.incoming(signal, done),
      refused: this.messages.incoming(refusedBy, refused),
      within: duration(within),
      optional,
    });
  }

  /** Waits for a fixed time. */
  sleep(length: Duration, { name, when, ...rest }: { name?: string; when?: When<State> } = {}): this {
    refuseUnknown(rest);
    const test = this.#begin(name ?? "sleep", when);
    return this.add({ name, sleep: duration(length), when: condition(test, this.messages.stateFields) });
  }

  /** @internal */
  protected add(step: AnyData): this {
    this.checkUnregistered();
    this.steps.push(compact(step));
    return this;
  }

  /** @internal */
  protected checkUnregistered(): void {
    if (this.isRegistered) throw new UsageError("a saga cannot change after service.saga()");
  }
}

/**
 * A saga's definition. Any change needs a new version.
 *
 * The builder reads fields from each type's JSON Schema. A default such as `.default(randomUUID)` is computed by
 * `start`, so a command must take that field from the state. A default that follows `Date` slowly, such as today's
 * date, stays out of the document too, and a command omits that field unless the state has it. Zod omits the default of
 * a `bigint` or a transform, so the document treats that field as optional. Conditions and commands see a transform's
 * input, unless applying it twice gives the same result.
 *
 * A value that passed the state's schema at `start`, or as a function's result, stays valid for later functions and
 * compensations, which may also return it unchanged. If strict validation fails, it is repeated without these rules:
 *
 * - In Zod 3 and 4: refinements, and a `min` or `gt` of a `Date` or of a number from 2000, such as a year. A refinement
 *   of the whole object is skipped only if all its fields were validated. An issue that a `transform` adds, and
 *   `z.custom`, still fail.
 * - In Valibot: validation actions, except for a rule before a transformation.
 * - In other libraries, nothing is skipped. Check the time before `start` instead.
 *
 * This includes the refinements of a schema in `reads`, so check a step's own precondition in its function. Types,
 * formats and conversions still apply, and values from replies, signals and SQL get every rule. `read` and the function
 * at the end skip these rules for all fields.
 */
export class Saga<Input, State, Tx = never> extends Group<State, Tx> {
  readonly state: MessageType<string, Input, State>;
  readonly #endEvents: AnyData = {};
  readonly #hasUniqueKeys: boolean;
  readonly #jsonSchema: JsonSchema | undefined;

  constructor(
    readonly name: string,
    readonly version: number,
    schema: StandardSchemaV1<Input, State>,
    { service: _service, uniqueKeys = false, ...options }: SagaOptions<NoInfer<State>, Tx>,
  ) {
    const state = message(`the state of ${name}`, schema, options);
    const messages = new Messages(state);
    super(messages, new Functions(name, version, messages));
    if (typeof uniqueKeys !== "boolean") throw new UsageError('"uniqueKeys" must be true or false');
    this.state = state;
    this.#hasUniqueKeys = uniqueKeys;
    this.#jsonSchema = options.jsonSchema;
  }

  /** Runs steps at the same time: `parallel((group) => group.step(A).step(B))`. */
  parallel(build: (group: Group<State, Tx>) => unknown): this {
    this.checkUnregistered();
    const group = new Group<State, Tx>(this.messages, this.functions, this.steps);
    build(group);
    return this.add({ parallel: group.steps });
  }

  /**
   * Runs a function after each end, in a transaction of the service that commits once.
   *
   * A saga has at most one, beside any end events. It handles the event `SAGA.on-end`. It cannot refuse, and its result
   * is ignored unless that is an error or a failed `Response`.
   *
   * Each of the statuses "completed", "compensated" and "abandoned" can have one end event. If an operator compensates
   * a completed saga, the saga ends a second time. The function then runs again, and the end event for "compensated" is
   * published.
   */
  onEnd(run: EndFunction<State, Tx>): this;
  /** Publishes an event in the transaction that ends the saga with this status. */
  onEnd<Event extends MessageType>(
    status: Ending["status"],
    event: Event,
    options?: NoInfer<EventOptions<State, Event>>,
  ): this;
  onEnd(status: string | EndFunction<State, Tx>, event?: MessageType, options: object = {}): this {
    this.checkUnregistered();
    if (isFunction(status) && event === undefined) {
      this.#endEvents.function = this.functions.addEnd(status);
      return this;
    }
    if (!isEnd(status) || !event?.type) {
      throw new UsageError('write .onEnd((state, ending, tx) => …), or .onEnd("completed", Event)');
    }
    if (this.#endEvents[status]) throw new UsageError(`${this.name} already has an event for the status ${status}`);
    this.#endEvents[status] = compact({ publish: event.type, fields: this.messages.outgoing(event, options) });
    return this;
  }

  /** Returns the command of a function step, for `deliver` or `sendReply`. "NAME.undo" selects its compensation. */
  commandOf(step: string): AnyDerivedCommand {
    return this.functions.find(step);
  }

  /** Returns the content of `NAME.saga.json`. */
  document(): string {
    const fields = [...this.messages.stateFields];
    // `start` writes the defaults; in the document, one would also replace an explicit null.
    const defaults = fields.filter(
      ([name, field]) => field.default !== undefined && !field.isNullable && name !== this.state.keyField,
    );
    const document = compact({
      saga: this.name,
      version: this.version,
      key: this.state.keyField,
      unique_keys: this.#hasUniqueKeys,
      state: Object.fromEntries([
        ...fields.map(([name, field]) => [name, field.kind + (mayStartUnset(field) ? "?" : "")]),
        ...this.functions.conditionFields.map((name) => [name, "boolean?"]),
      ]),
      defaults: Object.fromEntries(defaults.map(([name, field]) => [name, field.default])),
      messages: this.messages.entries(),
      steps: this.steps,
      on_end: this.#endEvents,
    });
    return stringify(document, 2);
  }

  /** @internal The types of its undos that are not empty, which the document does not tell. Undefined if it has no undo of either kind. */
  realUndos(): string[] | undefined {
    const undos = [...this.functions.entries].filter(([, { route }]) => route.step?.isUndo);
    const real = undos.filter(([, { route }]) => !route.step?.isEmpty).map(([type]) => type);
    return undos.length > 0 ? real.sort() : undefined;
  }

  /** @internal The defaults of the nullable fields, which a document does not state. */
  nullableFields(): Record<string, object> | undefined {
    const fields = [...this.messages.stateFields].filter(([, field]) => field.isNullable);
    if (fields.length === 0 || this.functions.entries.size === 0) return undefined;
    return Object.fromEntries(
      fields.map(([name, field]) => {
        const value = field.needsNull ? field.default : null;
        return [name, value === undefined ? { required: true } : { default: stringify(value) }];
      }),
    );
  }

  /** @internal Its schema in `saga_states`, if any. */
  nestedSchema(): JsonSchema | undefined {
    return this.functions.entries.size > 0 ? nestedSchema(this.state, this.#jsonSchema) : undefined;
  }

  /** @internal A cleared field is stored as null, which a schema may accept only as an absent field. */
  stateOf(json: string): Promise<State> {
    const state = parse(json) as AnyData | null;
    for (const [name, field] of this.messages.stateFields) {
      if (state?.[name] === null && !field.isNullable) Reflect.deleteProperty(state, name);
    }
    // also those of other versions
    for (const name of Object.keys(state ?? {})) {
      if (isConditionField(name) && !this.messages.stateFields.has(name)) Reflect.deleteProperty(state!, name);
    }
    return decode(trusting(this.state, "all"), state);
  }

  /** @internal A signal that only an older version awaits has no schema here; the database checks its type. */
  async payloadOf({ type, data }: Message): Promise<string> {
    const known = this.messages.received.get(type);
    return known ? (await encode(known, data)).payload : stringify(data);
  }
}
