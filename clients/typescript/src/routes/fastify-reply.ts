import { Readable } from "node:stream";
import type { FastifyReply } from "fastify";
import { type Log, UsageError } from "../errors.js";
import { addedHeaders, groupHeaders, type HttpResponse, readResponse } from "../http.js";
import { AnsweredElsewhere, Ending } from "./ending.js";
import { overrideFlags } from "./flags.js";
import { filterCalls, isInRoute, isTimeout, runRoute } from "./origin.js";

type Headers = ReturnType<FastifyReply["getHeaders"]>;
type Route = () => unknown;

const WRITERS = ["send", "code", "status", "header", "headers", "removeHeader", "type", "hijack", "callNotFound"];
const BYPASSED =
  "the response bypassed the hook onSend of idempotent(); " +
  "use reply.send() instead of reply.raw or hijack(), and pass your own hooks in the third argument";

/** Lets Fastify serialize a route's payload, and holds it in the hook onSend until the transaction has ended. */
export class HeldReply {
  readonly #headers: Headers;
  #ending = new Ending();
  #intercept: ((payload: unknown) => unknown) | undefined;
  /** Set while the hook waits. */
  #held: { payload: unknown; resolve(payload: unknown): void; reject(error: unknown): void } | undefined;
  #hasPassedHook = false;
  #hasTimedOut = false;
  #phase: "running" | "committing" | "failed" = "running";
  #isTouched = false;
  /** Set while the reply only looks sent. */
  #restoreFlags: (() => void) | undefined;
  /** Replaces `reply.send`. */
  #divert: ((payload: unknown) => void) | undefined;

  constructor(private readonly reply: FastifyReply) {
    this.#headers = structuredClone(reply.getHeaders());
  }

  async onSend(payload: unknown): Promise<unknown> {
    const intercept = this.#intercept;
    this.#intercept = undefined;
    const result = intercept ? await intercept(payload) : payload;
    this.#hasPassedHook = true;
    return result;
  }

  async capture(route: Route): Promise<HttpResponse> {
    const { reply } = this;
    if (reply.sent) throw new AnsweredElsewhere();
    this.#guardRaw();
    this.#patch();
    let payload = await this.#serialize(await this.#payloadOf(route));
    if (payload instanceof Response) {
      void reply.code(payload.status).headers(groupHeaders([...payload.headers]));
      payload = payload.body;
    }
    const [status, headers] = [reply.statusCode, addedHeaders(this.#headers, reply.getHeaders())];
    const isWhole = typeof payload === "string" || Buffer.isBuffer(payload);
    return { status, headers, body: await readResponse((isWhole ? [payload] : payload) as Readable | null) };
  }

  /** Sends the committed or stored response. */
  send({ status, headers, body }: HttpResponse): void {
    this.#showRealFlags();
    if (this.reply.sent) return;
    this.#reset(status, groupHeaders(headers));
    if (this.#held) return this.#held.resolve(body);
    // Other hooks must not change a stored body again.
    this.#intercept = () => body;
    void this.reply.send(body.length > 0 ? body : undefined);
  }

  /** Passes the error to the error handler after the rollback, unless the request already has an answer. */
  fail(error: unknown, log: Log): void {
    this.#showRealFlags();
    const { sent, statusCode } = this.reply;
    this.#intercept = undefined;
    // After a lost connection, the route is still running.
    this.#ending.fail(error);
    this.#release("failed");
    if (sent || this.#hasTimedOut) return log("a route was rolled back", error);
    if (this.#held && error instanceof AnsweredElsewhere) return this.#held.resolve(this.#held.payload);
    // An error handler that sets no status must not inherit the route's success.
    this.#reset(this.#held || (statusCode > 200 && statusCode < 400) ? 500 : statusCode);
    if (!this.#held) throw error;
    this.#held.reject(error);
  }

  /** Returns the payload that the route sends or returns. */
  async #payloadOf(route: Route): Promise<unknown> {
    const [reply, ending] = [this.reply, this.#ending];
    let first: { payload: unknown; status: number; headers: Headers } | undefined;
    let isAwaited = false;
    const accept = (payload: unknown) => {
      if (!first && this.#phase === "running") this.#lookSent();
      first ??= { payload, status: reply.statusCode, headers: structuredClone(reply.getHeaders()) };
      if (payload instanceof Readable) payload.on("error", (error) => ending.fail(error));
      if (payload instanceof Error) ending.fail(payload);
      else ending.respond();
    };
    this.#divert = (payload) =>
      isTimeout(reply, payload instanceof Error ? 500 : reply.statusCode) ? this.#sendNow(payload) : accept(payload);
    // Awaiting a reply would wait for the response's end, which waits for the commit.
    // oxlint-disable-next-line unicorn/no-thenable
    Object.defineProperty(reply, "then", { configurable: true, get: () => void (isAwaited = true) });
    const returned = runRoute(reply, route);
    const result = await returned;
    if (!first && reply.sent) ending.fail(new UsageError(BYPASSED));
    // A route that is synchronous or awaits its reply responds later, unless a status or a header is its response.
    const mayBeLate = (returned === undefined || isAwaited) && !this.#isTouched;
    const isLate = result === reply || (result === undefined && mayBeLate);
    if (!isLate && !ending.hasResponded) accept(result);
    await ending.wait();
    this.#release("committing");
    if (reply.sent) throw new UsageError(BYPASSED);
    // The first send decides, but in `send(…).code(400)` it has only the default status.
    if (first && first.status >= 400) this.#reset(first.status, first.headers);
    else if (first && first.status !== 200 && reply.statusCode < 400) void reply.code(first.status);
    return first?.payload;
  }

  /** A timeout's answer does not wait for the route. */
  #sendNow(payload: unknown): void {
    this.#showRealFlags();
    this.#hasTimedOut = true;
    this.#ending.fail(payload instanceof Error ? payload : new AnsweredElsewhere());
    this.#release("failed");
    if (payload instanceof Error) this.#reset(this.reply.statusCode >= 400 ? this.reply.statusCode : 500);
    void this.reply.send(payload);
  }

  /** `reply.sent` follows the raw flags. Once the route has ended, Fastify needs the real ones to serialize. */
  #lookSent(): void {
    const isOwn = () => isInRoute(this.reply);
    this.#restoreFlags = overrideFlags(this.reply.raw, () => this.#phase === "running" || isOwn(), isOwn);
  }

  #showRealFlags(): void {
    this.#restoreFlags?.();
    this.#restoreFlags = undefined;
  }

  #release(phase: "committing" | "failed"): void {
    this.#phase = phase;
    this.#divert = undefined;
    Reflect.deleteProperty(this.reply, "then");
  }

  async #serialize(payload: unknown): Promise<unknown> {
    const [reply, ending] = [this.reply, (this.#ending = new Ending())];
    this.#intercept = (serialized) =>
      new Promise((resolve, reject) => {
        this.#held = { payload: serialized, resolve, reject };
        ending.respond();
      });
    // If the serializer or an earlier hook fails, the error handler sends another payload.
    let isReplaced = false;
    this.#divert = (other) => {
      isReplaced = true;
      this.#forward(other);
    };
    this.#forward(payload);
    await ending.wait();
    this.#divert = undefined;
    if (isReplaced && reply.statusCode < 400) throw new AnsweredElsewhere();
    return this.#held?.payload;
  }

  #forward(payload: unknown): void {
    void (Object.getPrototypeOf(this.reply) as FastifyReply).send.call(this.reply, payload);
  }

  #patch(): void {
    const { reply } = this;
    reply.send = (payload) => {
      if (this.#divert) this.#divert(payload);
      else this.#forward(payload);
      return reply;
    };
    // A late callback must neither change what commits, nor report success after a failure.
    filterCalls(reply, WRITERS, (status) => {
      this.#isTouched = true;
      if (this.#phase === "running" || (reply.sent && !this.#restoreFlags)) return true;
      return this.#phase === "failed" && !this.#hasTimedOut && status >= 400;
    });
  }

  /** A response that bypasses the hook is rolled back, so it must not report success. */
  #guardRaw(): void {
    const { raw } = this.reply;
    const writeHead = raw.writeHead.bind(raw);
    raw.writeHead = (status: number, ...rest: unknown[]) => {
      if (!this.#hasPassedHook) this.#ending.fail(new UsageError(BYPASSED));
      return writeHead(this.#hasPassedHook || status >= 400 ? status : 500, ...(rest as []));
    };
  }

  #reset(status: number, headers: Partial<Headers> = {}): void {
    const { reply } = this;
    if (reply.raw.headersSent) return;
    for (const name of Object.keys(reply.getHeaders())) void reply.removeHeader(name);
    // After code(), an error handler's redirect() would keep this status.
    reply.headers({ ...this.#headers, ...headers }).raw.statusCode = status;
  }
}
