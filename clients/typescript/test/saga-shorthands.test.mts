import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, test } from "node:test";
import { command, type Ending, Pending, Refuse, Reject, Saga, Service } from "malote";
import { pgDatabase } from "malote/pg";
import { checkSaga, deliver, Scenario } from "malote/testing";
import { type ClientBase, Pool } from "pg";
import { z } from "zod";
import { createDatabase, Paid, post } from "./fixture.mjs";

const database = await createDatabase();
const pool = new Pool({ connectionString: database.url });
after(() => pool.end().then(() => database.drop()));

const [key, text, nothing] = ["id" as const, z.string(), () => {}];
const Line = z.object({ sku: text, qty: z.coerce.bigint().default(1n) });
const Order = z.strictObject({ id: text, lines: z.array(Line), holds: z.record(text, text).optional() });
const Ship = command("ship.v1", z.object({ id: text }), { key });
const order = { id: "o1", lines: [{ sku: "pen" }, { sku: "pen" }] };
const decoded = { id: "o1", lines: order.lines.map((line) => ({ ...line, qty: 1n })) };
const each = "state.lines";

const newService = () => new Service("shop", pgDatabase(pool), { verifySignatures: false, log: nothing }).emits(Paid);
const saga = () => new Saga("order", 1, Order, { key, service: newService() });
const documentOf = (built: { document(): string }) => JSON.parse(built.document());

function serving<Input, State>(built: Saga<Input, State, ClientBase>) {
  const service = newService();
  service.saga(built);
  const send = async (name: string, data: object = order, options = {}) =>
    (await deliver(service, { type: `order.${name}`, data }, options)).map((one) => one.data);
  return { service, send };
}

test("a function and its undo get the element, which stays out of a strict state", async () => {
  const seen: unknown[] = [];
  const { send } = serving(
    saga()
      .step("a", async (state, line, tx) => void seen.push(state, line.qty + 1n, (await tx.query("SELECT")).rowCount), {
        each,
        undo: (_, { sku }, _tx, { type }) => void seen.push(sku, type),
      })
      .effect("b", (state, line, idempotencyKey) => void seen.push(state, line.sku, idempotencyKey.length), {
        each,
        reads: ["id"],
        undo: {
          run: ({ buyer }, line, _key, _command, effectKey) => void seen.push(buyer, line.sku, effectKey),
          reads: z.strictObject({ buyer: text }),
          fields: { buyer: "state.id" },
        },
      }),
  );
  const malote_element = { sku: "mug" };
  for (const name of ["a", "a.undo", "b"]) await send(name, { ...order, malote_element });
  await send("b.undo", { buyer: "ada", malote_element }, { attributes: { maloteeffectkey: "k1" } });
  assert.deepEqual(seen, [decoded, 2n, 1, "mug", "order.a.undo", { id: "o1" }, "mug", 36, "ada", "mug", "k1"]);
});

test("an element is validated like the list's items", async () => {
  const { service, send } = serving(saga().step("a", () => assert.fail(), { each }));
  await assert.rejects(send("a"), /malote_element/);
  const attempt = await database.attempt(service, "order.a", { ...order, malote_element: { sku: 1 } });
  assert.match((await post(service, attempt)).headers.get("malote-reject")!, /malote_element.sku/);

  const Expiring = z.object({ id: text, cart: z.object({ days: z.array(z.int().refine(() => false)) }).nullish() });
  const nested = new Saga("order", 1, Expiring, { key });
  const expired = serving(
    nested.effect("a", (_, day) => assert.equal(day.toFixed(), "1"), { each: "state.cart.days?" }),
  );
  const data = { id: "o1", malote_element: 1 };
  await assert.rejects(expired.send("a", data), /malote_element/);
  await expired.send("a", data, { attributes: { malotevalidated: '["malote_element"]' } });
});

test("only an array without `by` has parts by position", () => {
  const { steps } = documentOf(
    saga()
      .step("a", nothing, { each, reads: ["id"] })
      .step("b", nothing, { each, by: "sku" })
      .step("c", (_, name) => assert(name.trim()), { each: "state.holds?" }),
  );
  assert.deepEqual(
    steps.map((step: { each: object }) => step.each),
    [{ in: each, by_position: true }, { in: each, by: "sku" }, { in: "state.holds?" }],
  );
  assert.deepEqual(steps[0].fields, { id: "state.id", malote_element: "part" });
  assert.deepEqual(steps[0].undo, [{ send: "order.a.undo", fields: steps[0].fields }]);
});

test("the element does not change how the state is sent", () => {
  const State = Order.extend({ limit: z.coerce.bigint().nullable().default(5n) });
  const { steps } = documentOf(new Saga("order", 1, State, { key }).step("a", nothing).step("b", nothing, { each }));
  assert.deepEqual(steps[1].fields, { ...steps[0].fields, malote_element: "part" });
});

test("a repeated element is a part of its own", async () => {
  const built = saga().step("reserve", (_, { sku }) => ({ hold: sku }), {
    each,
    changes: z.object({ hold: text }),
    done: { "holds[part]": "reply.hold" },
  });
  checkSaga(built);
  const { state } = await new Scenario(built, order)
    .done("reserve#1", { hold: "b" })
    .done("reserve#0", { hold: "a" })
    .run();
  assert.deepEqual(state.holds, { 0: "a", 1: "b" });
});

test("a mistake with an element is found when the saga is compiled or built", () => {
  // @ts-expect-error
  saga().step("a", (_: object, tx: ClientBase) => tx.query(""), { each });
  // @ts-expect-error
  saga().step("a", (_, line: string) => line, { each });
  // @ts-expect-error
  saga().step("a", (_, line) => line.sku);
  // @ts-expect-error
  saga().effect("a", nothing, { each, undo: (_, idempotencyKey: string) => assert(idempotencyKey) });
  // @ts-expect-error
  assert.throws(() => saga().step("a", nothing, { each: "state.line" }), /must be an object, or a z.array/);
  assert.throws(() => saga().step("a", nothing, { each: "state.id" }), /must be an object, or a z.array/);
  // @ts-expect-error
  assert.throws(() => saga().step("a", nothing, { reads: ["id"], fields: { id: "state.id", no: "part" } }), /no field/);
});

test("a condition is a step before its step's stage", () => {
  const when = () => true;
  const built = saga()
    .parallel((group) => group.sleep("1s", { when }).step("a", nothing, { when }))
    .waitFor(Paid, { within: "1h", when })
    .step(Ship, { nothingToUndo: true, when });
  checkSaga(built);
  const { state, steps } = documentOf(built);
  assert.deepEqual(
    steps.map((step: { name?: string }) => step.name),
    ["sleep.when", "a.when", undefined, "order.paid.v1.when", undefined, "ship.v1.when", undefined],
  );
  assert.deepEqual(steps[5], {
    name: "ship.v1.when",
    send: "order.ship.v1.when",
    fields: { id: "state.id", lines: "state.lines", holds: "state.holds?" },
    done: { "when:ship:v1": "reply.holds" },
    stuck_on_failure: true,
    nothing_to_undo: true,
  });
  assert.deepEqual([steps[6].when, state["when:ship:v1"]], [{ path: "state.when:ship:v1", eq: true }, "boolean?"]);
});

test("a condition has the limits of a function step only", () => {
  const limits = { when: () => true, within: "5s", retry: { attempts: 2 }, nothingToUndo: true } as const;
  const built = saga().step("a", nothing, limits).effect("b", nothing, limits).step(Ship, limits);
  checkSaga(built.waitFor(Paid, { within: "1h", when: limits.when }));
  const { steps } = documentOf(built);
  for (const at of [0, 2]) assert.deepEqual([steps[at].within, steps[at].retry], ["5s", { attempts: 2 }]);
  for (const at of [4, 6]) assert.deepEqual([steps[at].within, steps[at].retry], [undefined, undefined]);
});

test("a scenario answers a condition, whose field stays out of the state", async () => {
  const built = saga().step("ship", nothing, { when: ({ lines }) => lines.length > 0 });
  const answered = (holds: boolean) => new Scenario(built, order).done("ship.when", { holds }).run();
  assert.deepEqual((await answered(true)).waiting, ["ship"]);
  const { status, state } = await answered(false);
  assert.deepEqual([status, state], ["completed", decoded]);
});

test("a condition must return a boolean", async () => {
  const evaluate = (when: () => unknown) =>
    serving(saga().sleep("1s", { when: when as () => true })).send("sleep.when");
  assert.deepEqual(await evaluate(async () => false), [{ holds: false }]);
  for (const result of [undefined, 1, [], { holds: true }, new Pending("later")]) {
    await assert.rejects(
      evaluate(() => result),
      /must return true or false/,
    );
  }
  await assert.rejects(
    evaluate(() => Promise.reject(new Refuse("no"))),
    /cannot refuse/,
  );
  // @ts-expect-error
  saga().sleep("1s", { when: ({ lines }) => lines.length });
});

test("a condition is refused where it cannot be a step", () => {
  const when = () => true;
  // @ts-expect-error
  assert.throws(() => saga().step("a", nothing, { undo: { run: nothing, when } }), /in an undo/);
  // @ts-expect-error
  assert.throws(() => saga().step(Ship, { undo: { send: Ship, when } }), /in an undo/);
  // @ts-expect-error
  assert.throws(() => saga().sleep("1s", { when: { all: [when] } }), /whole "when"/);
  assert.throws(() => saga().sleep("1s", { name: "a".repeat(56), when }), /shorter name/);
});

test("the function at the end commits once, with the status and the reason", async () => {
  const [id, seen] = [randomUUID(), [] as unknown[]];
  const Expired = Order.refine(() => false);
  const { service, send } = serving(
    new Saga("order", 1, Expired, { key, service: newService() }).sleep("1s").onEnd(async (state, ending, tx) => {
      seen.push(state, ending satisfies Ending);
      await service.publish(tx, Paid(state));
      return Paid(state);
    }),
  );
  const data = { ...order, malote_status: "compensated", malote_reason: "declined" };
  assert.deepEqual([await send("on-end", data, { id }), await send("on-end", data, { id })], [[{ id: "o1" }], []]);
  assert.deepEqual(seen, [decoded, { status: "compensated", reason: "declined" }]);
});

test("the function at the end can fail, but not refuse", async () => {
  const data = { ...order, malote_status: "completed", malote_reason: null };
  const end = (run: () => unknown) => serving(saga().onEnd(run)).send("on-end", data);
  await assert.rejects(
    end(() => Promise.reject(new Refuse("no"))),
    /saga has ended/,
  );
  await assert.rejects(
    end(() => new Reject("no")),
    Reject,
  );
});

test("the function at the end is an event of the document, but not of a scenario", async () => {
  const built = saga().sleep("1s").onEnd(nothing).onEnd("completed", Paid);
  const { on_end, messages } = documentOf(built);
  const fields = { id: "state.id", lines: "state.lines", holds: "state.holds?" };
  assert.deepEqual(on_end.function, { publish: "order.on-end", fields });
  assert.deepEqual(messages["order.on-end"], { topic: "order.on-end" });
  const service = new Service("shop", pgDatabase(pool), { batch: 10 });
  service.saga(built);
  const { consumes: [consumed] = [], emits } = service.declaration();
  assert.deepEqual([consumed?.type, consumed?.batch, emits?.[0]?.type], ["order.on-end", undefined, "order.on-end"]);
  assert.equal(consumed?.cannot_fail, undefined);
  assert.deepEqual((await new Scenario(built, order).advance("1s").run()).published, [Paid({ id: "o1" })]);
});

test("a mistake in the function at the end is found when the saga is built", () => {
  assert.throws(() => saga().onEnd(nothing).onEnd(nothing), /already has a function/);
  assert.throws(() => saga().onEnd(nothing).step("on end", nothing), /rename the step/);
  assert.throws(() => saga().sleep("1s", { name: "on-end" }).onEnd(nothing), /rename the step/);
  // @ts-expect-error
  assert.throws(() => saga().onEnd("compensated", nothing), /write .onEnd/);
  // @ts-expect-error
  saga().onEnd((_, tx: ClientBase) => tx.query(""));
});
