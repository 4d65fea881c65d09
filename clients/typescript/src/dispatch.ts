import { bytesOf } from "./bytes.js";
import type { Subscription } from "./declaration.js";
import { isLockTimeout, isServersRefusal } from "./driver-errors.js";
import { InvalidMessage, NoHandler, Refuse, Reject, UsageError } from "./errors.js";
import { takesArguments, throwErrorIn, throwFailedResponseIn, unlessError } from "./failed-results.js";
import { type Call, HeldEvents, holders } from "./fast-path.js";
import { decode, isMessage, type MessageType } from "./message.js";
import type { RecordHeaders } from "./record-headers.js";
import {
  encodeReply,
  finishWithReplies,
  isFunctionEffect,
  lateReplyOf,
  Pending,
  type Reply,
  replyAndFinish,
  replyLate,
  replyLater,
  replyOf,
} from "./replies.js";
import { replyKeys } from "./reply-keys.js";
import type { Service } from "./service.js";
import { inSpan, type Trace } from "./tracing.js";
import type { Scope } from "./transactions.js";
import { passingOn, trustedIn, trusting } from "./validated.js";

/** An event or command with its metadata. */
export interface Delivery<Data = unknown> {
  id: string;
  type: string;
  /** The ordering key. */
  key: string | undefined;
  data: Data;
  /** All CloudEvents attributes, such as `source`, `time` and `correlationid`. */
  attributes: Readonly<Record<string, string | undefined>>;
  /**
   * The Kafka record's own headers, such as `tenant-id`. Events that the handler publishes do not inherit them.
   * malote always sets it; a `Delivery` that a test builds may leave it out.
   */
  recordHeaders?: RecordHeaders;
  /** The headers `traceparent` and `tracestate`, for outgoing requests. */
  trace: Trace;
}

export interface Attempt {
  event: Delivery;
  token: string;
  idempotencyKey: string;
  /** The member `data_base64`. */
  base64?: string;
}

/** What one request asks for. */
export interface Work {
  attempts: Attempt[];
  isBatch: boolean;
  /** When the sidecar stops waiting, by `performance.now()`. */
  overdueAt?: number;
  /** Receives each call of a handler, which outlasts its transaction if the connection is lost. */
  onCall?: (call: Promise<unknown>) => void;
  /** Is called if COMMIT fails without the server's refusal, so that the transaction may have committed. */
  onUnknownCommit?: () => void;
}

export interface Route<Tx> extends Subscription {
  call?(data: unknown, key: string, event: Delivery): unknown;
  handle(input: unknown, tx: Tx, event: Delivery): unknown;
  /** For a function step. */
  stateFields?: string[];
}

/** Routes whose SQL has published ahead of held events. To keep the order, their later batches hold no events. */
const overtaken = new WeakSet<object>();

class NotAdmitted extends Error {}

/** A batch has waited too long for a lock. The sidecar sends its events singly. */
export class BatchLockTimeout extends Error {}

/** A member of a batch is refused or pending. The sidecar sends the members singly. */
export class NeedsOwnTransaction extends Error {}

export function routeOf<Tx extends object>(
  service: Service<Tx>,
  { type, attributes }: Pick<Delivery, "type" | "attributes">,
): Route<Tx> {
  const route = service.registry.route(type, attributes.malotesagaversion);
  if (!route) throw new NoHandler(`${service.name} has no handler for ${type}`);
  return route;
}

/** Handles the events in one transaction. Returns false if the inbox does not admit them. */
export async function dispatch<Tx extends object>(service: Service<Tx>, work: Work): Promise<boolean> {
  try {
    return await run(service, work, (event) => routeOf(service, event));
  } catch (error) {
    if (!(error instanceof Refuse)) throw error;
    const { type, replies, step } = routeOf(service, work.attempts[0]!.event);
    if (!replies?.refused?.derived) {
      const fix = replies ? 'return a message of the type "refused"' : "throw Reject, or publish a failure event";
      throw new UsageError(`only a function step or a command with derived replies can throw Refuse; ${fix}`);
    }
    if (work.isBatch) throw new NeedsOwnTransaction();
    // A refused step is not compensated, so only the reply commits, in a transaction of its own.
    const refusal = { type: replies.refused.type, data: { reason: error.reason } };
    return run(service, work, () => ({ type, replies, step, handle: () => refusal }));
  }
}

async function run<Tx extends object>(
  service: Service<Tx>,
  { attempts, isBatch, overdueAt, onCall, onUnknownCommit }: Work,
  routeFor: (event: Delivery) => Route<Tx>,
): Promise<boolean> {
  const { transactions } = service;
  const steps: Awaited<ReturnType<typeof prepare<Tx>>>[] = [];
  for (const attempt of attempts) steps.push(await prepare(service, routeFor(attempt.event), attempt, isBatch));
  const [first] = steps;
  const tokens = attempts.map(({ token }) => token);
  // A handler must not recover from a timeout that its event alone would not have had.
  const giveWayAfter = (errors: unknown[]) => {
    if (attempts.length > 1 && errors.some(isLockTimeout)) throw new BatchLockTimeout();
  };
  const handleAll = async (scope: Scope<Tx>) => {
    const { tx, guard } = scope;
    const select = (...call: Call) => transactions.select(tx, ...call);
    const admissions = await transactions.opening.admit(select, tokens, isBatch, Boolean(first?.route.replies));
    if (!admissions) throw new NotAdmitted();
    const holder = holders.get(guard.track);
    if (holder && first && admissions.length > 1 && !overtaken.has(first.route)) {
      holder.held = new HeldEvents(admissions, () => overtaken.add(first.route));
    }
    const replies: Reply[] = [];
    for (const [index, { route, event, input }] of steps.entries()) {
      if (isBatch) scope.position = index + 1;
      const handle = () =>
        guard
          .supervise(() => route.handle(input, tx, event))
          .finally(() => {
            giveWayAfter(guard.errors);
            holder?.held?.throwIfFailed();
          });
      const call = inSpan(`process ${event.type}`, event.trace, handle);
      onCall?.(call);
      const result = unlessFailure(service, route, event, await call);
      if (route.replies && isBatch) {
        if (result instanceof Pending) throw new NeedsOwnTransaction();
        replies.push(await encodeReply(route, replyOf(route, result, guard.lastResult)));
      } else if (route.replies && result instanceof Pending) {
        await replyLater(service, tx, result, await replyKeys(route.type, event.data, route.replies));
      } else if (route.replies) return replyAndFinish(service, tx, route, replyOf(route, result, guard.lastResult));
      else if (result instanceof Pending) throw new UsageError("only a command's handler can return Pending");
      else if (isMessage(result) && service.registry.emitted.has(result.type)) {
        throw new UsageError("an event handler cannot return a message; pass it to service.publish()");
      }
    }
    if (replies.length > 0) return finishWithReplies(service, tx, replies);
    if (!(await holder?.held?.finish(select))) await select("malote.finish_handler()");
  };
  let isCommitting = false;
  try {
    await transactions.run(
      async (scope) => {
        await handleAll(scope);
        isCommitting = true;
      },
      "handler",
      overdueAt,
    );
    return true;
  } catch (error) {
    if (isCommitting && !isServersRefusal(error)) onUnknownCommit?.();
    giveWayAfter([error]);
    if (!(error instanceof NotAdmitted)) throw error;
  }
  if (first?.route.call && isFunctionEffect(first.route)) {
    const { route, event, input } = first;
    // A late failure is dropped, like a late refusal.
    const success = async () => lateReplyOf(route, unlessFailure(service, route, event, input));
    const reply = await success().catch(() => undefined);
    if (reply) await replyLate(service, attempts[0]!, reply);
  }
  return false;
}

/** The work before the transaction: validation, and an effect's call. */
async function prepare<Tx extends object>(service: Service<Tx>, given: Route<Tx>, attempt: Attempt, isBatch: boolean) {
  const { type, replies, step } = given;
  if (isBatch && (given.call || (replies && !step))) throw new UsageError("commands and effects cannot be batched");
  const { data: payload, attributes } = attempt.event;
  const trusted = step ? trustedIn(payload, attributes.malotevalidated) : [];
  const data = await read(trusting(type, trusted), attempt).catch((error: unknown) => {
    throw error instanceof InvalidMessage ? new Reject(error.message) : error;
  });
  const route =
    step && replies
      ? { ...given, replies: { ...replies, done: passingOn(replies.done, type, { payload, data, trusted }) } }
      : given;
  const event = { ...attempt.event, data };
  const call = async () => {
    const outcome = await route.call?.(data, attempt.idempotencyKey, event);
    // oxlint-disable-next-line typescript/unbound-method
    return takesArguments(route.handle) ? unlessError(outcome) : unlessFailure(service, route, event, outcome);
  };
  return { route, event, input: route.call ? await inSpan(`call ${event.type}`, event.trace, call) : data };
}

async function read(type: MessageType, { event, base64 }: Attempt): Promise<unknown> {
  if (type.isBytes) return bytesOf(event, base64);
  if (base64 !== undefined) {
    throw new Reject(`the payload of ${type.type} is not JSON; to receive its bytes, define the type with bytes()`);
  }
  // An event without data counts as an empty object, unless the schema accepts undefined.
  return event.data === undefined ? decode(type, undefined).catch(() => decode(type, {})) : decode(type, event.data);
}

/** For a result that no function of the application receives. */
function unlessFailure<Tx extends object>({ log }: Service<Tx>, route: Route<Tx>, event: Delivery, result: unknown) {
  const stored = isMessage(result) ? ["data"] : Object.keys(route.replies?.done.jsonSchema?.properties ?? {});
  const isUndo = route.step?.isUndo || event.attributes.malotesagaundoes !== undefined;
  const warn = (status: number) =>
    log(`${event.type} returned a response with the status ${status} for event ${event.id}, which counts as undone`);
  throwErrorIn(result, stored);
  throwFailedResponseIn(result, stored, isUndo ? warn : undefined);
  return result;
}
