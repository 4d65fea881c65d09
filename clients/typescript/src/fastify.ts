import { Readable } from "node:stream";
import type {
  FastifyPluginCallback,
  FastifyReply,
  FastifyRequest,
  RequestPayload,
  RouteGenericInterface,
} from "fastify";
import { serve } from "./endpoint.js";
import { UsageError } from "./errors.js";
import { addedHeaders, fromNode, groupHeaders, type HttpResponse, readBody } from "./http.js";
import { type IdempotentOptions, runOnce } from "./idempotency.js";
import type { Service } from "./service.js";

/** The sidecar's endpoint: `app.register(events(service))`. Other routes keep their parsers and limits. */
export function events<Tx extends object>(service: Service<Tx>, path = "/events"): FastifyPluginCallback {
  return (app, _options, done) => {
    app.removeAllContentTypeParsers();
    app.addContentTypeParser("*", (_request, stream, parsed) => parsed(null, stream));
    app.all<{ Body?: Readable }>(path, async (request, reply) => {
      const { status, headers, body } = await serve(
        service,
        fromNode(request.raw, await readBody(request.body ?? null)),
      );
      return reply
        .code(status)
        .headers(groupHeaders(headers))
        .send(body.length > 0 ? body : undefined);
    });
    done();
  };
}

/** Options of a route. Spread them to add others, such as `schema`. */
export interface IdempotentRoute<Route extends RouteGenericInterface> {
  preParsing: (request: unknown, reply: object, stream: RequestPayload) => Promise<RequestPayload>;
  handler: (request: FastifyRequest<Route>, reply: FastifyReply) => Promise<unknown>;
  onSend: (request: unknown, reply: object, payload: unknown) => Promise<unknown>;
}

/** Makes a route take effect once for each `Idempotency-Key`. Its response is sent after the commit. */
export function idempotent<Tx extends object, Route extends RouteGenericInterface = RouteGenericInterface>(
  service: Service<Tx>,
  route: (request: FastifyRequest<Route>, reply: FastifyReply, tx: Tx) => unknown,
  { caller }: IdempotentOptions<FastifyRequest<Route>> = {},
): IdempotentRoute<Route> {
  const bodies = new WeakMap<object, Buffer>();
  const interceptors = new WeakMap<object, (payload: unknown) => Promise<Buffer>>();
  return {
    async preParsing(_request, reply, stream) {
      const body = await readBody(stream);
      if (!body) throw Object.assign(new RangeError("Request body is too large"), { statusCode: 413 });
      bodies.set(reply, body);
      const { receivedEncodedLength } = stream;
      return Object.assign(Readable.from([body], { objectMode: false }), { receivedEncodedLength });
    },

    async handler(request, reply) {
      if (!bodies.has(reply)) throw new UsageError("the route's options replace the hook preParsing of idempotent()");
      const before = structuredClone(reply.getHeaders());
      let isHeld = false;
      const run = async (tx: Tx): Promise<HttpResponse> => {
        const payload = await capture(reply, () => route(request, reply, tx));
        // Fastify serializes the payload, and onSend holds it until the commit.
        const body = await new Promise((resolve, reject) => {
          interceptors.set(reply, (serialized) => {
            isHeld = true;
            resolve(serialized ?? "");
            return committed;
          });
          reply.raw.once(
            "finish",
            () => isHeld || reject(new UsageError("the hook onSend of idempotent() did not run")),
          );
          void reply.send(payload);
        });
        if (typeof body !== "string" && !Buffer.isBuffer(body))
          throw new UsageError("an idempotent route cannot stream its response");
        return { status: reply.statusCode, headers: addedHeaders(before, reply.getHeaders()), body: Buffer.from(body) };
      };
      const outcome = runOnce(service, fromNode(request.raw, bodies.get(reply)), await caller?.(request), run);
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

    async onSend(_request, reply, payload) {
      const intercept = interceptors.get(reply);
      interceptors.delete(reply);
      return intercept ? await intercept(payload) : payload;
    },
  };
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
