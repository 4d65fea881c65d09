import { Readable } from "node:stream";
import type { FastifyReply } from "fastify";
import { type Log, UsageError } from "../errors.js";
import { addedHeaders, groupHeaders, type HttpResponse, readResponse } from "../http.js";
import { AnsweredElsewhere, Ending, revocable } from "./ending.js";

type Headers = ReturnType<FastifyReply["getHeaders"]>;
type Route = (reply: FastifyReply) => unknown;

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
    if (this.reply.sent) return;
    this.#reset(status, groupHeaders(headers));
    if (this.#held) return this.#held.resolve(body);
    // Other hooks must not change a stored body again.
    this.#intercept = () => body;
    void this.reply.send(body.length > 0 ? body : undefined);
  }

  /** Passes the error to the error handler after the rollback, unless the request already has an answer. */
  fail(error: unknown, log: Log): void {
    const { sent, statusCode } = this.reply;
    this.#intercept = undefined;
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
    const [view, revoke] = revocable(reply, WRITERS);
    let payload: unknown;
    let isAwaited = false;
    const accept = (sent: unknown, receiver = view) => {
      payload = sent;
      if (sent instanceof Readable) sent.on("error", (error) => ending.fail(error));
      if (!(sent instanceof Error)) return ending.respond();
      ending.fail(sent);
      if (receiver === view) return;
      // A timeout's error does not wait for the route.
      this.#hasTimedOut = true;
      release();
      this.#reset(500);
      void reply.send(sent);
    };
    const restore = this.#replaceSend(accept);
    const release = () => {
      revoke();
      restore();
    };
    // Awaiting a reply would wait for the response's end, which waits for the commit.
    // oxlint-disable-next-line unicorn/no-thenable
    Object.defineProperty(reply, "then", { configurable: true, get: () => void (isAwaited = true) });
    try {
      const returned = route(view);
      const result = await returned;
      if (reply.sent) ending.fail(new UsageError(BYPASSED));
      // As in Fastify, a route responds later if it is synchronous, or if it returns or awaits its reply.
      const mayBeLate = returned === undefined ? reply.statusCode !== 204 : isAwaited && reply.statusCode === 200;
      const isLate = result === view || result === reply || (result === undefined && mayBeLate);
      if (!isLate && !ending.hasResponded) accept(result);
      await ending.wait();
      return payload;
    } finally {
      release();
      Reflect.deleteProperty(reply, "then");
    }
  }

  async #serialize(payload: unknown): Promise<unknown> {
    const [reply, ending] = [this.reply, (this.#ending = new Ending())];
    this.#intercept = (serialized) =>
      new Promise((resolve, reject) => {
        this.#held = { payload: serialized, resolve, reject };
        ending.respond();
      });
    // If the serializer or an earlier hook fails, the error handler sends another payload.
    const send = reply.send.bind(reply);
    let isReplaced = false;
    const restore = this.#replaceSend((other) => {
      isReplaced = true;
      void send(other);
    });
    try {
      void send(payload);
      await ending.wait();
    } finally {
      restore();
    }
    if (isReplaced && reply.statusCode < 400) throw new AnsweredElsewhere();
    return this.#held?.payload;
  }

  /** Returns the function that undoes it. */
  #replaceSend(send: (payload: unknown, receiver: FastifyReply) => void): () => void {
    this.reply.send = function (payload) {
      send(payload, this);
      return this;
    };
    return () => Reflect.deleteProperty(this.reply, "send");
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
