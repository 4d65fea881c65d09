// The endpoint that the sidecar calls.

import { createHash } from "node:crypto";
import { type Attempt, BatchLockTimeout, dispatch, NeedsOwnTransaction, routeOf, type Work } from "./dispatch.js";
import { className, Defer, Reject } from "./errors.js";
import { FAILURE_MEDIA_TYPE, failureDetails } from "./failure-details.js";
import { type HttpRequest, type HttpResponse, respond } from "./http.js";
import { parse } from "./json.js";
import { readRecordHeaders } from "./record-headers.js";
import { RefusalWithheld } from "./replies.js";
import type { Service } from "./service.js";
import { signatureProblem } from "./signature.js";
import { traceOf } from "./tracing.js";

interface Received extends Attempt {
  /** The later steps of a command's run. */
  followers: Attempt[];
}

const digests = new WeakMap<Buffer, string>();

export async function serve<Tx extends object>(service: Service<Tx>, request: HttpRequest): Promise<HttpResponse> {
  const declaration = service.registry.json();
  const digest = digests.get(declaration) ?? createHash("sha256").update(declaration).digest("hex");
  digests.set(declaration, digest);
  const response = await answer(service, request);
  response.headers.push(["malote-declaration", digest], ["malote-runs", "1"]);
  return response;
}

async function answer<Tx extends object>(service: Service<Tx>, request: HttpRequest): Promise<HttpResponse> {
  const { method, body } = request;
  if (method === "HEAD") return exhaustion(service) ?? respond(200);
  if (method !== "GET" && method !== "POST") return respond(405, { allow: "GET, HEAD, POST" });
  if (!body) return respond(413);
  const problem = service.secrets !== undefined && signatureProblem(service.secrets, request, body);
  if (problem) {
    service.log(`refused a request: ${problem}`);
    return respond(401);
  }
  if (method === "GET") {
    // Sidecars of release 0.5.0 refuse unknown members.
    const json =
      request.header("malote-saga-states") === "1" ? service.registry.jsonWithStates() : service.registry.json();
    return respond(200, { "content-type": "application/json" }, json);
  }

  return exhaustion(service) ?? handle(service, request, body);
}

function exhaustion<Tx extends object>({ transactions, log }: Service<Tx>): HttpResponse | undefined {
  const report = (connections: number) =>
    log(`overdue attempts hold all ${connections} connections for handlers; no event is accepted until one ends`);
  return transactions.capacity.isExhausted(report) ? respond(503, { "malote-error": "CapacityExhausted" }) : undefined;
}

async function handle<Tx extends object>(
  service: Service<Tx>,
  request: HttpRequest,
  body: Buffer,
): Promise<HttpResponse> {
  const { attempts, isBatch } = read(request, body);
  if (!attempts[0]) {
    service.log("refused a request: expected CloudEvents with tokens, from a sidecar without --at-least-once");
    return respond(400);
  }
  const overdueAt = performance.now() + (Number(request.header("malote-timeout")) || Infinity);
  const outcome = await attempt(service, request, { attempts, isBatch, overdueAt });
  if (outcome !== true) return outcome || respond(isBatch ? 409 : 204);
  for (const index of attempts[0].followers.keys()) {
    const step = attempts.flatMap(({ followers }) => followers[index] ?? []);
    const later = await attempt(service, request, { attempts: step, isBatch, overdueAt }, true);
    if (later === true) continue;
    const response = later || respond(204);
    response.headers.push(["malote-run-step", String(index + 1)]);
    return response;
  }
  return respond(204);
}

/** Returns whether the work was admitted, or the response to its failure. */
async function attempt<Tx extends object>(
  service: Service<Tx>,
  request: HttpRequest,
  work: Work,
  isFollower = false,
): Promise<HttpResponse | boolean> {
  const { event, idempotencyKey } = work.attempts[0]!;
  const [{ type, id }, { isBatch }] = [event, work];
  const wait = isBatch ? undefined : service.running.retryAfter(idempotencyKey);
  if (wait) return respond(409, { "malote-error": "AttemptRunning", "retry-after": String(wait) });
  const headers: Record<string, string> = {};
  const onUnknownCommit = () => void (headers["malote-commit"] = "unknown");
  try {
    // In another replica's release, a later step may be an effect, which acts before it is admitted.
    if (isFollower && routeOf(service, event).call) return false;
    if (isBatch) return await dispatch(service, { ...work, onUnknownCommit });
    return await service.running.run(idempotencyKey, (onCall) =>
      dispatch(service, { ...work, onCall, onUnknownCommit }),
    );
  } catch (error) {
    if (error instanceof BatchLockTimeout) return respond(409, { "malote-error": "BatchLockTimeout" });
    if (error instanceof NeedsOwnTransaction) return respond(409, { "malote-error": "NeedsOwnTransaction" });
    if (error instanceof Reject) return respond(422, { "malote-reject": headerValue(error.message) || "rejected" });
    if (error instanceof Defer)
      return respond(409, { "retry-after": String(Math.min(Math.max(Math.ceil(error.seconds), 1), 3600)) });
    if (error instanceof RefusalWithheld) {
      service.log(`the refusal of ${type} for event ${id} is withheld, since an earlier attempt may still succeed`);
      return respond(409, { "malote-error": "RefusalWithheld", "retry-after": "10" });
    }
    service.log(`the handler of ${type} failed for ${isBatch ? "a batch" : `event ${id}`}`, error);
    headers["malote-error"] = headerValue(className(error));
    if (service.secrets === undefined || request.header("malote-failure-details") !== "1") return respond(500, headers);
    return respond(500, { ...headers, "content-type": FAILURE_MEDIA_TYPE }, failureDetails(error));
  }
}

/** A malformed request has no attempts. The parser's error is dropped, because it quotes the payload. */
function read(request: HttpRequest, body: Buffer): { attempts: Received[]; isBatch: boolean } {
  try {
    const json = parse(body.toString());
    return Array.isArray(json)
      ? { attempts: json.map((event) => toAttempt(event)), isBatch: true }
      : { attempts: [toAttempt(json, request)], isBatch: false };
  } catch {
    return { attempts: [], isBatch: false };
  }
}

function toAttempt(json: unknown, single?: HttpRequest): Received {
  const members = json as Record<string, string | undefined>;
  const {
    data,
    data_base64: base64,
    maloteattempt,
    maloteidempotencykey,
    maloterecordheaders,
    ...attributes
  } = members;
  // A producer's attribute with that name is a string.
  const run: unknown = attributes.maloterun;
  if (Array.isArray(run)) delete attributes.maloterun;
  const { id, type, partitionkey: key } = attributes;
  const token = single ? single.header("malote-attempt") : maloteattempt;
  if (typeof id !== "string" || typeof type !== "string" || typeof token !== "string") throw new TypeError();
  const traceparent = single?.header("traceparent");
  const trace = traceOf(traceparent ? { traceparent, tracestate: single?.header("tracestate") } : attributes);
  // Webhook-Id has the value of Idempotency-Key, and is signed.
  return {
    event: { id, type, key, data, attributes, recordHeaders: readRecordHeaders(maloterecordheaders), trace },
    base64,
    token,
    idempotencyKey: (single ? single.header("webhook-id") : maloteidempotencykey) ?? id,
    followers: Array.isArray(run) ? run.map((step) => toAttempt(step)) : [],
  };
}

/** Node.js writes a header's characters as bytes, which the sidecar reads as UTF-8. */
function headerValue(text: string): string {
  return Buffer.from(
    text
      .slice(0, 500)
      .replace(/\p{Cc}+/gu, " ")
      .trim(),
  ).toString("latin1");
}
