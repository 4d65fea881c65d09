// The headers that a Kafka record has under their exact names.

export type RecordHeaders = Readonly<Record<string, string | undefined>>;

const NONE: RecordHeaders = Object.freeze({});

/** Reads the attribute `maloterecordheaders`, and ignores whatever is malformed. */
export function readRecordHeaders(attribute: unknown): RecordHeaders {
  if (typeof attribute !== "string") return NONE;
  try {
    const headers: unknown = JSON.parse(attribute);
    if (typeof headers !== "object" || headers === null || Array.isArray(headers)) return NONE;
    return Object.freeze(Object.fromEntries(Object.entries(headers).filter(([, value]) => typeof value === "string")));
  } catch {
    return NONE;
  }
}

/** What they add to the headers of `malote.publish`. */
export function asMember(headers: RecordHeaders | undefined): { maloterecordheaders?: RecordHeaders } {
  return Object.values(headers ?? NONE).some((value) => value !== undefined) ? { maloterecordheaders: headers } : {};
}
