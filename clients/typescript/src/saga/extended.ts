// Payloads that carry the library's own fields beside those of the state.

import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { JsonSchema, MessageType } from "../message.js";
import type { Trusted } from "../relaxed-zod.js";
import { invalid, objectSchema, type Validate } from "../schemas.js";
import { trustedAmong, validate } from "../validated.js";
import { type Extended, rootOf, type Schema } from "./fields.js";
import type { AnyData } from "./options.js";

export interface Input {
  schema: StandardSchemaV1;
  jsonSchema?: JsonSchema;
}

export interface Extra {
  validate: Validate;
  json: Schema;
  /** The definitions to which `json` may refer. */
  $defs?: Schema["$defs"];
}

/** A copy would lose the class of a state that a transform has built. */
const states = new WeakMap<object, unknown>();

/** Returns a decoded payload without the extra fields. */
export const stateIn = (data: unknown): unknown => states.get(data as object);

/** Adds required fields that the type's own schema never sees, so it may be strict. */
export function extended(type: MessageType, extras: Record<string, Extra>, isRelaxed = false): Input {
  const { schema } = type;
  const each = <Value>(pick: (extra: Extra) => Value) =>
    Object.fromEntries(Object.entries(extras).map(([name, extra]) => [name, pick(extra)]));
  const root = rootOf(type);
  const $defs = Object.assign({}, ...Object.values(extras).map((extra) => extra.$defs), root.$defs) as object;
  const json = {
    ...root,
    ...(Object.keys($defs).length > 0 && { $defs }),
    properties: { ...root.properties, ...each((extra) => extra.json) },
    required: [...(root.required ?? []), ...Object.keys(extras)],
  };
  const validators = each((extra) => extra.validate);
  const own = objectSchema<AnyData>(validators, json)["~standard"];

  async function validateBoth(payload: unknown, options?: StandardSchemaV1.Options) {
    if (typeof payload !== "object" || !payload) return invalid("expected an object");
    const rest = Object.fromEntries(Object.entries(payload).filter(([name]) => !Object.hasOwn(extras, name)));
    const trusted = isRelaxed ? "all" : ((options?.libraryOptions?.trusted ?? []) as Trusted);
    const state = await validate(schema, rest, trustedAmong(rest, trusted));
    const added = await own.validate(payload, options);
    if (state.issues || added.issues) return { issues: [...(state.issues ?? []), ...(added.issues ?? [])] };
    const value = { ...(state.value as object), ...added.value };
    states.set(value, state.value);
    return { value };
  }
  const both: Extended = { "~standard": { ...own, validate: validateBoth }, base: schema };
  return { schema: both, jsonSchema: json };
}
