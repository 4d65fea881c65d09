// Requests and responses, independent of any framework.

import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";

export type HeaderList = [name: string, value: string][];

export interface HttpRequest {
  method: string;
  /** The path with its query. */
  target: string;
  header(name: string): string | undefined;
  /** Undefined if it exceeds the limit. */
  body: Buffer | undefined;
}

export interface HttpResponse {
  status: number;
  headers: HeaderList;
  body: Buffer;
}

const MAX_BODY = 8 * 1024 * 1024;

export function respond(
  status: number,
  headers: Record<string, string> = {},
  body: Buffer = Buffer.alloc(0),
): HttpResponse {
  return { status, headers: Object.entries(headers), body };
}

/** Discards the rest of an oversized body: closing the stream would reset the connection before the response. */
export async function readBody(
  stream: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | null,
  onExcess?: () => void,
): Promise<Buffer | undefined> {
  const chunks = [];
  let size = 0;
  for await (const chunk of stream ?? []) {
    size += chunk.length;
    if (size <= MAX_BODY) chunks.push(chunk);
    else onExcess?.();
  }
  return size <= MAX_BODY ? Buffer.concat(chunks) : undefined;
}

/** A withheld body. The limit stops an endless stream; the database has a lower one for what it stores. */
export class ResponseBody {
  readonly #chunks: Buffer[] = [];
  #size = 0;

  add(chunk: string | Uint8Array, encoding?: BufferEncoding): void {
    const bytes = typeof chunk === "string" ? Buffer.from(chunk, encoding) : Buffer.from(chunk);
    this.#size += bytes.length;
    if (this.#size > MAX_BODY) throw new RangeError("the response of an idempotent route is limited to 1 MiB");
    this.#chunks.push(bytes);
  }

  bytes(): Buffer {
    return Buffer.concat(this.#chunks);
  }
}

export async function readResponse(stream: AsyncIterable<string | Uint8Array> | null): Promise<Buffer> {
  const body = new ResponseBody();
  for await (const chunk of stream ?? []) body.add(chunk);
  return body.bytes();
}

export function fromNode(request: IncomingMessage & { originalUrl?: string }, body: Buffer | undefined): HttpRequest {
  const { method = "", url = "/", originalUrl: target = url, headers } = request;
  return { method, target, body, header: (name) => headers[name]?.toString() };
}

type NodeHeaders = Record<string, OutgoingHttpHeaders[string]>;

/** A route's own headers. Those of earlier middleware, such as a request ID, must not be replayed. */
export function addedHeaders(before: NodeHeaders, after: NodeHeaders): HeaderList {
  return Object.entries(after)
    .filter(([name, value]) => String(value) !== String(before[name]))
    .flatMap(([name, values = []]) => [values].flat().map((value): [string, string] => [name, String(value)]));
}

export function groupHeaders(headers: HeaderList): Record<string, string | string[]> {
  const grouped = new Map<string, string | string[]>();
  for (const [name, value] of headers) {
    const earlier = grouped.get(name);
    grouped.set(name, earlier === undefined ? value : [earlier, value].flat());
  }
  return Object.fromEntries(grouped);
}
