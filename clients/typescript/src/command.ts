// Commands, and the replies that are derived from them.

import type { StandardSchemaV1 } from "@standard-schema/spec";
import { UsageError } from "./errors.js";
import { type JsonSchema, message, type Message, type MessageOptions, type MessageType } from "./message.js";
import { NO_FIELDS, REASON } from "./schemas.js";

/** A command without reply types of its own. */
export interface DerivedCommand<Name extends string, Input, Data, Result = void, Done = object> extends MessageType<
  Name,
  Input,
  Data
> {
  readonly replies: {
    done: MessageType<string, never, Done>;
    refused: MessageType<string, { reason: string }, { reason: string }>;
  };
  /** Creates the reply for `sendReply` or a test. */
  readonly done: (result: Result) => Message;
  /** A handler that returns it commits its writes, unlike with `Refuse`. */
  readonly refused: (reason: string) => Message;
}

export type AnyDerivedCommand = DerivedCommand<string, unknown, unknown, object | void, unknown>;

/** Defines a saga's command, and derives its replies. Its handler returns the `result`, if any, or throws `Refuse`. */
export function command<Name extends string, Input, Data, Result = void, Done = object>(
  type: Name,
  schema: StandardSchemaV1<Input, Data>,
  options: MessageOptions<NoInfer<Data>> & { result?: StandardSchemaV1<Result, Done>; done?: never; refused?: never },
): DerivedCommand<Name, Input, Data, Result, Done>;
/** Defines the type of a saga's command. A participant can pass its `replies` to `service.command`. */
export function command<
  Name extends string,
  Input,
  Data,
  Done extends MessageType,
  Refused extends MessageType = never,
>(
  type: Name,
  schema: StandardSchemaV1<Input, Data>,
  options: MessageOptions<NoInfer<Data>> & { done: Done; refused?: Refused },
): MessageType<Name, Input, Data> & { readonly replies: { done: Done; refused?: Refused } };
export function command<Data>(
  type: string,
  schema: StandardSchemaV1<unknown, Data>,
  given: MessageOptions<Data> & { done?: MessageType; refused?: MessageType; result?: StandardSchemaV1 },
): MessageType {
  const { done, refused, result, ...options } = given;
  // After a circular import, "done" is present but undefined.
  if (!done && ("done" in given || refused)) throw new UsageError(`${type} needs the option "done"`);
  if (done && result) throw new UsageError(`${type} has both "done" and "result"; remove one`);
  const own = message(type, schema, options);
  if (done) return Object.assign(own, { replies: { done, refused } });
  const topic = derive(options.topic ?? type, "replies");
  return withReplies(own, (word) => derive(type, word), topic, result && { schema: result });
}

/** The type that has created a reply, since the versions of a saga may have different results under one name. */
export const replyTypes = new WeakMap<Message, MessageType>();

const derive = (name: string, word: string) => name.replace(/(\.v\d+)?$/, `.${word}$1`);

/** @internal */
export function withReplies(
  type: MessageType<string, unknown>,
  nameOf: (word: string) => string,
  topic: string,
  result: { schema: StandardSchemaV1; jsonSchema?: JsonSchema; derived?: "changes" } | undefined,
): AnyDerivedCommand {
  // The database gives a reply its command's key, so this one is never sent.
  const options = { topic, keyedBy: type.keyedBy, key: () => "reply" };
  const done = message(nameOf("done"), result?.schema ?? NO_FIELDS, { ...options, jsonSchema: result?.jsonSchema });
  const refused = message(nameOf("refused"), REASON, options);
  Object.assign(done, { derived: result ? (result.derived ?? "result") : "empty" });
  Object.assign(refused, { derived: "refusal" });
  return Object.assign(type, {
    replies: { done, refused },
    done(data: object | void) {
      const reply = done(data ?? {});
      replyTypes.set(reply, done);
      return reply;
    },
    refused: (reason: string) => refused({ reason }),
  });
}
