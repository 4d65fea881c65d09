// Describes a state's type, in which the sidecar compares the nested fields of a saga's versions.

import { isDeepStrictEqual } from "node:util";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { parse, stringify } from "../json.js";
import { type JsonSchema, type MessageType, toJsonSchema } from "../message.js";
import { fieldsOf, resolveIn, type Schema, varies } from "./fields.js";

const SUBSCHEMAS = ["items", "prefixItems", "additionalProperties", "anyOf", "oneOf", "allOf"];
const BY_NAME = ["properties", "patternProperties"];
const DEFINITIONS = ["$defs", "definitions"];
/** Replaces "#", which the protocol does not allow as a reference. */
const ROOT = "malote.state";

const isObject = (value: unknown): value is JsonSchema => typeof value === "object" && value !== null;

/** Stands for a state without a schema that is the same in every process, so that the check warns of its nested fields. */
const OPAQUE: JsonSchema = { type: "object" };

/** Undefined if the state is flat. */
export function nestedSchema(state: MessageType, given: JsonSchema | undefined): JsonSchema | undefined {
  try {
    // A given schema may contain what such a default has returned in this process.
    if (given && hasGeneratedDefault(state.schema, new Set())) return OPAQUE;
    const isZod = state.schema["~standard"].vendor === "zod";
    const root = structureOf(given ?? toJsonSchema(state.schema, "input", requireGenerated)!);
    // Another library does not show which of its defaults are generated.
    if (!isZod && !isDeepStrictEqual(root, structureOf(state.jsonSchema!))) return OPAQUE;
    const own = target(root, root);
    const fields = Object.values(own.properties ?? {}).filter(isObject);
    const isNested = subschemas(own).some((field) => hasProperties(field, root, [])) || fields.some(hasUnknownValue);
    return isNested ? (parse(stringify(root)) as JsonSchema) : undefined;
  } catch {
    return OPAQUE;
  }
}

/** Requires the fields of a Zod object that a read fills with anything but a known constant. */
function requireGenerated(schema: StandardSchemaV1, json: Schema): void {
  const fields = fieldsOf({ schema, jsonSchema: toJsonSchema(schema) } as MessageType);
  const { shape } = schema as StandardSchemaV1 & { shape: Record<string, StandardSchemaV1> };
  const required = [...fields].filter(
    ([name, field]) =>
      field.isComputed ||
      field.followsClock ||
      field.isRequired ||
      (field.default === undefined ? field.needsNull || !field.isClearable : varies(() => defaultOf(shape[name]!))),
  );
  if (required.length > 0) json.required = required.map(([name]) => name);
}

/** Unlike `fieldsOf`, this also evaluates the default of a schema that has an ID. */
function defaultOf(field: StandardSchemaV1): unknown {
  const root = toJsonSchema(field) ?? {};
  return resolveIn(root, root).default;
}

/** Searches a schema of Zod 3 or 4, or a part of its definition. */
function hasGeneratedDefault(node: unknown, seen: Set<unknown>): boolean {
  // A lazy schema may build a new one at each level.
  if (!isObject(node) || seen.has(node) || seen.has(node.getter ?? node)) return false;
  seen.add(node).add(node.getter ?? node);
  const definition = (node._zod as JsonSchema | undefined)?.def ?? node._def;
  if (definition) return hasGeneratedDefault(definition, seen);
  const read = (name: string): unknown => (typeof node[name] === "function" ? node[name]() : node[name]);
  if ("defaultValue" in node && varies(() => read("defaultValue"))) return true;
  return [read("shape"), read("getter"), ...Object.values(node)].some((part) => hasGeneratedDefault(part, seen));
}

/** Drops examples, limits and the like, which may differ between processes, and the defaults of required fields. */
function structureOf(root: JsonSchema): JsonSchema {
  let refersToRoot = false;
  function copy(schema: unknown): unknown {
    if (Array.isArray(schema)) return schema.map(copy);
    if (!isObject(schema)) return schema;
    const { type, $ref, required, properties = {} } = schema as Schema;
    refersToRoot ||= $ref === "#";
    if ($ref && $ref !== "#" && !(/^#\/(\$defs|definitions|properties)\//.test($ref) && target(schema, root))) {
      throw new TypeError("the schema is not self-contained");
    }
    const kept: JsonSchema = { type, $ref: $ref === "#" ? `#/$defs/${ROOT}` : $ref, required };
    for (const word of SUBSCHEMAS) kept[word] = copy(schema[word]);
    for (const word of [...BY_NAME, ...DEFINITIONS]) {
      const named = schema[word];
      if (isObject(named)) kept[word] = Object.fromEntries(Object.entries(named).map(([name, it]) => [name, copy(it)]));
    }
    for (const [name, field] of Object.entries(kept.properties ?? {})) {
      if (isObject(field) && !required?.includes(name)) field.default = resolveIn(root, properties[name]!).default;
    }
    return kept;
  }
  const { $defs, definitions, ...own } = copy(root) as JsonSchema;
  if (!refersToRoot) return { ...own, $defs, definitions };
  return { $ref: `#/$defs/${ROOT}`, $defs: { ...($defs as object), [ROOT]: own }, definitions };
}

function target(schema: JsonSchema, root: JsonSchema): JsonSchema {
  if (typeof schema.$ref !== "string") return schema;
  const path = schema.$ref.split("/").slice(1);
  return path.reduce((parent, name) => parent[name.replaceAll("~1", "/").replaceAll("~0", "~")] as JsonSchema, root);
}

const subschemas = (schema: JsonSchema): JsonSchema[] =>
  [...BY_NAME.map((word) => Object.values(schema[word] ?? {})), ...SUBSCHEMAS.map((word) => schema[word])]
    .flat()
    .filter(isObject);

/** Whether it or one of its elements has no type, as with `z.unknown().pipe(Card)`. */
function hasUnknownValue(schema: JsonSchema): boolean {
  const inner = subschemas(schema);
  return inner.length > 0 ? inner.some(hasUnknownValue) : !schema.type && !schema.$ref;
}

function hasProperties(schema: JsonSchema, root: JsonSchema, outer: JsonSchema[]): boolean {
  if (outer.includes(schema)) return false;
  if (Object.keys(schema.properties ?? {}).length > 0) return true;
  return [target(schema, root), ...subschemas(schema)].some((inner) => hasProperties(inner, root, [...outer, schema]));
}
