// Errors of pg, Drizzle and Prisma, which quote rows and parameters.

import { className, NotFound, UnknownSignal } from "./errors.js";

interface DriverError extends Partial<Error> {
  code?: string;
  originalCode?: string;
  originalMessage?: string;
  routine?: string;
  constraint?: unknown;
  cause?: DriverError;
  meta?: DriverError & { driverAdapterError?: DriverError };
}

const OWN = Symbol.for("malote.ownStatement");
const RAISE = "exec_stmt_raise";
/** The SQLSTATEs whose built-in messages name only objects of the schema. */
const WITHOUT_VALUES = /^(08|2[358]|3|40|42(?!601)|5)/;
const KEPT = ["name", "code", "severity", "schema", "table", "column", "dataType"];

/** Drizzle and Prisma wrap the server's error. */
function serverError(error: unknown): DriverError | undefined {
  const layers = new Set([error as DriverError | undefined]);
  for (const layer of layers) layers.add(layer?.meta?.driverAdapterError ?? layer?.meta ?? layer?.cause);
  return [...layers].findLast((layer) => layer?.originalCode ?? layer?.code);
}

export function sqlState(error: unknown): string | undefined {
  const server = serverError(error);
  return server?.originalCode ?? server?.code;
}

export const isLockTimeout = (error: unknown): boolean => sqlState(error) === "55P03";

/** Whether the server has answered with an error, other than the end of the connection. Node's and Prisma's codes are no SQLSTATEs. */
export const isServersRefusal = (error: unknown): boolean => /^(?!08|57P|E|P[1-9])\w{5}$/.test(sqlState(error) ?? "");

/** Rethrows the error of one of the library's statements without its parameters, since the application may log it. */
export function rethrowOwn(error: unknown): never {
  const server = serverError(error);
  if (!server) throw error;
  if (server.routine !== RAISE) Reflect.deleteProperty(server, "detail");
  Reflect.deleteProperty(server, "where");
  Reflect.defineProperty(server, OWN, { value: true });
  const { originalCode: code = server.code, message = "" } = server;
  if (code === "P0002") throw new NotFound(message);
  if (code === "22023" && message.includes(" never waits for ")) throw new UnknownSignal(message);
  if (code === "25P02") for (const layer of new Set([error as DriverError, server])) explainAbort(layer);
  throw error;
}

/** Changes only the text, so that the error keeps its class and SQLSTATE. */
function explainAbort(error: DriverError): void {
  const hint = "; an earlier SQL error was caught: rethrow it, or use a savepoint";
  const { message = "" } = error;
  error.stack &&= error.stack.replace(message, () => message + hint);
  error.message = message + hint;
  error.originalMessage &&= error.originalMessage + hint;
}

/** Returns the error for a log: itself, or a copy if it is or contains a driver's error. */
export function redact(error: unknown, parents: unknown[] = []): unknown {
  if (!(error instanceof Error) && !Array.isArray(error)) return error;
  if (parents.includes(error)) return "[Circular]";
  if (error instanceof Error && isFromDriver(error)) return withoutValues(error);
  const members: Record<string, unknown> = {};
  let { message = "" } = error as Partial<Error>;
  let isChanged = false;
  for (const name of Object.getOwnPropertyNames(error)) {
    const value: unknown = Reflect.get(error, name);
    const clean = (members[name] = redact(value, [...parents, error]));
    if (Object.is(clean, value)) continue;
    isChanged = true;
    // A wrapper often repeats the message of its cause.
    if (value instanceof Error && clean instanceof Error) message = message.replace(value.message, () => clean.message);
  }
  if (!isChanged) return error;
  return error instanceof Error ? copy(error, message, members) : Object.assign([], members);
}

function isFromDriver(error: Error): boolean {
  const has = (...names: string[]) => names.every((name) => name in error);
  return has("severity", "routine") || has("query", "params") || /^(PrismaClient|DriverAdapter)/.test(error.name);
}

function withoutValues(error: Error): Error {
  const server = serverError(error) ?? {};
  const { originalCode: code = server.code, originalMessage: text = server.message, routine, constraint } = server;
  const isSafe = OWN in server || (routine !== RAISE && WITHOUT_VALUES.test(code ?? ""));
  const message = `${isSafe ? text : "the message is omitted, since it may quote values"}${code ? ` (${code})` : ""}`;
  const cause = error.cause instanceof Error ? redact(error.cause, [error]) : undefined;
  const kept = Object.fromEntries(KEPT.map((name) => [name, Reflect.get(error, name) as unknown]));
  return copy(error, message, { ...kept, constraint, cause });
}

function copy(error: Error, message: string, members: Record<string, unknown>): Error {
  const { message: _message, stack: _stack, ...rest } = members;
  const frames = error.stack?.replace(error.message, "").match(/^ +at .*/gm) ?? [];
  const result = Object.assign(
    new Error(message),
    Object.fromEntries(Object.entries(rest).filter(([, value]) => value !== undefined)),
    { stack: [`${className(error)}: ${message}`, ...frames].join("\n") },
  );
  return Object.setPrototypeOf(result, Object.getPrototypeOf(error) as object) as Error;
}
