// The function at the end of a saga handles an event that the coordinator publishes.

import { throwErrorIn, throwFailedResponseIn } from "../failed-results.js";
import type { MessageType } from "../message.js";
import { invalid, validateText } from "../schemas.js";
import { withoutRefusal } from "./changes.js";
import { extended, type Input, stateIn } from "./extended.js";
import type { AnyData } from "./options.js";

export interface Ending {
  status: "completed" | "compensated" | "abandoned";
  reason: string | null;
}

export type EndFunction<State, Tx> = (state: Readonly<State>, ending: Ending, tx: Tx) => unknown;

export const ON_END = "on-end";

const STATUSES: unknown[] = ["completed", "compensated", "abandoned"];

export const isEnd = (status: unknown): status is Ending["status"] => STATUSES.includes(status);

/** Like `read`, it skips the rules that may depend on the time. */
export function withEnding(state: MessageType): Input {
  return extended(
    state,
    {
      malote_status: {
        json: { type: "string" },
        validate: (value) => (isEnd(value) ? { value } : invalid("expected the status of an ended saga")),
      },
      malote_reason: {
        json: { type: ["string", "null"] },
        validate: (value) => ((value ?? null) === null ? { value: null } : validateText(value)),
      },
    },
    true,
  );
}

export function asEndHandler(type: string, run: EndFunction<unknown, unknown>) {
  return async (data: AnyData, tx: unknown): Promise<void> => {
    const ending = { status: data.malote_status, reason: data.malote_reason } as Ending;
    const problem = `${type} cannot refuse, since the saga has ended; throw another error to retry`;
    const result = await withoutRefusal(problem, () => run(stateIn(data) as object, ending, tx));
    throwErrorIn(result);
    throwFailedResponseIn(result, []);
  };
}
