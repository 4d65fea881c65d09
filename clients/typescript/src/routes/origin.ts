// Tells a route's calls on its response from those of a timeout or an error handler.
// A pooled connection's callback has the context that opened the connection, so the status counts too.

import { AsyncLocalStorage } from "node:async_hooks";

interface Response {
  statusCode: number;
}

// A weak reference, because a connection keeps its context.
const current = new AsyncLocalStorage<WeakRef<Response>>();

export function runRoute(response: Response, route: () => unknown): unknown {
  return current.run(new WeakRef(response), route);
}

export function isInRoute(response: Response): boolean {
  return current.getStore()?.deref() === response;
}

export function isTimeout(response: Response, status = response.statusCode): boolean {
  return !isInRoute(response) && (status === 408 || status >= 500);
}

/** Drops the route's calls of `methods`, unless `allows` accepts the status that the response would have. */
export function filterCalls(response: Response, methods: string[], allows: (status: number) => boolean): void {
  for (const name of methods) {
    const method = Reflect.get(response, name) as (...parameters: unknown[]) => unknown;
    Reflect.set(response, name, (...parameters: unknown[]) => {
      const status = ["status", "code", "writeHead"].includes(name) ? Number(parameters[0]) : response.statusCode;
      return !isInRoute(response) || allows(status) ? method.apply(response, parameters) : response;
    });
  }
}
