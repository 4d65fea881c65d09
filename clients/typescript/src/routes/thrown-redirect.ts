// Frameworks send some thrown values as a redirect or a success, although the route is rolled back.

import { UsageError } from "../errors.js";
import { isResponse } from "../failed-results.js";
import type { Scope, Transactions } from "../transactions.js";

// The route runs in a savepoint, which gets a transaction ID of its own with its first write.
const HAS_WRITTEN = "SELECT count(*) > 1 FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'transactionid'";

interface Thrown {
  /** Next.js */
  digest?: unknown;
  /** SvelteKit, Hono and NestJS */
  status?: unknown;
  /** h3 and http-errors */
  statusCode?: unknown;
  /** Hono */
  getResponse?: unknown;
  /** `data()` of React Router */
  init?: { status?: unknown } | null;
}

function isRedirect(thrown: unknown): boolean {
  const { digest, status, statusCode, getResponse, init } = Object(thrown) as Thrown;
  if (typeof digest === "string" && digest.startsWith("NEXT_REDIRECT")) return true;
  // The error of an HTTP client may have the status 200, but no framework sends that.
  const lowest = isResponse(thrown) || getResponse || init ? 200 : 300;
  return [status, statusCode, init?.status].some((code) => typeof code === "number" && code >= lowest && code < 400);
}

/** After a write, a thrown redirect may mean success or failure, so neither a commit nor the redirect is safe. */
export async function refuseThrownRedirect<Tx extends object>(
  transactions: Transactions<Tx>,
  { tx, guard }: Scope<Tx>,
  thrown: unknown,
): Promise<void> {
  if (!isRedirect(thrown)) return;
  if (guard.unexecuted.size === 0 && (await transactions.select(tx, HAS_WRITTEN)) === "false") return;
  throw new UsageError(
    "a thrown redirect rolls back the route's work; return or send it instead, " +
      "as in: return Response.redirect(url, 303), or in Next.js, return NextResponse.redirect(url, 303)",
    { cause: thrown },
  );
}
