// Turns a function step into a command to the saga's own service, and its handler.

import type { StandardSchemaV1 } from "@standard-schema/spec";
import { type AnyDerivedCommand, withReplies } from "../command.js";
import type { Route } from "../dispatch.js";
import { UsageError } from "../errors.js";
import { stringify } from "../json.js";
import { isKey, message, type MessageType } from "../message.js";
import { objectSchema } from "../schemas.js";
import { type AnyFunction, checked, type Clearing } from "./changes.js";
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
}

interface Step {
  name: string;
  isEffect: boolean;
  isParallel: boolean;
  hasParts: boolean;
}

interface Entry {
  run: unknown;
  command: AnyDerivedCommand;
  route: Route<unknown>;
}

const doNothing = () => {};

const isNames = (selection: Selection): selection is readonly string[] => Array.isArray(selection);
const isFunction = (value: unknown): value is AnyFunction => typeof value === "function" && !("schema" in value);

function withEffectKey(type: string, undo: AnyFunction): AnyFunction {
  return (state, key, command) => {
    const effectKey = command.attributes.maloteeffectkey;
    if (effectKey === undefined && undo.length > 3) {
      throw new UsageError(`${type} takes its effect's key, which this sidecar does not send; upgrade the sidecar`);
    }
    return undo(state, key, command, effectKey);
  };
}

/** The function steps of one version of a saga. */
export class Functions {
  /** By the command's type. */
  readonly entries = new Map<string, Entry>();
  isPastPivot = false;
  readonly #schemas: StateSchemas;

  constructor(
    private readonly saga: string,
    private readonly version: number,
    private readonly messages: Messages,
  ) {
    this.#schemas = new StateSchemas(messages.state, messages.stateFields);
  }

  /** Returns the equivalent command, as `send`, with the options of its step. */
  add(name: string, run: unknown, { undo, ...options }: Options, isEffect: boolean, isParallel: boolean): AnyData {
    if (typeof name !== "string" || !name) throw new UsageError('a function step needs a name: .effect("name", fn)');
    if (name === "replies") throw new UsageError(`${this.#type(name)} is the topic of the replies; rename the step`);
    if ("name" in options) throw new UsageError(`the step "${name}" has a name already; remove the option "name"`);
    const step = { name, isEffect, isParallel, hasParts: Boolean(options.each) };
    const own = { ...this.#define(step, name, run, options), name };
    // An empty compensation keeps a function that is fixed later from running for a cancelled saga.
    if (!isEffect && !this.isPastPivot && !options.pivot && !options.nothingToUndo) {
      undo ??= this.#emptyUndo(own.send, options.fields);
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

  find(step: string | object): AnyDerivedCommand {
    const [found, other] = [...this.entries.values()].filter(({ run, command }) =>
      typeof step === "string" ? command.type === this.#type(step) : run === step,
    );
    if (found && !other) return found.command;
    const names = [...this.entries.keys()].map((type) => type.slice(this.saga.length + 1));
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

  #define(step: Step, name: string, run: unknown, { reads, changes, ...options }: Options): { send: MessageType } {
    const [type, keyField, isEmpty] = [this.#type(name), this.messages.state.keyField!, run === doNothing];
    if (!isFunction(run))
      throw new UsageError(`the step "${name}" needs a function; write a command as .step(Command)`);
    if ("key" in options) throw new UsageError(`${type} has the saga's key; remove "key"`);
    if (this.entries.has(type)) throw new UsageError(`two functions have the type ${type}; rename a step`);
    if (step.hasParts && !(reads && options.fields)) {
      throw new UsageError(`with "each", ${type} needs a schema as "reads", and "fields" that take values of the part`);
    }
    const { schema, ...json } = this.#schema(reads ?? this.messages.state.schema, "reads");
    // Only `deliver` asks for this key; the coordinator uses the business key.
    const key = (data: unknown) => [(data as AnyData)[keyField]].find(isKey) ?? type;
    const command = withReplies(
      message(type, schema, { ...json, key, topic: this.#type(step.name) }),
      (word) => `${type}.${word}`,
      this.#type("replies"),
      changes && { ...this.#schema(changes, "changes"), derived: "changes" },
    );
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
    const isUndo = name !== step.name;
    const own = isUndo && step.isEffect ? withEffectKey(type, run) : run;
    const clearings = changes ? this.#clearings(step, command, options) : [];
    const call = checked(type, own, stateFields, clearings, changed, isWhole ? this.messages.state : undefined);
    const route = {
      type: command,
      replies: command.replies,
      stateFields,
      step: { saga: this.saga, version: this.version, isTransactional: !step.isEffect, isEmpty, isUndo },
      ...(step.isEffect ? { call, handle: (result: unknown) => result } : { handle: call }),
    };
    this.entries.set(type, { run, command, route });
    return { ...options, send: command };
  }

  #schema(given: Selection, option: "reads" | "changes"): { schema: StandardSchemaV1 } {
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
