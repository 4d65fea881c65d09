import type { OutgoingHttpHeaders } from "node:http";
import type { Readable } from "node:stream";
import type { Request, RequestHandler, Response } from "express";
import { serve } from "./endpoint.js";
import { UsageError } from "./errors.js";
import { addedHeaders, fromNode, groupHeaders, type HttpResponse, readBody, respond } from "./http.js";
import { type IdempotentOptions, runOnce } from "./idempotency.js";
import type { Service } from "./service.js";

/** The sidecar's endpoint: `app.all("/events", events(service))`. */
export function events<Tx extends object>(service: Service<Tx>): RequestHandler {
  return handler(async (request) => {
    const raw = request.readableDidRead ? keptBytes(request) : request;
    if (raw) return serve(service, fromNode(request, await readBody(raw)));
    service.log("refused a request: a body parser has consumed the signed bytes; add this route before the parser");
    return respond(415);
  });
}

/** Makes a route take effect once for each `Idempotency-Key`. Its response is sent after the commit. */
export function idempotent<Tx extends object>(
  service: Service<Tx>,
  route: (request: Request, response: Response, tx: Tx) => unknown,
  { caller }: IdempotentOptions<Request> = {},
): RequestHandler {
  return handler(async (request, response) => {
    const isParsed = request.readableDidRead;
    const body = await readBody(isParsed ? (keptBytes(request) ?? serializedBody(request)) : request);
    if (!isParsed && body?.length) request.body = body;
    const run = (tx: Tx) => capture(response, () => route(request, response, tx));
    return runOnce(service, fromNode(request, body), await caller?.(request), run);
  });
}

function handler(answer: (request: Request, response: Response) => Promise<HttpResponse>): RequestHandler {
  return (request, response, next) => {
    const send = ({ status, headers, body }: HttpResponse) => {
      setHeaders(response, groupHeaders(headers));
      response.status(status).end(body);
    };
    answer(request, response).then(send).catch(next);
  };
}

function keptBytes({ rawBody, body }: Request & { rawBody?: unknown }): [Buffer] | undefined {
  const bytes = [rawBody, body].find((one) => Buffer.isBuffer(one));
  return bytes && [bytes];
}

/** Behind a parser, requests are the same if the route sees the same body. */
function serializedBody(request: Request): [Buffer] {
  if (request.body === undefined || request.is("multipart")) {
    throw new UsageError("middleware has consumed the request's body; keep its bytes in request.rawBody");
  }
  return [Buffer.from(JSON.stringify(request.body))];
}

function setHeaders(response: Response, headers: OutgoingHttpHeaders): void {
  for (const [name, value] of Object.entries(headers)) if (value !== undefined) response.setHeader(name, value);
}

/** Returns what the route sends, and leaves `response` as it was, for an error handler. */
async function capture(response: Response, route: () => unknown): Promise<HttpResponse> {
  const before = structuredClone(response.getHeaders());
  const chunks: Uint8Array[] = [];
  let ended = false;
  const write = (...parameters: unknown[]) => {
    const [chunk, encoding] = parameters.filter((parameter) => typeof parameter !== "function");
    if (ended && chunk) throw new UsageError("the route has already sent its response");
    if (chunk)
      chunks.push(
        typeof chunk === "string" ? Buffer.from(chunk, encoding as BufferEncoding) : Buffer.from(chunk as Uint8Array),
      );
    const callback = parameters.at(-1);
    if (typeof callback === "function") process.nextTick(callback);
    return true;
  };
  const buffered = {
    statusCode: response.statusCode,
    write,
    flushHeaders() {},
    end(...parameters: unknown[]) {
      ended = write(...parameters);
      return response;
    },
    writeHead(status: number, ...rest: (string | OutgoingHttpHeaders)[]) {
      const headers = rest.find((parameter) => typeof parameter === "object");
      if (Array.isArray(headers)) throw new UsageError("pass the headers of an idempotent route as an object");
      setHeaders(response, headers ?? {});
      return response.status(status);
    },
  };
  // A pipeline would wait for the response's end, which waits for the commit.
  const refuseStream = (source: Readable) => {
    source.unpipe(response);
    throw new UsageError("an idempotent route cannot stream its response");
  };
  const original = Object.fromEntries(
    Object.keys(buffered).map((name) => [name, Reflect.get(response, name) as unknown]),
  );
  Object.assign(response, buffered).on("pipe", refuseStream);
  try {
    await route();
    if (!ended) throw new UsageError("an idempotent route must send its response before it returns");
    return {
      status: response.statusCode,
      headers: addedHeaders(before, response.getHeaders()),
      body: Buffer.concat(chunks),
    };
  } finally {
    Object.assign(response, original).off("pipe", refuseStream);
    for (const name of response.getHeaderNames()) response.removeHeader(name);
    setHeaders(response, before);
  }
}
