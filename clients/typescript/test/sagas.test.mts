import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { command, InvalidMessage, message, MissingAwait, Pending, Saga, Service } from "malote";
import { checkSaga, deliver, Scenario, storeSagas } from "malote/testing";
import { z } from "zod";
import { drivers } from "../conformance/drivers.mjs";
import { createDatabase, Paid, Placed } from "./fixture.mjs";

const database = await createDatabase();
const driver = await drivers.pg!(database.url);
after(() => driver.close().then(() => database.drop()));

const key = "order";
const [text, Keyed] = [z.string(), z.object({ order: z.string() })];
const Order = Keyed.extend({
  amount: z.coerce.bigint(),
  price: text,
  lines: z.array(z.object({ sku: text })),
  weight: z.number().default(0.5),
  giftNote: text.nullish(),
  approver: text.meta({ id: "Approver" }).optional(),
  bins: z.record(text, text).default({}),
  ending: text.default("CANCELLED"),
  insured: z.boolean().default(false),
});
const done = message("done.v1", Keyed, { key, topic: "replies" });
const refused = message("refused.v1", Keyed.extend({ ending: text.nullable() }), { key, topic: "replies" });
const Picked = message("picked.v1", Keyed.extend({ bin: text }), { key });
const Pick = command("pick.v1", Keyed.extend({ sku: text }), { key: "sku", topic: "stock", done: Picked, refused });
const Unpick = command("unpick.v1", Keyed.extend({ sku: text, bin: text.optional() }), {
  key: "sku",
  topic: "stock",
  done,
});
const Insure = command("insure.v1", Keyed.extend({ parcel: z.record(text, text) }), { key, done, refused });
const Payment = Keyed.extend({
  total: z.coerce.bigint(),
  price: text,
  currency: text.default("EUR"),
  giftNote: text.optional(),
  coupon: text.optional(),
});
const Charge = command("charge.v1", Payment, { key, topic: "billing", done, refused });
const Refund = command("refund.v1", Keyed, { key, topic: "billing", done });
const Claim = command("claim.v1", Keyed, { key, topic: "billing", done });
const Approved = message("approved.v1", Keyed.extend({ approver: text }), { key });
const Rejected = message("rejected.v1", Keyed, { key });
const Ended = message("ended.v1", Keyed.extend({ ending: text }), { key, topic: "orders" });

const order = { order: "o1", amount: 2n ** 53n + 1n, price: "10.10", lines: [{ sku: "tea" }] };
const features = new Saga("features", 2, Order, { key })
  .step(Pick, {
    name: "pick",
    each: "state.lines",
    by: "sku",
    fields: { sku: "part.sku" },
    done: { "bins[part]": "reply.bin" },
    undo: { send: Unpick, fields: { sku: "part.sku", bin: "state.bins[part]?" }, within: "1500ms" },
  })
  .waitFor(Approved, {
    name: "approval",
    refusedBy: Rejected,
    within: "48h",
    when: {
      any: [
        { path: "state.amount", gte: order.amount },
        { path: "state.price", gt: 99.9 },
        { path: "state.ending", in: ["A", "B"] },
      ],
    },
    refused: { ending: { value: "REJECTED" } },
  })
  .parallel((group) =>
    group.sleep("600s", { name: "wrap", when: { path: "state.giftNote", set: true } }).step(Insure, {
      when: {
        all: [
          { path: "state.weight", lt: { path: "state.amount" } },
          { path: "state.weight", lte: 2.5 },
          { path: "state.ending", ne: "A" },
          { path: "state.insured", eq: false },
        ],
      },
      optional: true,
      nothingToUndo: true,
      fields: { parcel: { fields: { first: "state.lines.0.sku", class: { value: "small" } } } },
      done: { insured: { value: true } },
    }),
  )
  .step(Charge, {
    pivot: true,
    fields: { total: "state.amount" },
    within: "90s",
    retry: { attempts: 5, within: "60m", backoff: { first: "1s", most: "1m" } },
    undo: [
      { send: Claim, onRequest: true, when: { path: "state.insured", eq: true } },
      { send: Refund, onRequest: true, retry: { attempts: 3 } },
    ],
  })
  .onEnd("completed", Ended, { fields: { ending: { value: "PAID" } }, key })
  .onEnd("compensated", Ended);

test("the document equals that of the other builders", () => {
  const exactly = (json: string): unknown =>
    JSON.parse(json.replace(String(order.amount), '"big"'), (_, value) => (value === "big" ? order.amount : value));
  const expected = exactly(readFileSync("../conformance/features.saga.json", "utf8"));
  const service = new Service("shop", driver.database);
  service.saga(features);
  assert.deepEqual(exactly(features.document()), expected);
  assert.deepEqual(service.declaration().sagas, [expected]);
  assert.equal(service.declaration().emits?.length, 7);
  assert.throws(() => features.sleep("1s"), /cannot change/);
  assert.throws(() => service.saga(features), /already has/);
});

test("scenarios run on virtual time", async () => {
  const picked = new Scenario(features, order).reply(Picked({ order: "o1", bin: "b7" }), "pick");
  assert.deepEqual((await picked.advance("47h").run()).waiting, ["approval"]);
  assert.deepEqual((await picked.advance("2d").run()).sent.at(-1), Unpick({ order: "o1", sku: "tea", bin: "b7" }));
  const cancelled = await picked.cancel().reply(done(order)).run();
  assert.deepEqual(cancelled.published, [Ended({ order: "o1", ending: "CANCELLED" })]);

  const paid = picked
    .signal(Approved({ order: "o1", approver: "ana" }))
    .reply(done(order))
    .reply(done(order));
  const { status, state, sent } = await paid.run();
  assert.deepEqual([status, state.approver], ["completed", "ana"]);
  assert.deepEqual(sent.at(-1), Charge({ order: "o1", total: order.amount, price: "10.10", currency: "EUR" }));
  assert.deepEqual((await paid.compensate().run()).sent.at(-1), Claim({ order: "o1" }));
  await assert.rejects(picked.reply(done(order)).run(), /done\.v1/);
});

test("a mistake is found before the saga runs", () => {
  const saga = () => new Saga("wrong", 1, Order, { key });
  checkSaga(saga().sleep("1s"));
  assert.throws(() => saga().step(Charge), /needs total/);
  assert.throws(() => saga().sleep("1.5s"), /duration/);
  assert.throws(() => saga().step(Refund, { refused: { ending: { value: "A" } } }), /type of refusal/);
  assert.throws(
    () =>
      saga()
        .sleep("1s", { when: { path: "state.amount", gt: 2 ** 60 } })
        .document(),
    /use a bigint/,
  );
  // @ts-expect-error
  assert.throws(() => saga().step(done), /command\(\)/);
  // @ts-expect-error
  assert.throws(() => saga().step(Refund, { timeout: "1s" }), /unknown option/);
  // @ts-expect-error
  assert.throws(() => saga().step(Refund, { when: false }), /needs a condition/);
  // @ts-expect-error
  assert.throws(() => saga().step(Refund, { fields: { total: "state.amount" } }), /no field "total"/);
  // @ts-expect-error
  assert.throws(() => checkSaga(saga().step(Refund, { pivot: true, fields: { order: "state.oder" } })), /oder/);
  // @ts-expect-error
  saga().step(Refund, { done: { approver: "reply.approver" } });
});

test("start validates the state, and read tolerates another version", async () => {
  const service = new Service("shop", driver.database);
  const [old, current] = [service.saga(new Saga("features", 1, Keyed, { key }).sleep("1s")), service.saga(features)];
  await storeSagas(service);
  service.on(Placed, ({ id }, tx) => old.start(tx, { order: id }));
  service.on(Paid, (_, tx) => void current.start(tx, order));
  assert.deepEqual(await deliver(service, Placed({ id: "old" })), []);
  await assert.rejects(deliver(service, Paid({ id: "o1" })), MissingAwait);
  await assert.rejects(current.start(driver.pool, order), /transaction/);
  await service.transaction(async (tx) => {
    await assert.rejects(current.start(tx, { ...order, amount: "many" }), InvalidMessage);
    const instance = await current.read(tx, "old");
    assert.deepEqual([instance?.version, instance?.state, instance?.stateJson], [1, undefined, '{"order":"old"}']);
  });
});

test("only a command can be pending", async () => {
  const service = new Service("billing", driver.database)
    .command(Refund, Refund.replies, () => new Pending("r1"))
    .on(Placed, () => new Pending("r2"));
  assert.deepEqual(await deliver(service, Refund(order)), []);
  assert.equal(await service.transaction((tx) => service.sendReply(tx, "r1", done(order))), "sent");
  await assert.rejects(deliver(service, Placed({ id: "o1" })), /only a command/);
});

test("a signal for another saga is refused", async () => {
  const Named = message("named.v1", z.object({ by: text, order: z.unknown().optional() }), { key: "by" });
  const id = "00000000-0000-0000-0000-000000000abc";
  for (const [name, field, own, same, other] of [
    ["text", text, "42", ["42", 42, null, undefined], "042"],
    ["integer", z.int(), 42, [42, "42", "042"], 43],
    ["uuid", text, id, [id.toUpperCase(), id.replaceAll("-", ""), `{${id}}`, `urn:uuid:${id}`], id.replace("c", "d")],
  ] as const) {
    const service = new Service("shop", driver.database);
    const sagas = service.saga(new Saga(name, 1, z.object({ order: field }), { key }).waitFor(Named, { within: "1h" }));
    await storeSagas(service);
    await service.transaction((tx) => sagas.start(tx, { order: own }));
    const send = (value: unknown) =>
      service.transaction((tx) => sagas.signal(tx, own, Named({ by: "ana", order: value })));
    await assert.rejects(send(other), /differs from the key/);
    assert.ok((await Promise.all(same.map(send))).every(Boolean));
  }
});

test("a default that follows the clock stays out of the document, and a stored one is no difference", async (t) => {
  const saga = (day: z.ZodDefault<z.ZodString>) => {
    const Send = command("send.v1", Keyed.extend({ sent: day }), { key, done });
    return new Saga("dated", 1, Keyed.extend({ day }), { key }).step(Send, { pivot: true });
  };
  const dated = () => saga(text.default(() => new Date().toISOString().slice(0, 10)));
  const today = dated().document();
  t.mock.timers.enable({ apis: ["Date"], now: 0 });
  assert.equal(dated().document(), today);
  t.mock.timers.reset();

  // as 0.4.0 stored it
  const stored = new Service("shop", driver.database);
  stored.saga(saga(text.default(() => "2026-01-01")));
  await storeSagas(stored);
  const start = (definition: ReturnType<typeof saga>) => {
    const service = new Service("shop", driver.database);
    const sagas = service.saga(definition);
    return service.transaction((tx) => sagas.start(tx, { order: "o1" }));
  };
  assert.equal(await start(dated()), true);
  await assert.rejects(start(saga(text.default("2026-01-02"))), /give it a new version/);
});
