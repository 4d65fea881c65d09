// Values that the application has validated before. A rule that reads the clock must not reject them later.

import { isDeepStrictEqual } from "node:util";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { parse, stringify } from "./json.js";
import type { MessageType } from "./message.js";
import { relaxedZod, type Trusted } from "./relaxed-zod.js";

type Result = StandardSchemaV1.Result<unknown>;
type Fields = Record<string, unknown>;

const fieldOf = ({ path: [first] = [] }: StandardSchemaV1.Issue) =>
  String(typeof first === "object" ? first.key : first);

/** Validates strictly, and after a failure without the rules of what is `trusted`. */
export async function validate(schema: StandardSchemaV1, value: unknown, trusted: Trusted): Promise<Result> {
  const standard = schema["~standard"];
  if (standard.vendor === "malote") return standard.validate(value, { libraryOptions: { trusted } });
  const strict = await standard.validate(value);
  if (!strict.issues || trusted.length === 0) return strict;
  if (standard.vendor === "zod") return relaxedZod(schema, trusted)["~standard"].validate(value);
  // Valibot returns the converted value if only rules have failed.
  const { typed, value: output } = strict as { typed?: boolean; value?: unknown };
  const isTrusted = trusted === "all" || strict.issues.every((issue) => trusted.includes(fieldOf(issue)));
  return typed && isTrusted ? { value: output } : strict;
}

function withValidator<Type extends MessageType>(type: Type, own: (value: unknown) => Promise<Result>): Type {
  const schema = { "~standard": { ...type.schema["~standard"], validate: own } };
  return Object.assign((data: never) => type(data), type, { schema });
}

/** The type, for a payload of which `trusted` was valid before. */
export function trusting<Type extends MessageType>(type: Type, trusted: Trusted): Type {
  return trusted.length === 0 ? type : withValidator(type, (value) => validate(type.schema, value, trusted));
}

/** Reads the attribute `malotevalidated` of a function's command. */
export function trustedIn(payload: unknown, attribute: string | undefined): Trusted {
  return trustedAmong(payload, JSON.parse(attribute ?? "[]") as string[]);
}

/** A payload is trusted as a whole if each of its fields is. */
export function trustedAmong(payload: unknown, names: Trusted): Trusted {
  if (names === "all" || names.length === 0) return names;
  return Object.keys(Object(payload) as Fields).every((name) => names.includes(name)) ? "all" : names;
}

/** The type of a function's result, which may pass on trusted values. `data` is the decoded `payload`. */
export function passingOn(
  done: MessageType,
  command: MessageType,
  { payload, data, trusted }: { payload: unknown; data: unknown; trusted: Trusted },
): MessageType {
  if (trusted.length === 0) return done;
  const names = trusted === "all" ? Object.keys(Object(payload) as Fields) : trusted;
  // Copies, since the function may change its input in place.
  const before = new Map(names.map((name) => [name, [payload, data].map((one) => jsonOf(Object(one)[name]))]));
  return withValidator(done, async (value) => {
    const isUnchanged = (name: string) =>
      before.get(name)?.some((old) => isDeepStrictEqual(old, jsonOf(Object(value)[name])));
    const fields = Object.keys(Object(value) as Fields);
    const changed = fields.filter((name) => !isUnchanged(name));
    const kept = fields.filter(isUnchanged);
    const result = await validate(done.schema, value, kept.length > 0 && changed.length === 0 ? "all" : kept);
    if (!result.issues || trusted !== "all" || done.schema !== command.schema) return result;
    // A rule on the whole state that the input broke already says nothing about the changes.
    const { issues: known = [] } = await validate(command.schema, payload, []);
    const isNew = result.issues.some(
      (issue, _, all) => changed.includes(fieldOf(issue)) || countOf(issue, all) > countOf(issue, known),
    );
    return isNew ? result : validate(done.schema, value, "all");
  });
}

function countOf(issue: StandardSchemaV1.Issue, issues: readonly StandardSchemaV1.Issue[]): number {
  return issues.filter((other) => other.message === issue.message && fieldOf(other) === fieldOf(issue)).length;
}

function jsonOf(value: unknown): unknown {
  try {
    return parse(stringify(value));
  } catch {
    // A transform's output, such as a Set, need not be JSON.
    return value;
  }
}
