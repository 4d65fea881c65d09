import { brand } from "./copies.js";

/** Makes the event a dead letter without further attempts. Operators see the message, so omit personal data. */
export class Reject extends Error {
  override name = "Reject";
}

/** Refuses a function step, or a command with derived replies, and rolls back its writes. Operators see the reason. */
export class Refuse extends Error {
  override name = "Refuse";

  constructor(readonly reason: string) {
    super(reason);
  }
}

/** Delivers the event again after a delay of 1 s to 1 h, without using an attempt. */
export class Defer extends Error {
  override name = "Defer";
  readonly seconds: number;

  constructor({ seconds }: { seconds: number }) {
    if (!Number.isFinite(seconds)) throw new RangeError("seconds must be a finite number");
    super(`deferred by ${seconds} s`);
    this.seconds = seconds;
  }
}

/** The library was called incorrectly. */
export class UsageError extends Error {
  override name = "UsageError";
}

/** A payload does not match its schema, or has no exact JSON representation. */
export class InvalidMessage extends Error {
  override name = "InvalidMessage";
}

export class MissingAwait extends UsageError {
  override name = "MissingAwait";

  constructor(problem = "the function returned while its transaction was still in use") {
    super(`${problem}; await every query and publish call`);
  }
}

export class TransactionEnded extends UsageError {
  override name = "TransactionEnded";

  constructor() {
    super("the transaction has ended; await all its work, and do not commit or roll it back yourself");
  }
}

export class NoHandler extends Error {
  override name = "NoHandler";
}

/** No saga has the key, or no command is pending under the reference. The transaction is aborted. */
export class NotFound extends Error {
  override name = "NotFound";
}

/** The instance's version of the saga never waits for the signal. The transaction is aborted. */
export class UnknownSignal extends Error {
  override name = "UnknownSignal";
  /** The SQLSTATE. */
  readonly code = "22023";
}

brand({ Reject, Refuse, Defer, UsageError, InvalidMessage, MissingAwait, TransactionEnded, NotFound, UnknownSignal });

export type Log = (message: string, error?: unknown) => void;

export function className(error: unknown): string {
  if (!(error instanceof Error)) return "Error";
  // Minifiers rename classes, but many subclasses do not set a name.
  return (/^error$/i.test(error.name) ? error.constructor.name : error.name) || "Error";
}

/** Without a type checker, a misspelt option would be ignored. */
export function refuseUnknown(rest: object): void {
  for (const name of Object.keys(rest)) throw new UsageError(`unknown option "${name}"`);
}
