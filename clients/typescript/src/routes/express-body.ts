// The bytes by which repeats are compared, after middleware has read the request.

import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import type { Request } from "express";
import { UsageError } from "../errors.js";

type Upload = Partial<Record<"fieldname" | "originalname" | "mimetype" | "destination" | "path", string>> & {
  buffer?: Buffer;
};

const consumed = () =>
  new UsageError(
    "middleware has consumed the request's body; keep its bytes in request.rawBody, " +
      "or parse a form with multer's memory or disk storage",
  );

export function keptBytes({ rawBody, body }: Request & { rawBody?: unknown }): [Buffer] | undefined {
  const bytes = [rawBody, body].find((one) => Buffer.isBuffer(one));
  return bytes && [bytes];
}

/** Behind a parser, requests are the same if the route sees the same body and files. */
export async function serializedBody(request: Request): Promise<[Buffer]> {
  const { body, file, files } = request as { body: unknown; file?: Upload; files?: Record<string, Upload | Upload[]> };
  if (body === undefined) throw consumed();
  if (!request.is("multipart")) return [Buffer.from(JSON.stringify(body))];
  // Multer's body has no prototype. Another parser may keep files where they would not be compared.
  if (!file && !files && Object.getPrototypeOf(body) !== null) throw consumed();
  const uploads = [file ?? [], ...Object.values(files ?? {})].flat();
  return [Buffer.from(JSON.stringify([body, await Promise.all(uploads.map(describe))]))];
}

async function describe({ fieldname, originalname, mimetype, buffer, destination, path }: Upload): Promise<unknown> {
  const content = buffer ? [buffer] : destination && path && createReadStream(path);
  if (!content) throw consumed();
  const hash = createHash("sha256");
  for await (const chunk of content) hash.update(chunk as Buffer);
  return [fieldname, originalname, mimetype, hash.digest("hex")];
}
