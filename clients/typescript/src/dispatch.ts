import { brand } from "./copies.js";
import type { CommandOptions, Subscription } from "./declaration.js";
import { isLockTimeout } from "./driver-errors.js";
import { Defer, InvalidMessage, NoHandler, Refuse, Reject, UsageError } from "./errors.js";
import { type Call, HeldEvents, holders } from "./fast-path.js";
import { decode, encode, type Message } from "./message.js";
import { replyKeys } from "./reply-keys.js";
import type { Service } from "./service.js";
import { inSpan, type Trace } from "./tracing.js";

/** An event or command with its metadata. */
export interface Delivery<Data = unknown> {
  id: string;
  type: string;
  /** The ordering key. */
  key: string | undefined;
  data: Data;
  /** All CloudEvents attributes, such as `source`, `time` and `correlationid`. */
  attributes: Readonly<Record<string, string | undefined>>;
  /** The headers `traceparent` and `tracestate`, for outgoing requests. */
  trace: Trace;
}

export interface Attempt {
  event: Delivery;
  token: string;
  idempotencyKey: string;
}

export interface Route<Tx> extends Subscription {
  call?(data: unknown, key: string, event: Delivery): unknown;
  handle(input: unknown, tx: Tx, event: Delivery): unknown;
  /** For a function step. */
  stateFields?: string[];
}

/** A command's handler returns it to commit without a reply. `sendReply` answers later, by the reference. */
export class Pending {
  // Without it, the compiler would accept any object with a reference.
  declare protected readonly brand: never;

  constructor(readonly reference: string) {}
}

brand({ Pending });

/** Routes whose SQL has published ahead of held events. To keep the order, their later batches hold no events. */
const overtaken = new WeakSet<object>();

class NotAdmitted extends Error {}

/** A batch has waited too long for a lock. The sidecar sends its events singly. */
export class BatchLockTimeout extends Error {}

export function routeOf<Tx extends object>(service: Service<Tx>, type: string): Route<Tx> {
  const route = service.registry.routes.get(type);
  if (!route) throw new NoHandler(`${service.name} has no handler for ${type}`);
  return route;
}

/** Handles the events in one transaction. Returns false if the inbox does not admit them. */
export async function dispatch<Tx extends object>(
  service: Service<Tx>,
  attempts: Attempt[],
  isBatch: boolean,
): Promise<boolean> {
  try {
    return await run(service, attempts, isBatch, (type) => routeOf(service, type));
  } catch (error) {
    if (!(error instanceof Refuse)) throw error;
    const { type, replies } = routeOf(service, attempts[0]!.event.type);
    if (!replies?.refused?.derived) {
      const fix = replies ? 'return a message of the type "refused"' : "throw Reject, or publish a failure event";
      throw new UsageError(`only a function step or a command with derived replies can throw Refuse; ${fix}`);
    }
    // A refused step is not compensated, so only the reply commits, in a transaction of its own.
    const refusal = { type: replies.refused.type, data: { reason: error.reason } };
    return run(service, attempts, isBatch, () => ({ type, replies, handle: () => refusal }));
  }
}

async function run<Tx extends object>(
  service: Service<Tx>,
  attempts: Attempt[],
  isBatch: boolean,
  routeFor: (type: string) => Route<Tx>,
): Promise<boolean> {
  const { transactions } = service;
  const steps: Awaited<ReturnType<typeof prepare<Tx>>>[] = [];
  for (const attempt of attempts) steps.push(await prepare(routeFor(attempt.event.type), attempt, isBatch));
  const tokens = attempts.map(({ token }) => token);
  // A handler must not recover from a timeout that its event alone would not have had.
  const giveWayAfter = (errors: unknown[]) => {
    if (attempts.length > 1 && errors.some(isLockTimeout)) throw new BatchLockTimeout();
  };
  try {
    await transactions.run(async (scope) => {
      const { tx, guard } = scope;
      const select = (...call: Call) => transactions.select(tx, ...call);
      const admissions = await transactions.opening.admit(select, tokens, isBatch);
      if (!admissions) throw new NotAdmitted();
      const holder = holders.get(guard.track);
      const [first] = steps;
      if (holder && first && admissions.length > 1 && !overtaken.has(first.route)) {
        holder.held = new HeldEvents(admissions, () => overtaken.add(first.route));
      }
      for (const [index, { route, event, input }] of steps.entries()) {
        if (isBatch) scope.position = index + 1;
        const handle = () =>
          guard
            .supervise(() => route.handle(input, tx, event))
            .finally(() => {
              giveWayAfter(guard.errors);
              holder?.held?.throwIfFailed();
            });
        const result = unlessRefusal(await inSpan(`process ${event.type}`, event.trace, handle));
        if (route.replies && result instanceof Pending) {
          await replyLater(service, tx, result, await replyKeys(route.type, event.data, route.replies));
        } else if (route.replies)
          return replyAndFinish(service, tx, route.replies, replyOf(route, result, guard.lastResult));
        else if (result instanceof Pending) throw new UsageError("only a command's handler can return Pending");
        else if (isMessage(result) && service.registry.emitted.has(result.type)) {
          throw new UsageError("an event handler cannot return a message; pass it to service.publish()");
        }
      }
      if (!(await holder?.held?.finish(select))) await select("malote.finish_handler()");
    }, "handler");
    return true;
  } catch (error) {
    if (error instanceof NotAdmitted) return false;
    giveWayAfter([error]);
    throw error;
  }
}

/** The work before the transaction: validation, and an effect's call. */
async function prepare<Tx>(route: Route<Tx>, attempt: Attempt, isBatch: boolean) {
  if (isBatch && (route.call || route.replies)) throw new UsageError("commands and effects cannot be batched");
  const data = await decode(route.type, attempt.event.data).catch((error: unknown) => {
    throw error instanceof InvalidMessage ? new Reject(error.message) : error;
  });
  const event = { ...attempt.event, data };
  const call = async () => unlessRefusal(await route.call?.(data, attempt.idempotencyKey, event));
  return { route, event, input: route.call ? await inSpan(`call ${event.type}`, event.trace, call) : data };
}

/** Wraps a handler's result in its derived reply, if it has one. */
function replyOf<Tx>({ type, replies, step, stateFields }: Route<Tx>, result: unknown, lastResult: unknown): unknown {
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

async function replyAndFinish<Tx extends object>(
  service: Service<Tx>,
  tx: Tx,
  replies: CommandOptions,
  result: unknown,
) {
  const type = isMessage(result) && [replies.done, replies.refused].find((one) => one?.type === result.type);
  if (!type) throw new UsageError('a command handler must return a message of the type "done" or "refused"');
  const { payload } = await encode(type, result.data);
  // CASE fixes the order of the calls.
  const sql =
    "CASE WHEN malote.reply($1::text, $2::text, NULL::text, $3::text) IS NOT NULL THEN malote.finish_handler() END";
  await service.transactions.select(tx, sql, type.type, payload, type.topic);
}

async function replyLater<Tx extends object>({ transactions }: Service<Tx>, tx: Tx, pending: Pending, keys?: string) {
  const unchecked = "the key of a deferred reply is not compared with its command's";
  if (keys && (await transactions.hasFunction(tx, "reply_later_checked", unchecked))) {
    await transactions.select(tx, "malote.reply_later_checked($1::text, $2::text)", pending.reference, keys);
  } else {
    await transactions.select(tx, "malote.reply_later($1::text)", pending.reference);
  }
}

/** With `return` in place of `throw`, the event would count as handled. */
export function unlessRefusal(result: unknown): unknown {
  if (result instanceof Reject || result instanceof Refuse || result instanceof Defer) throw result;
  return result;
}

function isMessage(value: unknown): value is Message {
  return typeof value === "object" && value !== null && Object.keys(value).sort().join() === "data,type";
}
