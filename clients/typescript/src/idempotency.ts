import { UsageError } from "./errors.js";
import { type HttpRequest, type HttpResponse, respond } from "./http.js";
import { isKey, type Key } from "./message.js";
import { refuseThrownRedirect } from "./routes/thrown-redirect.js";
import type { Service } from "./service.js";

export interface IdempotentOptions<Request> {
  /** Identifies the authenticated client. Without it, all clients share one set of keys and stored responses. */
  caller?: (request: Request) => Key | undefined | PromiseLike<Key | undefined>;
}

const BEGIN = "malote.begin_request($1::text, $2::text, $3::text, $4::text, decode($5::text, 'base64'), $6::text)";
const FINISH = "malote.finish_request($1::text::int, $2::text::json, decode($3::text, 'base64'))";

/** Returns the route's response once it has committed, or the response to a repeat. */
export async function runOnce<Tx extends object>(
  { name, transactions }: Service<Tx>,
  request: HttpRequest,
  caller: Key | undefined,
  route: (tx: Tx) => Promise<HttpResponse>,
): Promise<HttpResponse> {
  const { method, target, body } = request;
  if (!body) return respond(413);
  if (caller && typeof caller !== "string" && !isKey(caller)) {
    throw new UsageError('the option "caller" must return a string or an exact integer');
  }
  const key = request.header("idempotency-key") ?? request.header("x-idempotency-key");
  return transactions.run(async (scope) => {
    const { tx, guard } = scope;
    const known = await transactions.select(
      tx,
      BEGIN,
      name,
      key,
      method,
      target,
      body.toString("base64"),
      caller?.toString(),
    );
    if (known !== null) {
      const stored = JSON.parse(known) as Omit<HttpResponse, "body"> & { body: string };
      return { ...stored, body: Buffer.from(stored.body, "base64") };
    }
    await transactions.database.query(tx, "SAVEPOINT malote_request", []);
    const response = await guard
      .supervise(() => route(tx))
      .catch(async (thrown: unknown) => {
        await refuseThrownRedirect(transactions, scope, thrown);
        throw thrown;
      });
    const { status, headers } = response;
    if (status >= 400) {
      guard.unexecuted.clear();
      await transactions.database.query(tx, "ROLLBACK TO SAVEPOINT malote_request", []);
    }
    await transactions.select(tx, FINISH, String(status), JSON.stringify(headers), response.body.toString("base64"));
    return response;
  }, "request");
}
