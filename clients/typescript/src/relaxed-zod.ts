// Copies a Zod schema without the rules that may depend on the time. Types, formats and conversions stay.

import type { StandardSchemaV1 } from "@standard-schema/spec";

/** Some top-level fields, or a value as a whole. */
export type Trusted = readonly string[] | "all";

interface Rule {
  check?: string;
  kind?: string;
  value?: unknown;
}

interface Definition extends Record<string, unknown> {
  checks?: (Rule & { _zod?: { def: Rule } })[];
  effect?: { type: string };
}

/** `_zod` is of Zod 4, and `_def` of Zod 3. */
interface Node {
  _zod?: { def: Definition; constr: new (definition: object) => Node };
  _def?: Definition;
}

type Shape = Record<string, unknown>;

const copies = new WeakMap<Node, Node>();
const isNode = (value: unknown): value is Node => "~standard" in Object(value);

/** A refinement, or a lower bound such as `.min(new Date())`, which may also be a year or a Unix time. */
function mayExpire({ check, kind, value }: Rule): boolean {
  if (check === "custom") return true;
  return (check === "greater_than" || kind === "min") && (value instanceof Date || Number(value) >= 2000);
}

export function relaxedZod(schema: StandardSchemaV1, trusted: Trusted): StandardSchemaV1 {
  return relaxed(schema, trusted) as StandardSchemaV1;
}

function relaxed(value: unknown, trusted: Trusted): unknown {
  if (Array.isArray(value)) return value.map((item) => relaxed(item, trusted));
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [key, relaxed(item, trusted)]));
  if (!isNode(value)) return value;
  if (trusted !== "all") return copy(value, trusted);
  if (!copies.has(value)) copies.set(value, copy(value, trusted));
  return copies.get(value);
}

function copy(node: Node, trusted: Trusted): Node {
  const given = node._zod?.def ?? node._def;
  // Under catch(), a rule selects the value, and never fails.
  if (!given || "catchValue" in given) return node;
  if (trusted === "all" && given.effect?.type === "refinement") return relaxed(given.schema, trusted) as Node;
  // A default may be a getter, which must run for each value.
  const members = Object.getOwnPropertyDescriptors(given);
  const set = (name: string, value: unknown) =>
    (members[name] = { value, enumerable: true, configurable: true, writable: true });
  for (const [name, { value }] of Object.entries(members)) {
    // Zod keeps its caches under such names.
    if (name.startsWith("_")) Reflect.deleteProperty(members, name);
    else if (value && name !== "checks") set(name, relaxed(value, trusted));
  }
  const { checks, getter, shape, options } = given;
  if (checks && trusted === "all") {
    const lasting = checks.filter((rule) => !mayExpire(rule._zod?.def ?? rule));
    set("checks", lasting);
  }
  if (typeof getter === "function") set("getter", () => relaxed(getter(), trusted));
  if (typeof shape === "function") set("shape", () => relaxedShape(shape() as Shape, trusted));
  else if (shape) set("shape", relaxedShape(shape as Shape, trusted));
  // Rules may choose among the options of a plain union, so the strict ones come first.
  if (Array.isArray(options) && !given.discriminator && given.inclusive !== false) {
    set("options", [options, relaxed(options, trusted)].flat());
  }
  const Schema = node._zod?.constr ?? (node.constructor as new (definition: object) => Node);
  return new Schema(Object.defineProperties({}, members));
}

/** Its fields are getters, since one may refer to the schema itself. */
function relaxedShape(shape: Shape, trusted: Trusted): Shape {
  const fieldOf = (name: string) =>
    trusted === "all" || trusted.includes(name) ? relaxed(shape[name], "all") : shape[name];
  const fields = Object.keys(shape).map((name) => [name, { enumerable: true, get: () => fieldOf(name) }] as const);
  return Object.defineProperties({}, Object.fromEntries(fields));
}
