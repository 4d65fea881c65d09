// Results that report a failure. With `return` in place of `throw`, the event would count as handled.

import { types } from "node:util";

class FailedResponse extends Error {
  override name = "FailedResponse";
}

// An error of another realm, as in Jest, is no instance of this Error.
const isError = (value: unknown): value is Error => value instanceof Error || types.isNativeError(value);

/** Also accepts that of undici and node-fetch. */
export function isResponse(value: unknown): value is Response {
  return value instanceof Response || Object.prototype.toString.call(value) === "[object Response]";
}

export function unlessError(result: unknown): unknown {
  if (isError(result)) throw result;
  return result;
}

/** Throws the error that a result is, or holds outside the fields that are `stored`. */
export function throwErrorIn(result: unknown, stored: string[] = []): void {
  for (const part of partsOf(result, stored)) unlessError(part);
}

/** Like `throwErrorIn`, for a response. With `onGone`, 404 and 410 are no failures. */
export function throwFailedResponseIn(result: unknown, stored: string[], onGone?: (status: number) => void): void {
  for (const { status } of partsOf(result, stored).filter(isResponse)) {
    if (onGone && (status === 404 || status === 410)) onGone(status);
    else if (status >= 400 || status === 0) {
      throw new FailedResponse(`the function returned a response with the status ${status}`);
    }
  }
}

/** The result and its members. A deeper error, such as one of Promise.allSettled(), is ignored on purpose. */
function partsOf(result: unknown, stored: string[]): unknown[] {
  if (typeof result !== "object" || !result || ArrayBuffer.isView(result)) return [result];
  const names = [...Object.keys(result), "error"].filter((name) => !stored.includes(name));
  return [result, ...names.map((name) => memberOf(result, name))];
}

function memberOf(result: object, name: string): unknown {
  try {
    return Reflect.get(result, name);
  } catch {
    // In some libraries, a success throws when it is asked for its error.
    return undefined;
  }
}

/** False if the function certainly ignores its arguments. A wrapper has the length 0 too. */
export function takesArguments(work: (...parameters: never[]) => unknown): boolean {
  return work.length > 0 || /^[^(]*\(\s*[^\s)]|\barguments\b/.test(work.toString());
}
