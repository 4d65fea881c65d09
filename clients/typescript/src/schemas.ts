// The library's own schemas. It depends on no schema library.

import type { StandardJSONSchemaV1, StandardSchemaV1 } from "@standard-schema/spec";
import type { JsonSchema } from "./message.js";
import type { Trusted } from "./relaxed-zod.js";

type Result = StandardSchemaV1.Result<unknown>;

/** A trusted value was valid before. */
export type Validate = (value: unknown, isTrusted: boolean) => Result | Promise<Result>;

/** Validates the given fields, and drops all others. */
export function objectSchema<Data>(
  fields: Record<string, Validate>,
  json: JsonSchema,
): StandardSchemaV1<Data> & StandardJSONSchemaV1<Data> {
  async function validate(input: unknown, options?: StandardSchemaV1.Options): Promise<StandardSchemaV1.Result<Data>> {
    const trusted = (options?.libraryOptions?.trusted ?? []) as Trusted;
    if (typeof input !== "object" || !input || Array.isArray(input)) return invalid("expected an object");
    const value: Record<string, unknown> = {};
    const issues: StandardSchemaV1.Issue[] = [];
    for (const [name, validateField] of Object.entries(fields)) {
      const result = await validateField(Reflect.get(input, name), trusted === "all" || trusted.includes(name));
      if (result.issues)
        issues.push(...result.issues.map(({ message, path = [] }) => ({ message, path: [name, ...path] })));
      else if (result.value !== undefined) value[name] = result.value;
    }
    return issues.length > 0 ? { issues } : { value: value as Data };
  }
  const describe = () => ({ type: "object", properties: {}, ...json });
  return { "~standard": { version: 1, vendor: "malote", validate, jsonSchema: { input: describe, output: describe } } };
}

export const invalid = (message: string): StandardSchemaV1.FailureResult => ({ issues: [{ message }] });

export const validateText = (value: unknown): Result =>
  typeof value === "string" ? { value } : invalid("expected a string");

export const NO_FIELDS = objectSchema<unknown>({}, {});

export const REASON = objectSchema<{ reason: string }>(
  { reason: validateText },
  { properties: { reason: { type: "string" } }, required: ["reason"] },
);
