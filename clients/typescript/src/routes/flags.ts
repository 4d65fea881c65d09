import type { ServerResponse } from "node:http";

type Flag = "headersSent" | "writableEnded" | "finished";

/** Makes a held response look sent while `isSent` holds. Returns a function that undoes this. */
export function overrideFlags(
  response: ServerResponse,
  isSent: () => boolean,
  isInRoute: () => boolean,
  hasHead = isSent,
): () => void {
  // Node.js closes the connection of a finished response in a graceful shutdown, so only the route sees that flag.
  const restores = [
    override(response, "headersSent", () => isSent() || (hasHead() && isInRoute())),
    override(response, "writableEnded", isSent),
    override(response, "finished", () => isSent() && isInRoute()),
  ];
  return () => restores.forEach((restore) => restore());
}

function override(response: ServerResponse, flag: Flag, isSet: () => boolean): () => void {
  const own = Object.getOwnPropertyDescriptor(response, flag);
  const real = (): unknown => own?.value ?? Reflect.get(Object.getPrototypeOf(response) as object, flag, response);
  Object.defineProperty(response, flag, {
    configurable: true,
    get: () => isSet() || real(),
    set: own && ((value: boolean) => (own.value = value)),
  });
  return () => (own ? Reflect.defineProperty(response, flag, own) : Reflect.deleteProperty(response, flag));
}
