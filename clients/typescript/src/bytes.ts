// Events whose payload malote does not parse.

import { isUint8Array } from "node:util/types";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { refuseUnknown, Reject } from "./errors.js";
import { decode, encode, keyOf, message, type MessageOptions, type MessageType } from "./message.js";

/** The content of an event whose type is defined with `bytes`. A handler gets a `Buffer`. */
export interface Bytes<Data extends Uint8Array = Buffer> {
  /** The ordering key. */
  key: string;
  data: Data;
  /** Such as "application/x-protobuf". An event that was sent without one has "application/json". */
  contentType: string;
}

export type BytesOptions = Pick<MessageOptions<Bytes>, "topic" | "keyedBy">;

const schema: StandardSchemaV1<Bytes<Uint8Array>, Bytes> = {
  "~standard": {
    version: 1,
    vendor: "malote",
    validate(value) {
      const { key, data, contentType } = Object(value) as Record<string, unknown>;
      const invalid = (field: string) => ({ issues: [{ message: "invalid", path: [field] }] });
      if (typeof key !== "string") return invalid("key");
      if (!isUint8Array(data)) return invalid("data");
      if (typeof contentType !== "string" || !contentType.trim()) return invalid("contentType");
      return { value: { key, data: Buffer.from(data), contentType } };
    },
  },
};

/**
 * Defines a type of event whose payload malote does not parse, such as Avro or Protobuf.
 *
 * Its JSON Schema is empty, and it cannot be a saga's command, reply or signal.
 */
export function bytes<Name extends string>(
  type: Name,
  { topic, keyedBy, ...rest }: BytesOptions = {},
): MessageType<Name, Bytes<Uint8Array>, Bytes> {
  refuseUnknown(rest);
  // `malote check` refuses a missing schema, but not an empty one.
  return Object.assign(message(type, schema, { key: "key", topic, keyedBy, jsonSchema: {} }), {
    isBytes: true as const,
  });
}

/** Like `encode`. Bytes are returned in Base64, with the header of their content type. */
export async function encodeEvent(
  type: MessageType,
  input: unknown,
): Promise<{ payload: string; key: string; headers?: Record<string, string> }> {
  if (!type.isBytes) return encode(type, input);
  const given = (await decode(type, input)) as Bytes;
  const headers = { datacontenttype: given.contentType };
  return { payload: given.data.toString("base64"), key: keyOf(type, given), headers };
}

export function bytesOf(
  event: { key: string | undefined; data: unknown; attributes: Readonly<Record<string, string | undefined>> },
  base64 = "",
): Bytes {
  const { key = "", data, attributes } = event;
  if (data !== undefined)
    throw new Reject("the sidecar did not send the payload as bytes; update its declaration file");
  return { key, data: Buffer.from(base64, "base64"), contentType: attributes.datacontenttype ?? "application/json" };
}
