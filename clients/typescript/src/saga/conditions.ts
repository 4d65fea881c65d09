// A condition that is a function runs as a step of its own, and stores its result in the state.

import { UsageError } from "../errors.js";
import { invalid, objectSchema } from "../schemas.js";
import { type AnyFunction, withoutRefusal } from "./changes.js";

const LONGEST_NAME = 60;

export const HOLDS = objectSchema(
  { holds: (value) => (typeof value === "boolean" ? { value } : invalid("expected a boolean")) },
  { properties: { holds: { type: "boolean" } }, required: ["holds"] },
);

export const isConditionField = (name: string): boolean => name.startsWith("when:");

/** The name of the step that evaluates the condition of `step`, and the field for its result. */
export function conditionOf(step: string): { name: string; field: string } {
  const name = `${step}.when`;
  if (name.length > LONGEST_NAME) {
    throw new UsageError(`"${name}" has more than ${LONGEST_NAME} characters; give the step a shorter name`);
  }
  return { name, field: `when:${step.replaceAll(".", ":")}` };
}

export function asCondition(type: string, test: (state: unknown) => unknown): AnyFunction {
  return async (state) => {
    const holds = await withoutRefusal(`${type} is a condition, so it cannot refuse; return false`, () => test(state));
    if (typeof holds === "boolean") return { holds };
    throw new UsageError(`${type} must return true or false, but its result has the type ${typeof holds}`);
  };
}
