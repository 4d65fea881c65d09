import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { CommandOptions } from "./declaration.js";
import { parse, stringify } from "./json.js";
import { isKey, type Key, type MessageType } from "./message.js";

/** The argument of `reply_later_checked`: the command's key, for each reply that has the same key field. */
export async function replyKeys(
  { keyField, keyedBy }: MessageType,
  data: unknown,
  { done, refused }: CommandOptions,
): Promise<string | undefined> {
  const key: unknown = keyField && Reflect.get(Object(data), keyField);
  if (!keyField || !isKey(key)) return undefined;
  const keys: Record<string, unknown> = {};
  for (const reply of [done, refused]) {
    if (reply?.keyField !== keyField || reply.keyedBy !== keyedBy) continue;
    const field = (reply.schema as { shape?: Record<string, StandardSchemaV1> }).shape?.[keyField];
    const value = field ? await written(field, key) : key;
    if (value !== undefined) keys[reply.type] = { [keyField]: value };
  }
  return Object.keys(keys).length > 0 ? stringify(keys) : undefined;
}

/** The reply may give the field another type, or normalize it. Undefined if no single value stands for the key. */
async function written(field: StandardSchemaV1, key: Key): Promise<unknown> {
  const read = async (value: Key) => {
    const result = await field["~standard"].validate(parse(stringify(value)));
    return result.issues ? undefined : result.value;
  };
  const text = String(key);
  for (const spelling of [key, text, ...(/^-?\d+$/.test(text) ? [BigInt(text)] : [])]) {
    const value = await read(spelling);
    if (isKey(value)) return (await read(value)) === value ? value : undefined;
  }
  return undefined;
}
