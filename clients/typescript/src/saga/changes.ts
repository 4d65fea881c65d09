// Fails a function step's attempt if a change would not reach the state.

import { inspect } from "node:util";
import type { Delivery } from "../dispatch.js";
import { Refuse, UsageError } from "../errors.js";
import { throwErrorIn } from "../failed-results.js";
import { stringify } from "../json.js";
import type { Key, MessageType } from "../message.js";
import { Pending } from "../replies.js";
import { validate } from "../validated.js";
import { ELEMENT } from "./element.js";
import type { AnyData } from "./options.js";

export type AnyFunction = (state: unknown, txOrKey: unknown, command: Delivery) => unknown;

/** A field of the result whose null clears the state's `target`. */
export interface Clearing {
  name: string;
  target: string;
  /** The function receives the target. */
  isRead: boolean;
}

/** `whole` is set if the function returns the whole state. Without `changes`, `dispatch` checks the result. */
export function checked(
  type: string,
  run: AnyFunction,
  stateFields: string[],
  clearings: Clearing[],
  changes?: string[],
  whole?: MessageType,
): AnyFunction {
  const keyField = whole?.keyField;
  const warned = new Set<string>();
  return async (state, txOrKey, command) => {
    const before = snapshot(state);
    const wasSet = stateFields.filter((name) => ((state as AnyData)[name] ?? null) !== null);
    const key = keyField && ((state as Record<string, Key>)[keyField] ?? command.key);
    const element = (command.data as AnyData | undefined)?.[ELEMENT];
    const elementBefore = textOf(element);
    const result = await run(state, txOrKey, command);
    throwErrorIn(result, changes);
    const hasChanges = changes && !(result instanceof Pending);
    const returned = (hasChanges ? (result ?? {}) : {}) as AnyData;
    // The defaults of a missing result would overwrite the state.
    const isMissing = hasChanges && changes.length > 0 && !result;
    if (isMissing || typeof returned !== "object" || Array.isArray(returned)) {
      throw new UsageError(`${type} must return its changes as an object: { ${changes?.join(", ")} }`);
    }
    // no failure, because the function may have needed the change only for itself
    if (textOf(element) !== elementBefore && !warned.has(ELEMENT)) {
      warned.add(ELEMENT);
      const problem =
        `${type} changed its element, which is only a copy, so the state's list stays as it was; ` +
        'change a copy, and store a result with "done"';
      process.emitWarning(problem, "MaloteWarning");
    }
    const after = snapshot(state);
    for (const name of new Set([...before.keys(), ...after.keys()])) {
      if (before.get(name) === after.get(name) || returned[name] !== undefined) continue;
      throw new UsageError(`${type} changed "${name}" in place; return the new value, and list it in "changes"`);
    }
    for (const [name, value] of Object.entries(returned)) {
      if (value === undefined || changes?.includes(name)) continue;
      // Any other name may be data.
      const field = stateFields.includes(name) ? `"${name}"` : "an unknown field";
      throw new UsageError(`${type} returned ${field}; list it in "changes", or do not return it`);
    }
    if (hasChanges && keyField && String(returned[keyField]) !== String(key)) {
      throw new UsageError(`${type} cannot change the business key; return "${keyField}" as it was`);
    }
    const omitted = hasChanges && keyField && wasSet.find((name) => returned[name] === undefined);
    if (omitted) {
      throw new UsageError(`${type} omitted "${omitted}" from the state; return it, or null to clear a nullable field`);
    }
    for (const { name, target, isRead } of clearings) {
      // In a spread, undefined replaces a value. JSON drops it.
      if (!Object.hasOwn(returned, name) || returned[name] !== undefined) continue;
      // no failure, because it is also a way to leave a field as it is
      if ((isRead && !wasSet.includes(target)) || warned.has(name)) continue;
      warned.add(name);
      const problem =
        `${type} returned undefined for "${name}", which does not clear it; ` +
        'return null and make it nullable in "changes", or omit the key to keep the value';
      process.emitWarning(problem, "MaloteWarning");
    }
    if (hasChanges && whole) await refuseSecondTransform(type, whole, before, returned);
    return result;
  };
}

/** For a function whose refusal would have no meaning. */
export async function withoutRefusal(problem: string, run: () => unknown): Promise<unknown> {
  try {
    const result = await run();
    if (result instanceof Refuse) throw result;
    return result;
  } catch (error) {
    throw error instanceof Refuse ? new UsageError(problem) : error;
  }
}

/** The function returns the state's output, which the next step reads as its input. */
async function refuseSecondTransform(type: string, state: MessageType, before: Map<string, string>, result: AnyData) {
  const again = await validate(state.schema, result, "all");
  if (again.issues) return;
  for (const [name, text] of snapshot(again.value)) {
    const old = before.get(name);
    if (old !== textOf(result[name]) || old === text) continue;
    throw new UsageError(`${type} returned "${name}", which the state would transform again; return only its changes`);
  }
}

function snapshot(state: unknown): Map<string, string> {
  return new Map(Object.entries(state as AnyData).map(([name, value]) => [name, textOf(value)]));
}

function textOf(value: unknown): string {
  try {
    return stringify(value);
  } catch {
    // A transform's output, such as a Set, need not be JSON.
    return inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null });
  }
}
