import { createHmac, timingSafeEqual } from "node:crypto";
import type { HttpRequest } from "./http.js";

const TOLERANCE_SECONDS = 300;
// At least 24 bytes, as the sidecar requires.
const SECRET = /^[A-Za-z0-9+/]{32,}={0,2}$/;
const FIX = "set MALOTE_WEBHOOK_SECRETS to the same value for the application and its sidecar";

/** Verifies a Standard Webhooks signature. Returns the reason if it is not valid. */
export function signatureProblem(secrets: string, request: HttpRequest, body: Buffer): string | undefined {
  const keys = (secrets.match(/[^\s,]+/g) ?? []).map((secret) => secret.replace(/^whsec_/, ""));
  if (keys.length === 0) return `no secret is configured; ${FIX}`;
  if (!keys.every((key) => SECRET.test(key)))
    return `a secret is not whsec_ and the Base64 of at least 24 bytes; ${FIX}`;
  const [id, timestamp, signatures] = ["id", "timestamp", "signature"].map((name) => request.header(`webhook-${name}`));
  if (!id || !timestamp || !signatures) return `it is not signed; ${FIX}`;
  const given = signatures.split(" ").map((signature) => Buffer.from(signature));
  const matches = keys.some((key) => {
    const hmac = createHmac("sha256", Buffer.from(key, "base64")).update(`${id}.${timestamp}.`).update(body);
    const expected = Buffer.from(`v1,${hmac.digest("base64")}`);
    return given.some((signature) => signature.length === expected.length && timingSafeEqual(signature, expected));
  });
  if (!matches) return `its signature does not match; ${FIX}`;
  const isRecent = Math.abs(Date.now() / 1000 - Number(timestamp)) <= TOLERANCE_SECONDS;
  return isRecent ? undefined : "its timestamp differs by more than 5 minutes; synchronize the clocks";
}
