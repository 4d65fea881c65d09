// The schemas of what a function step reads and changes, taken from the state's.

import { isDeepStrictEqual } from "node:util";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { UsageError } from "../errors.js";
import { parse, stringify } from "../json.js";
import type { JsonSchema, MessageType } from "../message.js";
import { invalid, objectSchema, type Validate } from "../schemas.js";
import { validate } from "../validated.js";
import { type Field, resolveIn, type Schema } from "./fields.js";

const byName = <Value>(names: readonly string[], valueOf: (name: string) => Value) =>
  Object.fromEntries(names.map((name) => [name, valueOf(name)]));

export class StateSchemas {
  readonly #root: Schema;

  constructor(
    private readonly state: MessageType,
    private readonly fields: Map<string, Field>,
  ) {
    this.#root = resolveIn(state.jsonSchema ?? {}, state.jsonSchema ?? {});
  }

  whole(): { schema: StandardSchemaV1; jsonSchema: JsonSchema } {
    const properties = byName([...this.fields.keys()], (name) => this.#property(name));
    return { schema: this.state.schema, jsonSchema: { ...this.#root, properties } };
  }

  reads(names: readonly string[]): StandardSchemaV1 {
    const validators = byName(names, (name) => this.#validator(name, "reads"));
    // A null must be sent, or a default that the schema does not show would replace it.
    const isRequired = (field: Field) => field.isRequired || (field.needsNull && field.default === undefined);
    return objectSchema(validators, {
      $defs: this.#root.$defs,
      properties: byName(names, (name) => this.#property(name)),
      required: names.filter((name) => isRequired(this.fields.get(name)!)),
    });
  }

  /** Each field is required and not null. */
  changes(names: readonly string[]): StandardSchemaV1 {
    const validators = byName(names, (name) => asChange(name, this.#validator(name, "changes")));
    return objectSchema(validators, {
      $defs: this.#root.$defs,
      properties: byName(names, (name) => this.#withoutNull(this.#property(name))),
      required: names,
    });
  }

  /** A default that varies would change the declaration at each start. */
  #property(name: string): Schema {
    const [schema = {}, field] = [this.#root.properties?.[name], this.fields.get(name)];
    return field?.isComputed || field?.followsClock ? { ...schema, default: undefined } : schema;
  }

  #withoutNull(given: Schema): Schema {
    const { default: _, anyOf, ...schema } = resolveIn(this.#root, given);
    if (Array.isArray(schema.type)) schema.type = schema.type.filter((kind) => kind !== "null");
    if (schema.enum) schema.enum = schema.enum.filter((value) => value !== null);
    if (!anyOf) return schema;
    const choices = anyOf.filter(({ type }) => type !== "null").map((choice) => this.#withoutNull(choice));
    return { ...schema, ...(choices.length === 1 ? choices[0] : { anyOf: choices }) };
  }

  /** Standard Schema gives no access to a single field, but Zod does. */
  #validator(name: string, option: string): Validate {
    const { type, schema } = this.state;
    if (!this.fields.has(name)) throw new UsageError(`${type} has no field "${name}"; add it, or correct "${option}"`);
    const field = (schema as { shape?: Record<string, StandardSchemaV1> }).shape?.[name];
    if (!field) throw new UsageError(`${type} is not a z.object(), so pass a schema as "${option}" instead of names`);
    return (value, isTrusted) => validate(field, value, isTrusted ? "all" : []);
  }
}

function asChange(name: string, validateField: Validate): Validate {
  return async (value, isTrusted) => {
    if (value === undefined || value === null) return invalid("expected a value");
    const result = await validateField(value, isTrusted);
    if (result.issues) return result;
    // The function returns the field's output, which the next step reads as its input.
    const again = await validateField(parse(stringify(result.value)), isTrusted);
    if (!again.issues && isDeepStrictEqual(again.value, result.value)) return result;
    throw new UsageError(`the state transforms "${name}", so pass the schema of its stored form as "changes"`);
  };
}
