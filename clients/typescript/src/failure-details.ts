// An error's message and stack, for a sidecar that asks for them.

export const FAILURE_MEDIA_TYPE = "application/vnd.malote.failure+json";
// Even with every character escaped, the body fits into the 64 KiB that the sidecar reads.
const MAX_MESSAGE = 2000;
const MAX_STACK = 8000;
const MAX_CAUSES = 10;

export function failureDetails(error: unknown): Buffer {
  try {
    const message = shorten(textOf(error, "message"), MAX_MESSAGE);
    const stack = member(error, "stack") ? shorten(stackOf(error), MAX_STACK) : undefined;
    return Buffer.from(JSON.stringify({ message, stack }));
  } catch {
    return Buffer.from(JSON.stringify({ message: "(the error cannot be printed)" }));
  }
}

/** Omits other properties, in which HTTP clients keep their credentials. */
function stackOf(error: unknown): string {
  const chain = new Set([error]);
  for (const link of chain) {
    const causes: unknown[] = link instanceof AggregateError ? link.errors : [];
    for (const cause of [member(link, "cause"), ...causes]) if (cause && chain.size <= MAX_CAUSES) chain.add(cause);
  }
  return [...chain].map((link) => textOf(link, "stack", "message")).join("\nCaused by: ");
}

/** Any value can be thrown. */
function member(value: unknown, name: string): unknown {
  return (value as Record<string, unknown> | null | undefined)?.[name];
}

function textOf(value: unknown, ...names: string[]): string {
  return names.map((name) => member(value, name)).find((text) => typeof text === "string") ?? String(value);
}

/** The buffer replaces lone surrogates, which are not valid Unicode. */
function shorten(text: string, limit: number): string {
  const short = text.length <= limit ? text : `${text.slice(0, limit / 2 - 1)}…${text.slice(-limit / 2)}`;
  return Buffer.from(short).toString();
}
