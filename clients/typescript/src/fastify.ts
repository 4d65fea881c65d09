import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { Readable } from "node:stream";
import type {
  FastifyInstance,
  FastifyPluginCallback,
  FastifyReply,
  FastifyRequest,
  FastifySchema,
  FastifyTypeProvider,
  FastifyTypeProviderDefault,
  RequestPayload,
  RouteGenericInterface,
  RouteHandlerMethod,
  RouteShorthandOptions,
  RouteShorthandOptionsWithHandler,
} from "fastify";
import { serve } from "./endpoint.js";
import { UsageError } from "./errors.js";
import { addedHeaders, fromNode, groupHeaders, type HttpResponse, readBody } from "./http.js";
import { type IdempotentOptions, runOnce } from "./idempotency.js";
import type { Service } from "./service.js";

/** The sidecar's endpoint: `app.register(events(service))`. Other routes keep their parsers and limits. */
export function events<Tx extends object>(
  service: Service<Tx>,
  { url = "/events", ...options }: RouteShorthandOptions & { url?: string } = {},
): FastifyPluginCallback {
  return (app, _options, done) => {
    app.removeAllContentTypeParsers();
    app.addContentTypeParser("*", (_request, stream, parsed) => parsed(null, stream));
    app.all(url, options, async (request, reply) => {
      const { status, headers, body } = await serve(
        service,
        fromNode(request.raw, await readBody((request.body as Readable | undefined) ?? null)),
      );
      return reply
        .code(status)
        .headers(groupHeaders(headers))
        .send(body.length > 0 ? body : undefined);
    });
    done();
  };
}

type RouteOptions<
  Route extends RouteGenericInterface,
  Schema extends FastifySchema,
  Provider extends FastifyTypeProvider,
> = RouteShorthandOptions<Server, IncomingMessage, ServerResponse, Route, unknown, Schema, Provider>;

/** Options of a route. Its hooks must not be replaced. */
export interface IdempotentRoute<Schema, Request> {
  schema?: Schema;
  preParsing: ((request: unknown, reply: object, stream: RequestPayload) => Promise<unknown>)[];
  handler: (request: Request, reply: object) => Promise<never>;
  onSend: ((request: unknown, reply: object, payload: unknown) => Promise<unknown>)[];
}

type RouteRequest<
  Route extends RouteGenericInterface,
  Schema extends FastifySchema,
  Provider extends FastifyTypeProvider,
> = FastifyRequest<Route, Server, IncomingMessage, Schema, Provider>;

/**
 * Makes a route take effect once for each `Idempotency-Key`. Its response is sent after the commit.
 * `options` also takes Fastify's route options, such as `schema` and hooks.
 */
export function idempotent<
  Tx extends object,
  Route extends RouteGenericInterface = RouteGenericInterface,
  const Schema extends FastifySchema = FastifySchema,
  Provider extends FastifyTypeProvider = FastifyTypeProviderDefault,
>(
  service: Service<Tx>,
  route: (
    this: FastifyInstance,
    request: RouteRequest<Route, NoInfer<Schema>, Provider>,
    reply: FastifyReply,
    tx: Tx,
  ) => unknown,
  options?: IdempotentOptions<RouteRequest<Route, NoInfer<Schema>, Provider>> & RouteOptions<Route, Schema, Provider>,
  // The first branch is never taken. It infers Route and Provider from the overload of app.post() that is tried first.
): [Provider] extends [never]
  ? RouteHandlerMethod<Server, IncomingMessage, ServerResponse, Route, unknown, FastifySchema, Provider>
  : IdempotentRoute<Schema, RouteRequest<Route, NoInfer<Schema>, Provider>>;
export function idempotent<Tx extends object>(
  service: Service<Tx>,
  route: (this: FastifyInstance, request: FastifyRequest, reply: FastifyReply, tx: Tx) => unknown,
  { caller, preParsing = [], onSend = [], ...options }: IdempotentOptions<FastifyRequest> & RouteShorthandOptions = {},
): RouteShorthandOptionsWithHandler | RouteHandlerMethod {
  const bodies = new WeakMap<object, { bytes: Buffer; copy: Readable }>();
  const interceptors = new WeakMap<object, (payload: unknown) => Promise<Buffer>>();

  async function keepBody(_request: unknown, reply: object, stream: RequestPayload): Promise<RequestPayload> {
    const bytes = await readBody(stream);
    if (!bytes) throw Object.assign(new RangeError("Request body is too large"), { statusCode: 413 });
    const copy = Readable.from([bytes], { objectMode: false });
    bodies.set(reply, { bytes, copy });
    return Object.assign(copy, { receivedEncodedLength: stream.receivedEncodedLength });
  }

  async function hold(_request: unknown, reply: object, payload: unknown): Promise<unknown> {
    const intercept = interceptors.get(reply);
    interceptors.delete(reply);
    return intercept ? await intercept(payload) : payload;
  }

  return {
    ...options,
    preParsing: [preParsing, keepBody].flat(),
    onSend: [onSend, hold].flat(),
    async handler(request, reply) {
      const kept = bodies.get(reply);
      if (!kept) throw skippedHook("preParsing");
      if (kept.bytes.length > 0 && !kept.copy.readableDidRead && request.body !== kept.copy) {
        throw new UsageError(
          "an idempotent route cannot read request.raw, as @fastify/multipart does; parse the body as a buffer",
        );
      }
      const before = structuredClone(reply.getHeaders());
      let isHeld = false;
      const run = async (tx: Tx): Promise<HttpResponse> => {
        const payload = await capture(reply, () => route.call(this, request, reply, tx));
        // Fastify serializes the payload, and onSend holds it until the commit.
        const body = await new Promise((resolve, reject) => {
          interceptors.set(reply, (serialized) => {
            isHeld = true;
            resolve(serialized ?? "");
            return committed;
          });
          // A response that bypasses the hook is rolled back, so it must not report success.
          const writeHead = reply.raw.writeHead.bind(reply.raw);
          reply.raw.writeHead = (status: number, ...rest: unknown[]) => {
            if (!isHeld) reject(skippedHook("onSend"));
            return writeHead(isHeld ? status : 500, ...(rest as []));
          };
          void reply.send(payload);
        });
        if (typeof body !== "string" && !Buffer.isBuffer(body))
          throw new UsageError("an idempotent route cannot stream its response");
        return { status: reply.statusCode, headers: addedHeaders(before, reply.getHeaders()), body: Buffer.from(body) };
      };
      const outcome = runOnce(service, fromNode(request.raw, kept.bytes), await caller?.(request), run);
      const committed: Promise<Buffer> = outcome.then(
        ({ status, headers, body }) => {
          reset(reply, status, { ...before, ...groupHeaders(headers) });
          return body;
        },
        (error: unknown) => {
          interceptors.delete(reply);
          reset(reply, isHeld ? 500 : reply.statusCode, before);
          throw error;
        },
      );
      await Promise.allSettled([committed]);
      if (isHeld) return reply;
      // Other hooks must not change a stored body again.
      const stored = await committed;
      interceptors.set(reply, () => committed);
      return reply.send(stored.length > 0 ? stored : undefined);
    },
  };
}

function skippedHook(name: string): UsageError {
  return new UsageError(`the hook ${name} of idempotent() did not run; pass your own hooks in its third argument`);
}

/** Returns the payload that the route sends or returns. */
async function capture(reply: FastifyReply, route: () => unknown): Promise<unknown> {
  const payloads: unknown[] = [];
  reply.send = (payload) => {
    if (payloads.push(payload) > 1) throw new UsageError("the route has already sent its response");
    return reply;
  };
  // Awaiting a reply would wait for the response's end, which waits for the commit.
  Reflect.set(reply, "then", undefined);
  try {
    payloads.push(await route());
  } finally {
    for (const name of ["send", "then"]) Reflect.deleteProperty(reply, name);
  }
  const [payload] = payloads;
  if (payload instanceof Error) throw payload;
  if (payload === reply || reply.sent)
    throw new UsageError("an idempotent route must return its payload, or first call reply.send()");
  return payload;
}

function reset(reply: FastifyReply, status: number, headers: ReturnType<FastifyReply["getHeaders"]>): void {
  for (const name of Object.keys(reply.getHeaders())) void reply.removeHeader(name);
  void reply.code(status).headers(headers);
}
