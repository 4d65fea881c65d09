import { isDeepStrictEqual } from "node:util";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { UsageError } from "../errors.js";
import { type MessageType, requireJson, toJsonSchema } from "../message.js";

export interface Field {
  kind: string;
  isRequired: boolean;
  /** It may be absent or null. */
  mayBeUnset: boolean;
  isNullable: boolean;
  /** It accepts null, and an absent value is invalid or selects a default. */
  needsNull: boolean;
  /** It accepts null, or may be absent and has no default. */
  isClearable: boolean;
  /** A constant other than null. */
  default: unknown;
  /** The default is a function whose result varies. */
  isComputed: boolean;
  /** The default changes slowly, as today's date does. It is no constant, but otherwise treated like one. */
  followsClock: boolean;
  /** The values of an enum. */
  choices: unknown[] | undefined;
  time: "date" | "timestamp" | undefined;
}

export interface Schema {
  type?: string | string[];
  format?: string;
  default?: unknown;
  enum?: unknown[];
  allOf?: Schema[];
  properties?: Record<string, Schema>;
  items?: Schema;
  required?: string[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  $ref?: string;
  $defs?: Record<string, Schema>;
}

export const resolveIn = (root: Schema, { $ref, ...own }: Schema): Schema => ({
  ...($ref === "#" ? root : root.$defs?.[$ref?.replace("#/$defs/", "") ?? ""]),
  ...own,
});

/** A schema that adds fields to `base`, which knows more about the defaults than its JSON Schema shows. */
export interface Extended extends StandardSchemaV1 {
  base?: StandardSchemaV1;
}

const baseOf = ({ schema }: MessageType) =>
  (schema["~standard"].vendor === "malote" && (schema as Extended).base) || schema;

export function rootOf(message: MessageType): Schema {
  requireJson(message);
  const { type, jsonSchema = {} } = message;
  const root = resolveIn(jsonSchema, jsonSchema);
  if (!root.properties)
    throw new UsageError(`a saga needs the fields of ${type}; use an object schema, or "jsonSchema"`);
  return root;
}

/** Reads a type's fields from its JSON Schema. */
export function fieldsOf(type: MessageType): Map<string, Field> {
  const root: Schema = type.jsonSchema ?? {};
  const resolve = (schema: Schema) => resolveIn(root, schema);
  const kindsOf = (schema: Schema): string[] => {
    const { anyOf, oneOf, allOf, type: kind, enum: values = [null] } = resolve(schema);
    const untyped = !allOf && values.includes(null) ? ["any", "null"] : "any";
    return (anyOf ?? oneOf)?.flatMap(kindsOf) ?? [kind ?? untyped].flat();
  };
  const withoutNull = (schema: Schema): Schema => {
    const [only, other] = resolve(schema).anyOf?.filter((choice) => choice.type !== "null") ?? [];
    return only && !other ? withoutNull(only) : resolve(schema);
  };
  const { properties = {}, required = [] } = rootOf(type);
  // Zod omits some defaults, such as a bigint, but its output requires their fields.
  const filled = zodSchema(type, "output").required ?? [];
  const computed = computedDefaults(type);
  const fields = new Map<string, Field>();
  for (const [name, schema] of Object.entries(properties)) {
    const [kinds, isRequired] = [new Set(kindsOf(schema)), required.includes(name)];
    const [isNullable, isComputed, given] = [kinds.delete("null"), computed.includes(name), resolve(schema).default];
    const hasDefault = given === undefined ? filled.includes(name) : given !== null;
    const followsClock = !isComputed && given !== undefined && defaultFollowsClock(type, name);
    if (kinds.has("number")) kinds.delete("integer");
    const kind = kinds.size === 1 ? [...kinds].join() : "any";
    const { enum: choices, format } = withoutNull(schema);
    fields.set(name, {
      kind,
      isRequired,
      mayBeUnset: isNullable || !isRequired,
      isNullable,
      needsNull: isNullable && (isRequired || hasDefault),
      isClearable: isNullable || !(isRequired || hasDefault),
      default: isComputed || followsClock ? undefined : (given ?? undefined),
      isComputed,
      followsClock,
      choices,
      time: format === "date" ? "date" : format === "date-time" ? "timestamp" : undefined,
    });
  }
  return fields;
}

export const mayStartUnset = (field: Field): boolean =>
  field.isNullable || (!field.isRequired && !field.isComputed && !field.followsClock && field.default === undefined);

/** False if no value of the source fits the target. */
export function mayFit(source: Field, target: Field): boolean {
  if (source.time && target.time) return source.time === target.time;
  const [from, to] = [source, target].map(({ kind }) => (kind === "integer" ? "number" : kind));
  return from === to || from === "any" || to === "any";
}

function zodSchema(type: MessageType, side: "input" | "output"): Schema {
  const schema = baseOf(type);
  const root: Schema = (schema["~standard"].vendor === "zod" && toJsonSchema(schema, side)) || {};
  return root.$defs?.[root.$ref?.replace("#/$defs/", "") ?? ""] ?? root;
}

/** Zod does not reveal whether a default is a function, so this compares three results: a second may end between two. */
function computedDefaults(type: MessageType): string[] {
  let earlier = zodSchema(type, "input").properties ?? {};
  let names = Object.keys(earlier).filter((name) => earlier[name]?.default !== undefined);
  for (let round = 0; round < 2 && names.length > 0; round++) {
    // Lets the clock advance, for defaults such as Date.now.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    const later = zodSchema(type, "input").properties ?? {};
    names = names.filter((name) => !isDeepStrictEqual(earlier[name]?.default, later[name]?.default));
    earlier = later;
  }
  return names;
}

/** Changes the year, the month, the day, the weekday and each part of the time. */
const LONG_AGO = ((403 * 24 + 1) * 3600 + 61) * 1000;

/** Evaluates only this field with the clock set back, since a generator of IDs may not tolerate that. */
function defaultFollowsClock(type: MessageType, name: string): boolean {
  type Fields = { shape?: Record<string, StandardSchemaV1>; in?: Fields };
  const { shape, in: beforeTransform } = baseOf(type) as Fields;
  const field = (shape ?? beforeTransform?.shape)?.[name];
  if (field?.["~standard"].vendor !== "zod") return false;
  return varies(() => toJsonSchema(field)?.default);
}

/** Whether a second result, with the clock set back, differs from the first. */
export function varies(evaluate: () => unknown): boolean {
  const [today, RealDate] = [evaluate(), Date];
  const now = () => RealDate.now() - LONG_AGO;
  const earlier = new Proxy(RealDate, {
    construct: (target, given, subclass) => Reflect.construct(target, given.length > 0 ? given : [now()], subclass),
    get: (target, member) => (member === "now" ? now : Reflect.get(target, member)),
  });
  Reflect.set(globalThis, "Date", earlier);
  try {
    return !isDeepStrictEqual(evaluate(), today);
  } finally {
    Reflect.set(globalThis, "Date", RealDate);
  }
}
