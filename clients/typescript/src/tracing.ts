import type * as OpenTelemetry from "@opentelemetry/api";
import { className, Defer } from "./errors.js";

/** W3C Trace Context headers. */
export type Trace = Record<string, string>;

let api: typeof OpenTelemetry | undefined;
try {
  api = require("@opentelemetry/api") as typeof OpenTelemetry;
} catch {
  // It is optional: the SQL functions continue an event's trace without it.
}

export function traceOf({ traceparent, tracestate }: Record<string, unknown>): Trace {
  if (typeof traceparent !== "string") return {};
  return typeof tracestate === "string" && tracestate ? { traceparent, tracestate } : { traceparent };
}

export function activeTrace(): Trace {
  const carrier = {};
  api?.propagation.inject(api.context.active(), carrier);
  return traceOf(carrier);
}

export function inSpan<Result>(name: string, parent: Trace, work: () => Promise<Result>): Promise<Result> {
  if (!api) return work();
  const { context, propagation, trace, SpanKind, SpanStatusCode } = api;
  const within = propagation.extract(context.active(), parent);
  return trace.getTracer("malote").startActiveSpan(name, { kind: SpanKind.CONSUMER }, within, async (span) => {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof Defer)) span.setStatus({ code: SpanStatusCode.ERROR, message: className(error) });
      throw error;
    } finally {
      span.end();
    }
  });
}
