// The service that clients/conformance/README.md specifies.

import { trace } from "@opentelemetry/api";
import { bytes, Defer, type Delivery, message, Pending, Reject, Saga, Service } from "malote";
import { z } from "zod";
import type { Driver } from "./drivers.mjs";

const Result = z.object({ id: z.string(), key: z.string(), number: z.coerce.bigint() });
export const Job = Result.extend({ steps: z.array(z.string()) });
export type Job = z.infer<typeof Job>;

const incoming = (name: string, topic: string) => message(`job.${name}.v1`, Job, { key: "key", topic });
const outgoing = (name: string, topic: string) => message(`job.${name}.v1`, Result, { key: "key", topic });
const Batch = incoming("batch", "batches");
const Done = outgoing("done", "results");
const Due = outgoing("due", "results");
const replies = { done: outgoing("accepted", "replies"), refused: outgoing("refused", "replies") };
const Signal = outgoing("signal", "results");
const Empty = message("job.empty.v1", z.object({ note: z.string().optional() }), { key: () => "none", topic: "jobs" });
const Opaque = bytes("job.bytes.v1", { topic: "batches" });
const Blob = bytes("job.blob.v1", { topic: "results" });
const saga = new Saga("job", 1, Result, { key: "key" })
  .waitFor(Signal, { within: "1h", done: { number: "reply.number" } })
  .onEnd("completed", Done);

export class Boom extends Error {}

async function ask(job: Job, key?: string): Promise<Job> {
  const response = await fetch(`${process.env.CONFORMANCE_CONTROL}/${job.id}`, {
    headers: key ? { "idempotency-key": key } : {},
  });
  if (response.status !== 200) throw new Boom("private detail");
  return { ...job, steps: (await response.json()) as string[] };
}

export function jobs(driver: Driver): { service: Service<object>; run: (job: Job, tx: object) => Promise<void> } {
  const service = new Service("conformance", driver.database);
  const sagas = service.saga(saga);
  let kept: object = {};

  async function step(text: string, job: Job, tx: object, event?: Delivery): Promise<unknown> {
    const [name, argument = ""] = text.split(/:(.*)/s);
    const write = (key: string) =>
      driver.insert(tx, {
        id: job.id,
        key,
        number: job.number,
        trace: trace.getActiveSpan()?.spanContext().traceId ?? "",
      });
    switch (name) {
      case "write":
        return write(job.key);
      case "count":
        return write(String(await driver.count(tx, argument)));
      case "publish":
        return service.publish(tx, Done(job));
      case "publish_bytes":
        return service.publish(
          tx,
          Blob({ key: job.key, data: Buffer.from(argument, "hex"), contentType: "application/x-job" }),
        );
      case "forward":
        return service.publish(tx, Batch({ ...job, steps: ["write_record_headers"] }), {
          recordHeaders: JSON.parse(argument) as Record<string, string>,
        });
      case "write_record_headers":
        if (!event || "maloterecordheaders" in event.attributes) throw new Boom("private detail");
        return write(JSON.stringify(event.recordHeaders));
      case "schedule":
        return write(await service.schedule(tx, Due(job), new Date(Date.now() + Number(argument) * 1000)));
      case "cancel":
        return write(String(await service.cancel(tx, argument)));
      case "send_reply":
        return write(await service.sendReply(tx, argument || job.key, replies.done(job)));
      case "start_saga":
        return write(String(await sagas.start(tx, job)));
      case "signal_saga":
        return write(String(await sagas.signal(tx, job.key, Signal(job))));
      case "cancel_saga":
        return write(String(await sagas.cancel(tx, job.key)));
      case "read_saga":
        return sagas
          .read(tx, job.key)
          .then((found) => write(found ? `${found.status} ${found.state?.number}` : "none"));
      case "ask":
        return run(await ask(job), tx, event);
      case "raise":
      case "panic":
        throw new Boom("private detail");
      case "reject":
        throw new Reject("não: ✗\nend");
      case "defer":
        throw new Defer({ seconds: 1 });
      case "sql":
        return driver.execute(tx, argument);
      case "commit":
      case "rollback":
        return driver.execute(tx, name);
      case "publish_on_pool":
        return service.publish(driver.pool, Done(job));
      case "publish_elsewhere":
        return driver.transaction((other) => service.publish(other, Done(job)));
      case "publish_undeclared":
        return service.publish(tx, outgoing("undeclared", "results")(job));
      case "publish_unreadable":
        return service.publish(tx, Done({ ...job, number: Infinity }));
      case "keep":
        return void (kept = tx);
      case "kept":
        return step(argument, job, kept);
      case "try":
        return step(argument, job, tx, event).catch(() => {});
      default:
        throw new RangeError(`unknown step ${text}`);
    }
  }

  async function run(job: Job, tx: object, event?: Delivery): Promise<void> {
    for (const text of job.steps) await step(text, job, tx, event);
  }

  async function answer(job: Job, tx: object, event: Delivery) {
    await run(job, tx, event);
    if (job.number === 0n) return new Pending(job.key);
    return job.number < 0 ? replies.refused(job) : replies.done(job);
  }

  const emits = [Done, Due];
  service
    .emits(Done, { terminal: true })
    .emits(Due, { mustLeadTo: { types: [Done], within: "30s" } })
    .on(incoming("event", "jobs"), { emits }, run)
    .emits(Batch)
    .on(Batch, { emits, batch: 10 }, run)
    .emits(Blob, { terminal: true })
    .on(Opaque, { batch: 10 }, ({ key, data, contentType }, tx) =>
      run({ id: key, key: `${data.toString("hex")} ${contentType}`, number: 0n, steps: ["write"] }, tx),
    )
    .on(Empty, () => {})
    .effect(incoming("effect", "jobs"), { emits, call: ask, record: run })
    .command(incoming("command", "commands"), replies, answer)
    .command(incoming("undo", "commands"), replies, answer)
    .commandEffect(incoming("call", "commands"), { ...replies, call: ask, record: answer });
  return { service, run };
}
