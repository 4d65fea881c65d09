import type { OutgoingHttpHeaders } from "node:http";
import { finished, type Readable } from "node:stream";
import type { NextFunction, Request, Response } from "express";
import { UsageError } from "../errors.js";
import { addedHeaders, type HttpResponse, ResponseBody } from "../http.js";
import { AnsweredElsewhere, Ending } from "./ending.js";
import { overrideFlags } from "./flags.js";
import { filterCalls, isInRoute, isTimeout, runRoute } from "./origin.js";

const WRITERS = [
  "status",
  "setHeader",
  "setHeaders",
  "appendHeader",
  "removeHeader",
  "writeHead",
  "flushHeaders",
  "write",
  "end",
];
const EARLY_NEXT =
  "an idempotent route must respond before it calls next(); " +
  "respond in this route, or move idempotent() to the handler that responds";

const isPayload = (value: unknown) => Array.isArray(value) || value?.constructor === Object;

export function setHeaders(response: Response, headers: OutgoingHttpHeaders): void {
  for (const [name, value] of Object.entries(headers)) if (value !== undefined) response.setHeader(name, value);
}

/** Buffers whatever is written to a response until `release`. */
export class HeldResponse {
  readonly #ending = new Ending();
  readonly #body = new ResponseBody();
  readonly #headers: OutgoingHttpHeaders;
  readonly #listeners: Set<unknown>;
  #restore: (() => void) | undefined;
  /** Fixed by the first end(). */
  #head: Omit<HttpResponse, "body"> | undefined;
  #hasHead = false;
  #isCaptured = false;
  #isStreamed = false;
  /** The buffer may hold the start of a timeout's answer. */
  #hasForeignChunks = false;

  constructor(
    private readonly request: Request & { timedout?: boolean },
    private readonly response: Response,
    /** Resolves once the committed response has been sent. */
    private readonly sent: Promise<void>,
  ) {
    if (response.headersSent || request.timedout) throw new AnsweredElsewhere();
    this.#headers = structuredClone(response.getHeaders());
    this.#listeners = new Set(["error", "finish", "close"].flatMap((event) => response.listeners(event)));

    const methods = this.#methods();
    const original = Object.keys(methods).map((name) => [name, Reflect.get(response, name) as unknown] as const);
    const [{ next }, { statusCode }] = [request, response];
    Object.assign(response, methods).on("pipe", this.#watch);
    // render(), sendFile() and format() report their errors here.
    request.next = next && this.#intercepting(next);
    // connect-timeout's error handler must still answer.
    const isSent = () => this.#ending.hasResponded && (!request.timedout || isInRoute(response));
    const restoreFlags = overrideFlags(
      response,
      isSent,
      () => isInRoute(response),
      () => this.#hasHead,
    );
    this.#restore = () => {
      restoreFlags();
      Object.assign(response, Object.fromEntries(original), { statusCode }).off("pipe", this.#watch);
      request.next = next;
      if (response.headersSent) return;
      for (const name of response.getHeaderNames()) response.removeHeader(name);
      setHeaders(response, this.#headers);
    };
  }

  /** Returns what the route sends, once it has both returned and ended its response. */
  async capture(route: (next: NextFunction) => unknown, next: NextFunction): Promise<HttpResponse> {
    const result = await runRoute(this.response, () => route(this.#intercepting(next)));
    if (isPayload(result) && !this.#ending.hasResponded && !this.#isStreamed) {
      this.#fail(new UsageError("an idempotent route must send its response; pass the result to response.json()"));
    }
    await this.#ending.wait();
    if (this.request.timedout || !this.#head) throw new AnsweredElsewhere();
    this.#isCaptured = true;
    // `json(problem).status(400)` is still a refusal.
    const status = [this.#head.status, this.response.statusCode].find((one) => one >= 400) ?? this.#head.status;
    return { ...this.#head, status, body: this.#body.bytes() };
  }

  /** Leaves the response as it was. The route's late calls neither throw nor report success after a failure. */
  release({ hasFailed }: { hasFailed: boolean }): void {
    if (!this.#restore) return;
    this.#restore();
    this.#restore = undefined;
    filterCalls(this.response, WRITERS, (status) => !this.response.headersSent && (!hasFailed || status >= 400));
  }

  #intercepting(next: NextFunction): NextFunction {
    return (error?: unknown) => {
      if (error && !this.#isCaptured && error !== "route" && error !== "router") this.#fail(error);
      else if (this.#ending.hasResponded) void this.sent.then(() => next(error));
      // A later middleware's error would not reach the transaction.
      else this.#fail(new UsageError(EARLY_NEXT));
    };
  }

  #methods(): object {
    const { request, response } = this;
    return {
      flushHeaders: () => void (this.#hasHead = true),
      writeHead: (status: number, ...rest: (string | OutgoingHttpHeaders)[]) => {
        const headers = rest.find((parameter) => typeof parameter === "object");
        if (Array.isArray(headers)) throw new UsageError("pass the headers of an idempotent route as an object");
        setHeaders(response, headers ?? {});
        response.statusCode = status;
        this.#hasHead = true;
        return response;
      },
      write: (...parameters: unknown[]) => {
        this.#hasHead = this.#isStreamed = true;
        this.#hasForeignChunks ||= !isInRoute(response);
        return this.#write(parameters);
      },
      end: (...parameters: unknown[]) => {
        const hasExpired = request.timedout ? !isInRoute(response) : isTimeout(response);
        if (hasExpired && !this.#hasForeignChunks) this.#sendNow(parameters);
        else this.#end(parameters);
        return response;
      },
      destroy: (error: unknown = new Error("the response was destroyed")) => {
        this.#fail(error);
        return response;
      },
    };
  }

  #write(parameters: unknown[]): boolean {
    const [chunk, encoding] = parameters.filter((parameter) => typeof parameter !== "function");
    const callback = parameters.at(-1);
    if (typeof callback === "function") process.nextTick(callback);
    try {
      if (chunk && this.#ending.hasResponded) throw new UsageError("the route has already sent its response");
      if (chunk) this.#body.add(chunk as string | Uint8Array, encoding as BufferEncoding);
      return true;
    } catch (error) {
      // In a callback, an exception would end the process.
      this.#fail(error);
      return false;
    }
  }

  #end(parameters: unknown[]): void {
    this.#write(parameters);
    this.#head ??= {
      status: this.response.statusCode,
      headers: addedHeaders(this.#headers, this.response.getHeaders()),
    };
    if (!this.#ending.hasResponded) this.#ending.respond();
    if (this.#isStreamed) this.#notifyStreams("finish", "close");
  }

  /** A timeout's answer does not wait for the route. */
  #sendNow(parameters: unknown[]): void {
    const [status, headers] = [this.response.statusCode, this.response.getHeaders()];
    this.#fail(new AnsweredElsewhere());
    this.release({ hasFailed: true });
    setHeaders(this.response, headers);
    this.response.status(status).end(...(parameters as []));
  }

  #fail(error: unknown): void {
    this.#ending.fail(error);
    this.#notifyStreams("close");
  }

  /** pipe() ends the response neither after its source's error nor after a disconnect. */
  readonly #watch = (source: Readable): void => {
    this.#isStreamed = true;
    finished(source, { writable: false }, (error) => error && this.#fail(error));
    this.response.once("close", () => this.#ending.hasResponded || this.#fail(new Error("the client disconnected")));
  };

  /** pipeline() waits for these events, which would follow the commit. Other listeners get only the real ones. */
  #notifyStreams(...events: string[]): void {
    const added = (event: string) => this.response.listeners(event).filter((one) => !this.#listeners.has(one));
    // Only streams listen for a response's errors.
    if (added("error").length === 0) return;
    for (const event of events) {
      for (const listener of added(event) as (() => void)[]) {
        // The names that Node.js and the package end-of-stream give to theirs.
        if (listener.name !== `on${event}`) continue;
        this.response.off(event, listener);
        process.nextTick(() => listener.call(this.response));
      }
    }
  }
}
