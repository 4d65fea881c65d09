// Values and schemas that do not survive JSON.

import type { StandardSchemaV1 } from "@standard-schema/spec";

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;

/**
 * Returns the path of a value in `input` that would be lost or changed. `json` is what was written.
 * Only the fields of `output`, the schema's result, count: an input may have others.
 */
export function lostPath(input: unknown, json: unknown, output: unknown): string[] | undefined {
  if (input instanceof Date) return json === null || json === undefined ? [] : undefined;
  if (json === undefined) return input === undefined ? undefined : [];
  if (isObject(input) && typeof input.toJSON === "function") return undefined;
  if (json === null) return input !== null || (output instanceof Date && output.getTime() === 0) ? [] : undefined;
  if (typeof json === "bigint") return output === Number(json) && !isExact(json) ? [] : undefined;
  if (!isObject(input) || !isObject(json) || !isObject(output)) return undefined;
  if (output === input && isOpaque(input)) return [];
  for (const name of Array.isArray(output) ? Object.keys(json) : Object.keys(output)) {
    const path = lostPath(input[name], json[name], output[name]);
    if (path) return [name, ...path];
  }
  return undefined;
}

const isExact = (integer: bigint) => Number.isFinite(Number(integer)) && BigInt(Number(integer)) === integer;

/** A RegExp, an Error or a Blob keeps its content outside its properties. */
const isOpaque = (value: object) => !/ (Object|Array)]$/.test(Object.prototype.toString.call(value));

const INSTEAD: Record<string, string> = {
  date: "z.iso.datetime({ offset: true })",
  bigint: "z.coerce.bigint()",
  map: "z.record()",
  set: "z.array()",
  file: "z.base64()",
  nan: "z.null()",
  symbol: "z.string()",
};
const CHILDREN = ["innerType", "element", "valueType", "items", "rest", "options", "left", "right", "in", "catchall"];

interface ZodNode {
  _zod?: { def: { type: string; coerce?: boolean; shape?: object } & Record<string, unknown> };
}

/** Warns of Zod types that JSON cannot satisfy. Other libraries refuse them when they write the JSON Schema. */
export function warnOfUnreadable(type: string, schema: StandardSchemaV1): void {
  const seen = new Set<unknown>();
  const visit = (node: unknown, path: string[], hasAlternative = false): void => {
    const def = (node as ZodNode | undefined)?._zod?.def;
    if (!def || seen.has(node)) return;
    seen.add(node);
    if (INSTEAD[def.type] && !def.coerce && !hasAlternative) {
      const problem = `${path.join(".") || "the payload"} of ${type} is a ${def.type}, which does not read back from JSON`;
      process.emitWarning(`${problem}; use ${INSTEAD[def.type]}`, "MaloteWarning");
    }
    for (const [name, field] of Object.entries(def.shape ?? {})) visit(field, [...path, name]);
    for (const child of CHILDREN.flatMap((name) => def[name])) visit(child, path, def.type === "union");
  };
  visit(schema, []);
}
