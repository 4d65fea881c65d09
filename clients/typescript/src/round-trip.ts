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

const INSTEAD_IN_ZOD_3: Record<string, string> = { ...INSTEAD, date: "z.string().datetime({ offset: true })" };

type Definition = { type: string; coerce?: boolean; shape?: object } & Record<string, unknown>;

interface ZodNode {
  _zod?: { def: Definition };
  _def?: { typeName?: string; type?: unknown; schema?: unknown; effect?: { type: string }; shape?: () => object };
}

export const isZod3 = (schema: object): boolean => (schema as ZodNode)._def?.typeName !== undefined;

/** In the form of Zod 4. */
function definitionOf({ _zod, _def }: ZodNode): Definition | undefined {
  if (!_def?.typeName) return _zod?.def;
  const element = _def.effect?.type === "preprocess" ? undefined : (_def.type ?? _def.schema);
  try {
    return { ..._def, type: _def.typeName.slice("Zod".length).toLowerCase(), element, shape: { ..._def.shape?.() } };
  } catch {
    // A lazy shape may refer to a schema that is not defined yet.
    return undefined;
  }
}

/** Describes the Zod types that JSON cannot satisfy. Other libraries refuse them when they write the JSON Schema. */
export function unreadableFields(type: string, schema: StandardSchemaV1): string[] {
  const [seen, problems] = [new Set<unknown>(), [] as string[]];
  const instead = isZod3(schema) ? INSTEAD_IN_ZOD_3 : INSTEAD;
  const visit = (node: unknown, path: string[], hasAlternative = false): void => {
    const def = definitionOf(node ?? {});
    if (!def || seen.has(node)) return;
    seen.add(node);
    if (instead[def.type] && !def.coerce && !hasAlternative) {
      const problem = `${path.join(".") || "the payload"} of ${type} is a ${def.type}, which does not read back from JSON`;
      problems.push(`${problem}; use ${instead[def.type]}`);
    }
    for (const [name, field] of Object.entries(def.shape ?? {})) visit(field, [...path, name]);
    for (const child of CHILDREN.flatMap((name) => def[name])) visit(child, path, def.type === "union");
  };
  visit(schema, []);
  return problems;
}
