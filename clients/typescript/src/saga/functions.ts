// Turns a function step into a command to the saga's own service, and its handler.

import type { StandardSchemaV1 } from "@standard-schema/spec";
import { type AnyDerivedCommand, withReplies } from "../command.js";
import type { Route } from "../dispatch.js";
import { UsageError } from "../errors.js";
import { stringify } from "../json.js";
import { isKey, message, type MessageType } from "../message.js";
import { objectSchema } from "../schemas.js";
import { type AnyFunction, checked, type Clearing } from "./changes.js";
import { asCondition, conditionOf, HOLDS } from "./conditions.js";
import { ELEMENT, type Element, elementOf } from "./element.js";
import { asEndHandler, ON_END, withEnding } from "./ending.js";
import { extended, type Input, stateIn } from "./extended.js";
import { fieldsOf, mayStartUnset, resolveIn } from "./fields.js";
import type { Messages } from "./messages.js";
import type { AnyData } from "./options.js";
import { StateSchemas } from "./state-schemas.js";

type Selection = readonly string[] | StandardSchemaV1;

/** `FunctionOptions` without the state's type. */
interface Options extends AnyData {
  reads?: Selection;
  changes?: Selection;
  fields?: object;
  each?: string;
  renamedFrom?: string;
}

interface Step {
  name: string;
  isEffect: boolean;
  isParallel: boolean;
  hasParts: boolean;
  isCondition?: boolean;
  element?: Element;
  renamedFrom?: string;
}

interface Entry {
  run: unknown;
  /** The function at the end has none. */
  command?: AnyDerivedCommand;
  route: Route<unknown>;
}

type StepRoute = Route<unknown> & { type: AnyDerivedCommand };
type UserFunction = (...parameters: unknown[]) => unknown;

const doNothing = () => {};

const isNames = (selection: Selection): selection is readonly string[] => Array.isArray(selection);
export const isFunction = (value: unknown): value is UserFunction =>
  typeof value === "function" && !("schema" in value);

/** Passes the element, and to an effect's undo that effect's key. */
function withArguments(type: string, run: UserFunction, hasElement: boolean, hasEffectKey: boolean): AnyFunction {
  return (state, txOrKey, command) => {
    const given = [state, ...(hasElement ? [(command.data as AnyData)[ELEMENT]] : []), txOrKey, command];
    if (!hasEffectKey) return run(...given);
    const effectKey = command.attributes.maloteeffectkey;
    if (effectKey === undefined && run.length > given.length) {
      throw new UsageError(`${type} takes its effect's key, which this sidecar does not send; upgrade the sidecar`);
    }
    return run(...given, effectKey);
  };
}

/** The functions of one version of a saga. */
export class Functions {
  /** By the type that they handle. */
  readonly entries = new Map<string, Entry>();
  /** The names of all steps, except those of conditions. */
  readonly stepNames: string[] = [];
  /** The fields that the document's state has for the results of conditions. */
  readonly conditionFields: string[] = [];
  isPastPivot = false;
  /** Why no step may have the name, by its type. */
  readonly #reserved = new Map<string, string>();
  readonly #schemas: StateSchemas;

  constructor(
    private readonly saga: string,
    private readonly version: number,
    private readonly messages: Messages,
  ) {
    this.#schemas = new StateSchemas(messages.state, messages.stateFields);
  }

  /** Returns the equivalent command, as `send`, with the options of its step. */
  add(name: string, run: unknown, given: Options, isEffect: boolean, isParallel: boolean): AnyData {
    let { undo, renamedFrom, ...options } = given;
    if (name === "replies") throw new UsageError(`${this.#type(name)} is the topic of the replies; rename the step`);
    if ("name" in options) throw new UsageError(`the step "${name}" has a name already; remove the option "name"`);
    const { each, fields, by } = options;
    const element = each && !fields ? elementOf(this.messages.state, each) : undefined;
    const step = { name, isEffect, isParallel, hasParts: Boolean(each), element, renamedFrom };
    const own = { ...this.#define(step, name, run, options), name, byPosition: element?.isItem && !by };
    // An empty compensation keeps a function that is fixed later from running for a cancelled saga.
    if (!isEffect && !this.isPastPivot && !options.pivot && !options.nothingToUndo) {
      undo ??= this.#emptyUndo(own.send, own.fields);
    }
    if (undo === undefined) return own;
    const { run: compensate, ...rest } = (
      typeof undo === "function" ? { run: undo } : { ...(undo as object) }
    ) as Options;
    if (!isFunction(compensate)) {
      throw new UsageError(`the step "${name}" is a function, so its "undo" must be one function, or { run: fn }`);
    }
    return { ...own, undo: this.#define(step, `${name}.undo`, compensate, rest) };
  }

  /** Like `add`, for the step that evaluates the condition of another, and has that one's limits. */
  addCondition(of: string, test: UserFunction, { renamedFrom, within, retry }: Options): AnyData {
    const { name, field } = conditionOf(of);
    const step = { name, isEffect: false, isParallel: false, hasParts: false, isCondition: true };
    const options = { changes: HOLDS, done: { [field]: "reply.holds" }, nothingToUndo: true, within, retry };
    const own = this.#define({ ...step, renamedFrom: renamedFrom && `${renamedFrom}.when` }, name, test, options);
    this.conditionFields.push(field);
    return { ...own, name };
  }

  /** Returns the document's entry for the function at the end. */
  addEnd(run: UserFunction): AnyData {
    const [type, { saga, version }] = [this.#type(ON_END), this];
    if (this.entries.has(type) && !this.entries.get(type)?.command) {
      throw new UsageError(`${saga} already has a function at its end`);
    }
    this.#reserve(ON_END, `${type} is the event for the function at the end; rename the step "${ON_END}"`);
    const state = this.#message(ON_END, ON_END, this.#schemas.whole());
    // The coordinator adds the status and the reason, so only the state is mapped.
    const fields = this.messages.outgoing(state, {});
    const event = this.#message(ON_END, ON_END, withEnding(state));
    this.messages.sent.set(type, event);
    const step = {
      saga,
      version,
      name: ON_END,
      ownType: type,
      run,
      isTransactional: true,
      isEmpty: false,
      isUndo: false,
    };
    const handle = asEndHandler(type, run);
    this.#enter({ run, route: { type: event, step, handle } });
    return { publish: type, fields };
  }

  /** Records a step of any kind, so that no function of another name answers for it. */
  addName(name: string, renamedFrom?: string): void {
    const problem = this.#reserved.get(this.#type(name));
    if (problem) throw new UsageError(problem);
    this.stepNames.push(name);
    if (renamedFrom === undefined) return;
    if (typeof renamedFrom !== "string" || ["", "replies"].includes(renamedFrom)) {
      throw new UsageError(`"renamedFrom" needs the name that the step "${name}" had`);
    }
    this.#reserve(renamedFrom, `"${renamedFrom}" is a step of this version, so "${name}" cannot be renamed from it`);
  }

  #reserve(name: string, problem: string): void {
    if (this.stepNames.some((other) => this.#type(other) === this.#type(name))) throw new UsageError(problem);
    this.#reserved.set(this.#type(name), problem);
  }

  find(step: string | object): AnyDerivedCommand {
    const commands = [...this.entries.values()].filter(({ command }) => command);
    const [found, other] = commands.filter(({ run, route }) =>
      typeof step === "string" ? route.type.type === this.#type(step) : run === step && !route.step?.renamedTo,
    );
    if (found && !other) return found.command!;
    const names = commands.map(({ route }) => route.type.type.slice(this.saga.length + 1));
    throw new UsageError(`name one of the functions of ${this.saga}: ${names.join(", ") || "it has none"}`);
  }

  /** It has its step's fields, for a later version's real compensation. It reads none, so it cannot fail. */
  #emptyUndo(step: MessageType, given: object | undefined): Options {
    const fields = this.messages.outgoing(step, { fields: given });
    const json = resolveIn(step.jsonSchema ?? {}, step.jsonSchema ?? {});
    for (const [name, path] of Object.entries(fields)) {
      if (typeof path !== "string" || !path.startsWith("state.")) continue;
      const source = this.messages.stateFields.get(path.slice("state.".length));
      if (source && !mayStartUnset(source)) continue;
      // What the step has read may be cleared by then.
      fields[name] = path.replace(/\??$/, "?");
      json.required &&= json.required.filter((other) => other !== name);
    }
    return { run: doNothing, reads: objectSchema({}, { ...json }), fields };
  }

  #type(name: string): string {
    return `${this.saga}.${name}`.replaceAll(" ", "-");
  }

  #message(name: string, topic: string, { schema, jsonSchema }: Input) {
    const [type, keyField] = [this.#type(name), this.messages.state.keyField!];
    // Only `deliver` asks for this key; the coordinator uses the business key.
    const key = (data: unknown) => [(data as AnyData)[keyField]].find(isKey) ?? type;
    return message(type, schema, { jsonSchema, key, topic: this.#type(topic) });
  }

  #enter(entry: Entry): void {
    const { type } = entry.route.type;
    if (this.entries.has(type)) throw new UsageError(`two functions have the type ${type}; rename a step`);
    this.entries.set(type, entry);
  }

  #define(step: Step, name: string, run: unknown, { reads, changes, ...options }: Options) {
    const [type, keyField, isEmpty] = [this.#type(name), this.messages.state.keyField!, run === doNothing];
    if (!isFunction(run))
      throw new UsageError(`the step "${name}" needs a function; write a command as .step(Command)`);
    if ("key" in options) throw new UsageError(`${type} has the saga's key; remove "key"`);
    if (step.hasParts && !step.element && !(reads && options.fields)) {
      throw new UsageError(
        `with "each" and "fields", ${type} needs a schema as "reads", and "fields" that take values of the part; ` +
          'or remove "fields" from the step, and take the element as the second parameter',
      );
    }
    let input = this.#schema(reads ?? this.messages.state.schema, "reads");
    // An empty compensation has its step's schema and fields, with the element.
    const element = isEmpty ? undefined : step.element;
    if (element) {
      input = extended(this.#message(name, step.name, input), { [ELEMENT]: element });
      options.fields = { ...options.fields, [ELEMENT]: "part" };
    }
    const isUndo = name !== step.name;
    const commandAs = (stepName: string) => {
      const own = isUndo ? `${stepName}.undo` : stepName;
      const result = changes && { ...this.#schema(changes, "changes"), derived: "changes" as const };
      const nameOf = (word: string) => this.#type(`${own}.${word}`);
      return withReplies(this.#message(own, stepName, input), nameOf, this.#type("replies"), result);
    };
    const command = commandAs(step.name);
    this.#checkReads(command, options);
    const changed = changes && [...fieldsOf(command.replies.done).keys()];
    const isWhole = changes === this.messages.state.schema;
    if (isWhole && reads && reads !== changes) {
      throw new UsageError(`${type} returns the whole state without reading it; return only its changes`);
    }
    if (isWhole && step.isParallel) {
      throw new UsageError(`${type} would overwrite what parallel steps change; return only its changes`);
    }
    for (const field of changed ?? [])
      if (!isWhole || field !== keyField) this.#checkChange(step, type, field, options);

    const stateFields = [...this.messages.stateFields.keys()];
    const own = step.isCondition
      ? asCondition(type, run)
      : withArguments(type, run, Boolean(element), isUndo && step.isEffect);
    const clearings = changes && !step.isCondition ? this.#clearings(step, command, options) : [];
    const plain = checked(type, own, stateFields, clearings, changed, isWhole ? this.messages.state : undefined);
    const call: AnyFunction = element ? (data, txOrKey, event) => plain(stateIn(data), txOrKey, event) : plain;
    const about = { saga: this.saga, version: this.version, run, isTransactional: !step.isEffect, isEmpty, isUndo };
    const work = step.isEffect ? { call, handle: (result: unknown) => result } : { handle: call };
    const routeOf = (served: AnyDerivedCommand, names: { name: string; renamedTo?: string }): StepRoute => ({
      type: served,
      replies: served.replies,
      stateFields,
      step: { ...about, ...names, ownType: type, under },
      ...work,
    });
    const under = (former: string) => routeOf(commandAs(former), { name: former, renamedTo: step.name });
    this.#enter({ run, command, route: routeOf(command, { name }) });
    if (step.renamedFrom) {
      const route = under(step.renamedFrom);
      this.#enter({ run, command: route.type, route });
    }
    return { ...options, send: command };
  }

  #schema(given: Selection, option: "reads" | "changes"): Input {
    if (isNames(given)) return { schema: this.#schemas[option](given) };
    if (!given["~standard"]) throw new UsageError(`"${option}" needs an array of field names, or a schema`);
    return given === this.messages.state.schema ? this.#schemas.whole() : { schema: given };
  }

  #clearings({ hasParts }: Step, command: AnyDerivedCommand, { done, fields = {} }: Options): Clearing[] {
    const reads = fieldsOf(command);
    const assigned = this.messages.incoming(command.replies.done, done as object | undefined, hasParts);
    return Object.entries(assigned).flatMap(([target, value]) => {
      const name = (value as { nullable?: string } | null)?.nullable?.match(/^reply\.([^.[]+)$/)?.[1];
      return name ? [{ name, target, isRead: reads.has(target) && !(target in fields) }] : [];
    });
  }

  /** Unlike a command's, even an optional field needs a source: it would never have a value. */
  #checkReads(command: MessageType, { fields = {} }: Options): void {
    for (const name of fieldsOf(command).keys()) {
      if (this.messages.stateFields.has(name) || name in fields) continue;
      throw new UsageError(`${command.type} reads "${name}"; add it to the state, or to "fields"`);
    }
  }

  #checkChange({ hasParts }: Step, type: string, name: string, { done }: Options): void {
    const { state, stateFields } = this.messages;
    if (name === state.keyField) {
      throw new UsageError(`${type} cannot change the business key; remove "${name}" from "changes"`);
    }
    const paths = [...stringify(done).matchAll(/:"reply(?:\.([^".[?]+)|\??")/g)];
    if ((!hasParts && stateFields.has(name)) || paths.some(([, field = name]) => field === name)) return;
    const fix = hasParts ? 'with "each",' : "add it to the state, or";
    throw new UsageError(`${type} changes "${name}"; ${fix} assign it in "done"`);
  }
}
