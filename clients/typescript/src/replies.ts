// Turns the result of a command's handler into its reply.

import { brand } from "./copies.js";
import type { Subscription } from "./declaration.js";
import type { Attempt, Route } from "./dispatch.js";
import { sqlState } from "./driver-errors.js";
import { UsageError } from "./errors.js";
import { encode, isMessage } from "./message.js";
import type { Service } from "./service.js";

/**
 * A command's handler returns it to commit without a reply. `sendReply` answers later, by the reference.
 *
 * The reference has 1 to 255 bytes, and must be unique among the service's pending operations. A compensation can
 * return `Pending` too, if the provider's work cannot be cancelled yet.
 */
export class Pending {
  // Without it, the compiler would accept any object with a reference.
  declare protected readonly brand: never;

  constructor(readonly reference: string) {}
}

brand({ Pending });

/** An earlier attempt of the effect may still succeed. */
export class RefusalWithheld extends Error {}

export interface Reply {
  type: string;
  payload: string;
  topic: string | undefined;
}

export const isFunctionEffect = ({ step }: Subscription): boolean => step?.isTransactional === false;

/** Wraps a handler's result in its derived reply, if it has one. */
export function replyOf<Tx>(
  { type, replies, step, stateFields }: Route<Tx>,
  result: unknown,
  lastResult: unknown,
): unknown {
  if (!replies?.done.derived) return result;
  const { done, refused } = replies;
  if (isMessage(result) && [done.type, refused?.type].includes(result.type)) return result;
  if (done.derived !== "empty") return { type: done.type, data: result ?? {} };
  // Only its origin distinguishes a row of Prisma from a result that nobody has declared.
  if (result !== lastResult && isData(result, stateFields)) {
    const fix = step ? 'return an object whose fields are listed in "changes"' : 'give the command a "result"';
    throw new UsageError(`${type.type} returned a value that would be lost; ${fix}, or return nothing`);
  }
  return { type: done.type, data: {} };
}

/** Arrays and instances of classes are what drivers and clients return, unless they have fields of the state. */
function isData(value: unknown, stateFields: string[] = []): boolean {
  if (typeof value !== "object" || !value) return ["string", "number", "bigint", "boolean"].includes(typeof value);
  if (Object.keys(value).some((name) => stateFields.includes(name))) return true;
  return (value.constructor?.name ?? "Object") === "Object" && Object.keys(value).length > 0;
}

export async function encodeReply({ replies }: Subscription, reply: unknown): Promise<Reply> {
  const type = isMessage(reply) && [replies?.done, replies?.refused].find((one) => one?.type === reply.type);
  if (!type) throw new UsageError('a command handler must return a message of the type "done" or "refused"');
  return { type: type.type, payload: (await encode(type, reply.data)).payload, topic: type.topic };
}

export async function replyAndFinish<Tx extends object>(
  service: Service<Tx>,
  tx: Tx,
  route: Route<Tx>,
  reply: unknown,
) {
  const { type, payload, topic } = await encodeReply(route, reply);
  // CASE fixes the order of the calls.
  const sql =
    "CASE WHEN malote.reply($1::text, $2::text, NULL::text, $3::text) IS NOT NULL THEN malote.finish_handler() END";
  try {
    await service.transactions.select(tx, sql, type, payload, topic);
  } catch (error) {
    throw isFunctionEffect(route) && sqlState(error) === "55006" ? new RefusalWithheld() : error;
  }
}

/** Closes a batch of steps. The replies have the order of its tokens. */
export async function finishWithReplies<Tx extends object>({ transactions }: Service<Tx>, tx: Tx, replies: Reply[]) {
  const json = JSON.stringify(replies.map(({ type, payload, topic }) => [type, payload, topic]));
  await transactions.select(tx, "malote.finish_with_replies($1::text::json)", json);
}

/** An SQL function, with its arguments after the token. */
type LateCall = [name: string, ...values: (string | undefined)[]];

/** Undefined unless the effect is done, or has deferred its reply. */
export async function lateReplyOf<Tx>(route: Route<Tx>, result: unknown): Promise<LateCall | undefined> {
  const done = route.replies?.done;
  if (result instanceof Pending) return ["record_pending", result.reference, done?.type, done?.topic];
  const { type, payload, topic } = await encodeReply(route, replyOf(route, result, undefined));
  return type === done?.type ? ["reply_late", type, payload, topic] : undefined;
}

/** Records the success or the deferral of an effect for which the sidecar no longer waits. */
export async function replyLate<Tx extends object>(
  { transactions, log }: Service<Tx>,
  { token, event }: Attempt,
  [name, ...values]: LateCall,
) {
  const sql = `malote.${name}($1::text, $2::text, $3::text, $4::text)`;
  try {
    // It needs no share of the handlers, behind which it could time out.
    await transactions.run(({ tx }) => transactions.select(tx, sql, token, ...values));
  } catch (error) {
    if (sqlState(error) !== "42883") throw error;
    log(
      `${event.type} succeeded late for event ${event.id}, which is not recorded; upgrade malote, and run \`malote migrate\``,
    );
  }
}

export async function replyLater<Tx extends object>(
  { transactions }: Service<Tx>,
  tx: Tx,
  pending: Pending,
  keys?: string,
) {
  const unchecked = "the key of a deferred reply is not compared with its command's";
  if (keys && (await transactions.hasFunction(tx, "reply_later_checked", unchecked))) {
    await transactions.select(tx, "malote.reply_later_checked($1::text, $2::text)", pending.reference, keys);
  } else {
    await transactions.select(tx, "malote.reply_later($1::text)", pending.reference);
  }
}
