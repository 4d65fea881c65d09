import type { OutgoingHttpHeaders } from "node:http";
import { finished, type Readable } from "node:stream";
import type { NextFunction, Request, Response } from "express";
import { UsageError } from "../errors.js";
import { addedHeaders, type HttpResponse, ResponseBody } from "../http.js";
import { AnsweredElsewhere, Ending, revocable } from "./ending.js";

// The patched methods stay own properties of the response, so they are revoked too.
const HEADER_WRITERS = ["setHeader", "setHeaders", "appendHeader", "removeHeader"];

export function setHeaders(response: Response, headers: OutgoingHttpHeaders): void {
  for (const [name, value] of Object.entries(headers)) if (value !== undefined) response.setHeader(name, value);
}

/** Buffers whatever is written to a response until `release`. */
export class HeldResponse {
  readonly #ending = new Ending();
  readonly #body = new ResponseBody();
  readonly #headers: OutgoingHttpHeaders;
  readonly #listeners: Set<unknown>;
  readonly #view: Response;
  readonly #revoke: () => void;
  #restore: (() => void) | undefined;
  #errorStatus: number | undefined;
  #isStreamed = false;

  constructor(
    private readonly request: Request & { timedout?: boolean },
    private readonly response: Response,
  ) {
    if (response.headersSent || request.timedout) throw new AnsweredElsewhere();
    this.#headers = structuredClone(response.getHeaders());
    this.#listeners = new Set(["error", "finish", "close"].flatMap((event) => response.rawListeners(event)));
    [this.#view, this.#revoke] = revocable(response, HEADER_WRITERS);

    // The response itself is patched, because middleware keeps references to it.
    const methods = this.#methods();
    const original = Object.keys(methods).map((name) => [name, Reflect.get(response, name) as unknown] as const);
    const [{ next }, { statusCode }] = [request, response];
    Object.assign(response, methods).on("pipe", this.#watch);
    // render(), sendFile() and format() report their errors here.
    request.next = next && this.#intercepting(next);
    this.#restore = () => {
      Object.assign(response, Object.fromEntries(original), { statusCode }).off("pipe", this.#watch);
      request.next = next;
      if (response.headersSent) return;
      for (const name of response.getHeaderNames()) response.removeHeader(name);
      setHeaders(response, this.#headers);
    };
  }

  /** Returns what the route sends, once it has both returned and ended its response. */
  async capture(route: (response: Response, next: NextFunction) => unknown, next: NextFunction): Promise<HttpResponse> {
    await route(this.#view, this.#intercepting(next));
    await this.#ending.wait();
    if (this.request.timedout) throw new AnsweredElsewhere();
    return {
      status: this.#errorStatus ?? this.response.statusCode,
      headers: addedHeaders(this.#headers, this.response.getHeaders()),
      body: this.#body.bytes(),
    };
  }

  /** Leaves the response as it was, and out of the route's reach. */
  release(): void {
    this.#revoke();
    this.#restore?.();
    this.#restore = undefined;
  }

  #intercepting(next: NextFunction): NextFunction {
    return (error?: unknown) => {
      if (error && error !== "route" && error !== "router") this.#fail(error);
      else if (this.#restore) next(error);
    };
  }

  #methods(): object {
    const { request, response } = this;
    const end = (receiver: Response, parameters: unknown[]) => {
      const isTimeout = receiver !== this.#view && (response.statusCode >= 500 || request.timedout);
      if (isTimeout && !this.#isStreamed) this.#sendNow(parameters);
      else this.#end(parameters);
      return receiver;
    };
    return {
      flushHeaders() {},
      writeHead(this: Response, status: number, ...rest: (string | OutgoingHttpHeaders)[]) {
        const headers = rest.find((parameter) => typeof parameter === "object");
        if (Array.isArray(headers)) throw new UsageError("pass the headers of an idempotent route as an object");
        setHeaders(response, headers ?? {});
        response.statusCode = status;
        return this;
      },
      write: (...parameters: unknown[]) => {
        this.#isStreamed = true;
        return this.#write(parameters);
      },
      end(this: Response, ...parameters: unknown[]) {
        return end(this, parameters);
      },
      destroy: (error: unknown = new Error("the response was destroyed")) => {
        this.#fail(error);
        return this.#view;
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
    if (this.response.statusCode >= 400) this.#errorStatus ??= this.response.statusCode;
    if (!this.#ending.hasResponded) this.#ending.respond();
    if (this.#isStreamed) this.#notifyStreams("finish", "close");
  }

  /** A timeout's answer does not wait for the route. */
  #sendNow(parameters: unknown[]): void {
    const [status, headers] = [this.response.statusCode, this.response.getHeaders()];
    this.#fail(new AnsweredElsewhere());
    this.release();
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

  /** pipeline() waits for these events, which would follow the commit. Earlier listeners get only the real ones. */
  #notifyStreams(...events: string[]): void {
    const added = (event: string) => this.response.rawListeners(event).filter((one) => !this.#listeners.has(one));
    // Only streams listen for a response's errors.
    if (added("error").length === 0) return;
    for (const event of events) {
      for (const listener of added(event) as (() => void)[]) {
        this.response.off(event, listener);
        process.nextTick(() => listener.call(this.#view));
      }
    }
  }
}
