// In `{ preParsing: authenticate, ...idempotent(…) }`, properties for our hooks would replace the application's.
// So they are added when the route is registered.

import { subscribe } from "node:diagnostics_channel";
import type { FastifyInstance } from "fastify";

type Hooks = Record<"preParsing" | "onSend", unknown[]>;

const HOOKS = Symbol("malote.hooks");
let hasSeenInstance = false;

subscribe("fastify.initialization", (message) => {
  hasSeenInstance = true;
  (message as { fastify: FastifyInstance }).fastify.addHook("onRoute", (route) => {
    for (const [name, hooks] of Object.entries<unknown[]>(Reflect.get(route, HOOKS) ?? {})) {
      Reflect.set(route, name, [...new Set([Reflect.get(route, name) ?? [], hooks].flat())]);
    }
  });
});

export function withHooks<Options extends object>(options: Options, hooks: Hooks): Options {
  for (const [name, value] of Object.entries(hooks)) {
    // An instance that is older than this module finds the hooks only as ordinary properties.
    Object.defineProperty(options, name, { value, enumerable: !hasSeenInstance, writable: true, configurable: true });
  }
  const own = options as Hooks;
  return Object.defineProperty(options, HOOKS, {
    enumerable: true,
    get: (): Hooks => ({ preParsing: own.preParsing, onSend: own.onSend }),
  });
}
