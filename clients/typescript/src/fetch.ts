import { serve } from "./endpoint.js";
import { type HttpRequest, type HttpResponse, readBody } from "./http.js";
import { type IdempotentOptions, runOnce } from "./idempotency.js";
import type { Service } from "./service.js";

/** The sidecar's endpoint. Route GET, HEAD and POST to it. */
export function events<Tx extends object>(service: Service<Tx>): (request: Request) => Promise<Response> {
  return async (request) => toResponse(await serve(service, await fromRequest(request)));
}

/** Makes a route take effect once for each `Idempotency-Key`. The framework's further arguments follow `tx`. */
export function idempotent<Tx extends object, Rest extends unknown[] = []>(
  service: Service<Tx>,
  route: (request: Request, tx: Tx, ...rest: Rest) => Response | PromiseLike<Response>,
  { caller }: IdempotentOptions<Request> = {},
): (request: Request, ...rest: Rest) => Promise<Response> {
  return async (request, ...rest) => {
    const read = await fromRequest(request);
    const { url, method, headers } = request;
    const copy = () => new Request(url, { method, headers, body: read.body?.length ? read.body : null });
    const response = await runOnce(service, read, await caller?.(request), async (tx) => {
      const own = await route(copy(), tx, ...rest);
      return { status: own.status, headers: [...own.headers], body: Buffer.from(await own.arrayBuffer()) };
    });
    return toResponse(response);
  };
}

async function fromRequest(request: Request): Promise<HttpRequest> {
  if (request.bodyUsed) throw new TypeError("the request's body was already read; let middleware read a clone");
  const { pathname, search } = new URL(request.url);
  const header = (name: string) => request.headers.get(name) ?? undefined;
  return { method: request.method, target: pathname + search, header, body: await readBody(request.body) };
}

function toResponse({ status, headers, body }: HttpResponse): Response {
  return new Response(body.length > 0 ? body : null, { status, headers });
}
