import { randomUUID } from "node:crypto";
import { encodeEvent } from "./bytes.js";
import { dispatch, routeOf } from "./dispatch.js";
import { parse } from "./json.js";
import { decode, type Message } from "./message.js";
import { readRecordHeaders, type RecordHeaders } from "./record-headers.js";
import { isFunctionEffect } from "./replies.js";
import type { Service } from "./service.js";
import { trustedIn, trusting } from "./validated.js";

export { checkSaga, Scenario, type ScenarioResult } from "./saga/scenario.js";

export interface Published extends Message {
  id: string;
  topic: string;
  key: string;
  /** Set for a scheduled message. */
  dueAt: Date | undefined;
  isReply: boolean;
  /** Set if the message has any. */
  recordHeaders?: RecordHeaders;
}

export interface DeliverOptions {
  /** The event's ID, a UUID. A second delivery with the same ID is a duplicate, and returns nothing. */
  id?: string;
  /** CloudEvents attributes for the handler's third argument. `maloteeffectkey` is the key that an effect's undo gets. */
  attributes?: Record<string, string>;
  /** The Kafka record's own headers, for the handler's third argument. */
  recordHeaders?: RecordHeaders;
}

interface Row extends Record<"id" | "type" | "topic" | "key" | "payload", string> {
  due_at: string | null;
  is_reply: boolean;
  content_type?: string;
}

/** malote.test_published, with the payloads of the listed types in Base64. */
const PUBLISHED_WITH_BYTES = `(SELECT coalesce(json_agg(json_build_object(
    'id', id, 'type', type, 'topic', coalesce(topic, type), 'key', coalesce(key, id::text), 'due_at', due_at,
    'content_type', headers ->> 'datacontenttype', 'is_reply', headers ->> 'malotesagaoperation' IS NOT NULL,
    'payload', CASE WHEN to_jsonb(type) <@ $2::text::jsonb THEN encode(payload, 'base64')
                    ELSE convert_from(payload, 'UTF8') END) ORDER BY created_at, seq), '[]')
  FROM (SELECT id, type, topic, key, headers, payload, NULL AS due_at, created_at, seq FROM malote.outbox UNION ALL
        SELECT id, type, topic, key, headers, payload, due_at, created_at, NULL FROM malote.scheduled) AS e
  WHERE headers ->> 'causationid' = $1::text::uuid::text)`;

/** By event ID. strpos spares parsing the headers of other tests' events. */
const RECORD_HEADERS = `(SELECT coalesce(json_object_agg(id, headers ->> 'maloterecordheaders'), '{}')
  FROM (SELECT id, headers FROM malote.outbox UNION ALL SELECT id, headers FROM malote.scheduled) AS e,
       CAST($1::text::uuid AS text) AS cause
  WHERE CASE WHEN strpos(headers::text, cause) > 0 THEN headers ->> 'causationid' = cause END)`;

/**
 * Delivers an event or command without a sidecar, and commits. Returns what the handler published, or throws its error.
 *
 * To run a saga's function, send the message of `saga.commandOf(step)`. For a step with `each`, add `malote_element` to
 * the state. For the function at the end, add `malote_status` and `malote_reason`, and send
 * `{ type: "SAGA.on-end", data }`. The attribute `malotesagaversion` selects a version that has its own functions.
 *
 * The result is one list of all the messages that the handler has produced. For a duplicate, the list is empty.
 */
export async function deliver<Tx extends object>(
  service: Service<Tx>,
  { type, data }: Message,
  { id = randomUUID(), attributes, recordHeaders }: DeliverOptions = {},
): Promise<Published[]> {
  const { name, registry, transactions } = service;
  const select = async (sql: string, ...parameters: string[]) =>
    String(await transactions.run(({ tx }) => transactions.select(tx, sql, ...parameters)));

  const route = routeOf(service, { type, attributes: attributes ?? {} });
  const trusted = route.step ? trustedIn(data, attributes?.malotevalidated) : [];
  const { payload, key, headers } = await encodeEvent(trusting(route.type, trusted), data);
  const sql = `malote.test_token($1::text, $2::text::uuid, $3::text, $4::text, ${route.replies !== undefined})`;
  const token = await select(sql, name, id, type, key);
  const defaults = { id, type, source: "test", time: new Date().toISOString(), partitionkey: key, correlationid: id };
  if (isFunctionEffect(route) && route.step?.isUndo) Object.assign(defaults, { maloteeffectkey: randomUUID() });
  const [json, base64] = route.type.isBytes ? [undefined, payload] : [parse(payload), undefined];
  const event = {
    id,
    type,
    key,
    data: json,
    attributes: { ...defaults, ...attributes, ...headers },
    recordHeaders: readRecordHeaders(JSON.stringify(recordHeaders)),
    trace: {},
  };
  if (!(await dispatch(service, { attempts: [{ event, base64, token, idempotencyKey: id }], isBatch: false })))
    return [];

  const ofBytes = [...registry.emitted.values()].flatMap((one) => (one.type.isBytes ? [one.type.type] : []));
  const all = JSON.parse(
    ofBytes.length > 0
      ? await select(PUBLISHED_WITH_BYTES, id, JSON.stringify(ofBytes))
      : await select("malote.test_published($1::text::uuid)", id),
  ) as Row[];
  // These carry a saga's start, signals and cancellation.
  const rows = all.filter((row) => !row.type.endsWith(".saga-timer.v1"));
  const headersById = JSON.parse(await select(RECORD_HEADERS, id)) as Record<string, string | null>;
  return Promise.all(
    rows.map(async ({ payload: text, due_at, is_reply, content_type: contentType, ...row }) => {
      const known = row.type === route.replies?.done.type ? route.replies.done : registry.emitted.get(row.type)?.type;
      const given = known?.isBytes ? { key: row.key, data: Buffer.from(text, "base64"), contentType } : parse(text);
      const decoded = known ? await decode(trusting(known, is_reply && route.step ? "all" : []), given) : given;
      const own = headersById[row.id] ? { recordHeaders: readRecordHeaders(headersById[row.id]) } : {};
      return { ...row, data: decoded, dueAt: due_at ? new Date(due_at) : undefined, isReply: is_reply, ...own };
    }),
  );
}

/** Stores the service's sagas in a test database, so that they can start without a sidecar. Nothing advances them. */
export async function storeSagas<Tx extends object>({ name, registry, transactions }: Service<Tx>): Promise<void> {
  for (const document of registry.sagas.values()) {
    await transactions.run(({ tx }) => transactions.select(tx, "malote.test_saga($1::text, $2::text)", name, document));
  }
}
