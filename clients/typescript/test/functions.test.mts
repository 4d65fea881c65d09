import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { command, InvalidMessage, message, Saga, Service } from "malote";
import { pgDatabase } from "malote/pg";
import { checkSaga, deliver, Scenario, storeSagas } from "malote/testing";
import { type ClientBase, Pool } from "pg";
import { z } from "zod";
import { createDatabase, Paid } from "./fixture.mjs";

const database = await createDatabase();
const pool = new Pool({ connectionString: database.url });
after(() => pool.end().then(() => database.drop()));

const [key, text, nothing] = ["id" as const, z.string(), () => {}];
const Trip = z.object({ id: text, nights: z.int(), cents: z.int().default(0), ticket: text.nullish() });
const Notify = command("guest.notify.v1", z.object({ id: text }), {
  key,
  topic: "guests.v1",
  result: z.object({ ticket: text }),
});
const trip = { id: "t1", nights: 2 };
const newService = () => new Service("trips", pgDatabase(pool));
const service = newService().emits(Paid);
const saga = (version = 1) => new Saga("trip", version, Trip, { key, service });
const stepsOf = (built: { document(): string }) => JSON.parse(built.document()).steps;

const keys: string[] = [];
const price = ({ nights }: { nights: number }) => ({ cents: nights * 100 });
const booking = saga()
  .step("hold", ({ id }, tx) => tx.query("INSERT INTO entry (id) VALUES ($1)", [id]), {
    undo: ({ id }, tx) => service.publish(tx, Paid({ id })),
  })
  .step("price", price, { reads: ["nights"], changes: ["cents"] })
  .effect("charge", (_, idempotencyKey) => void keys.push(idempotencyKey), { pivot: true })
  .step(Notify);
service.saga(booking);

/** Runs the step "a", and returns its reply's payload. */
async function run<Input, State>(built: Saga<Input, State, ClientBase>, state: object = trip) {
  const own = newService();
  own.saga(built);
  return (await deliver(own, built.commandOf("a")(state)))[0]?.data;
}

test("the document equals that of the other builders", () => {
  assert.deepEqual(
    JSON.parse(booking.document()),
    JSON.parse(readFileSync("../conformance/functions.saga.json", "utf8")),
  );
  const transactional = service.declaration().answers?.filter((one) => one.transactional);
  assert.deepEqual(
    transactional?.map(({ type }) => type),
    ["trip.hold", "trip.hold.undo", "trip.price", "trip.price.undo"],
  );
});

test("functions write, publish, return changes and receive the idempotency key", async () => {
  const send = async (step: string, id?: string) =>
    (await deliver(service, booking.commandOf(step)(trip), { id })).map(({ data }) => data);
  assert.deepEqual(await send("hold"), [{}]);
  assert.deepEqual((await pool.query("SELECT id FROM entry")).rows, [{ id: "t1" }]);
  assert.deepEqual(await send("hold.undo"), [{ id: "t1" }, {}]);
  assert.deepEqual(await send("price"), [{ cents: 200 }]);
  assert.deepEqual(await send("price.undo"), [{}]);
  const id = randomUUID();
  assert.deepEqual([await send("charge", id), keys], [[{}], [id]]);
});

test("changes are assigned, also to required fields", async () => {
  const named = saga().step("a", async () => ({ nights: 3, ticket: "x" }), { changes: ["nights", "ticket"] });
  assert.deepEqual(stepsOf(named)[0].done, { nights: "reply.nights", ticket: "reply.ticket" });
  const whole = saga().step("a", (state) => ({ ...state, ticket: null }), { changes: Trip });
  assert.deepEqual(stepsOf(whole)[0].done, {
    nights: "reply.nights",
    cents: "reply.cents?",
    ticket: { nullable: "reply.ticket" },
  });
  assert.deepEqual(await run(whole), { ...trip, cents: 0, ticket: null });

  const State = Trip.extend({ total: z.coerce.bigint(), size: z.enum(["S", "L"]).optional() });
  const exact = new Saga("trip", 1, State, { key });
  exact.step("a", ({ total }) => ({ total: total + 1n, size: "L" }), { changes: ["total", "size"] });
  exact.step("b", async () => ({ size: "L" }), { changes: ["size"] });
  assert.deepEqual(await run(exact, { ...trip, total: 2n ** 53n }), { total: 2n ** 53n + 1n, size: "L" });
});

test("a changed element gets a warning", async (t) => {
  const warn = t.mock.method(process, "emitWarning", nothing);
  const State = z.object({ id: text, lines: z.array(z.object({ cents: z.int() })) });
  for (const cents of [5, 9]) {
    const built = new Saga("trip", 1, State, { key }).step("a", (_, line) => void (line.cents = 5), {
      each: "state.lines",
    });
    await run(built, { id: "t1", lines: [], malote_element: { cents } });
    assert.equal(warn.mock.callCount(), Number(cents !== 5));
  }
  assert.match(String(warn.mock.calls[0]?.arguments[0]), /changed its element/);
});

test("a change that would be lost fails the attempt", async () => {
  const cents = { changes: ["cents"] } as const;
  await assert.rejects(run(saga().step("a", price)), /listed in "changes"/);
  await assert.rejects(run(saga().step("a", ({ nights }) => nights * 100)), /listed in "changes"/);
  // @ts-expect-error
  await assert.rejects(run(saga().effect("a", price)), /listed in "changes"/);
  // @ts-expect-error
  await assert.rejects(run(saga().step("a", () => ({ cents: 1, nights: 1 }), cents)), /returned "nights"/);
  // @ts-expect-error
  await assert.rejects(run(saga().step("a", nothing, cents)), /must return.*cents/);
  // @ts-expect-error
  await assert.rejects(run(saga().step("a", () => ({ cents: "1" }), cents)), /invalid payload.*cents/);
  // @ts-expect-error
  await assert.rejects(run(saga().step("a", () => ({ ticket: null }), { changes: ["ticket"] })), /invalid.*ticket/);
  // @ts-expect-error
  await assert.rejects(run(saga().step("a", (state) => void (state.cents = 1))), /"cents" in place/);
  await assert.rejects(run(saga().step("a", () => ({ ...trip, id: "t2" }), { changes: Trip })), /business key/);

  const State = Trip.extend({ tags: z.array(text).default([]), nights: z.int().transform((count) => count + 1) });
  const other = () => new Saga("trip", 1, State, { key });
  await assert.rejects(run(other().effect("a", ({ tags }) => void tags.push("x"))), /"tags" in place/);
  await assert.rejects(run(other().step("a", () => ({ nights: 1 }), { changes: ["nights"] })), /transforms/);
});

test("a mistake is found when the saga is built", () => {
  const never = () => assert.fail();
  // @ts-expect-error
  assert.throws(() => saga().step(price), /needs a name/);
  // @ts-expect-error
  assert.throws(() => saga().step("a", never, { changes: ["cent"] }), /no field "cent"/);
  // @ts-expect-error
  assert.throws(() => saga().step("a", never, { timeout: "1s" }), /unknown option/);
  // @ts-expect-error
  assert.throws(() => saga().step(Notify, { undo: nothing }), /must be a command/);
  assert.throws(() => saga().step("a", never, { undo: Notify }), /must be one function/);
  assert.throws(() => saga().step("a", never, { changes: ["id"] }), /business key/);
  assert.throws(() => saga().step("a", never, { changes: z.object({ cents: text }) }), /cannot be copied/);
  assert.throws(() => saga().step("a", never, { changes: z.object({ tip: text }) }), /changes "tip"/);
  assert.throws(() => saga().step("a", never, { reads: z.object({ tip: text.optional() }) }), /reads "tip"/);
  assert.throws(() => saga().step("a", never, { each: "state.ticket", fields: {} }), /with "each" and "fields"/);
  assert.throws(() => saga().step("a b", never).step("a-b", never), /two functions/);
  // @ts-expect-error
  saga().step("a", (state) => state.cents, { reads: ["nights"] });
  // @ts-expect-error
  saga().step("a", (_, tx) => tx.insert());
});

test("only a transactional function before the pivot gets an empty compensation", () => {
  const built = saga()
    .parallel((group) => group.step("a b", (_, tx) => tx.query("")).effect("c", nothing))
    .step("d", nothing, { nothingToUndo: true })
    .step(Notify, { pivot: true })
    .parallel((group) => group.step("e", nothing));
  assert.deepEqual(built.document().match(/(?<="send": ").*undo/g), ["trip.a-b.undo"]);
});

test("the highest version's function runs, in any order of registration", async () => {
  const versions = [saga(1).step("a", nothing), saga(2).step("a", price, { reads: ["nights"], changes: ["cents"] })];
  const [one, other] = [newService(), newService()];
  for (const version of versions) one.saga(version);
  for (const version of versions.toReversed()) other.saga(version);
  assert.deepEqual(one.declaration(), other.declaration());
  assert.deepEqual((await deliver(other, versions[0]!.commandOf("a")(trip)))[0]?.data, { cents: 200 });
  one.saga(saga(3).step("a", nothing, { undo: nothing }));
  assert.throws(() => one.saga(saga(4).step("a", nothing)), /version 3 needs trip.a.undo/);
});

test("a generated default of the state stays out of the declaration", () => {
  const declare = () => {
    const [own, State] = [newService(), Trip.extend({ code: text.default(randomUUID) })];
    own.saga(new Saga("trip", 1, State, { key }).step("a", nothing).step("b", nothing, { reads: ["code"] }));
    return own.declaration();
  };
  assert.deepEqual(declare(), declare());
});

test("a scenario answers functions, and empty compensations answer themselves", async () => {
  const priced = new Scenario(booking, trip).done("hold").done(price, { cents: 5 });
  const completed = await priced
    .done("charge")
    .reply(Notify.done({ ticket: "x" }))
    .run();
  assert.deepEqual([completed.status, completed.state], ["completed", { ...trip, cents: 5, ticket: "x" }]);
  const { status, sent } = await priced.refuse("charge", "declined").done("hold.undo").run();
  assert.equal(status, "compensated");
  assert.equal(sent.map(({ type }) => type).join(), "trip.hold,trip.price,trip.charge,trip.hold.undo");
  assert.throws(() => priced.done("hotel"), /hold, hold.undo, price/);
  assert.throws(() => priced.done("charge", { cents: 1 }), /does not change "cents"/);

  const waiting = new Scenario(saga().step("a", nothing).waitFor(Paid, { within: "1d" }), trip);
  assert.equal((await waiting.advance("5m").run()).status, "stuck");
  assert.equal((await waiting.done("a").advance("30d").run()).status, "compensated");
});

test("a function runs for each part", async () => {
  const State = z.object({ id: text, skus: z.array(text), bins: z.record(text, text).default({}) });
  const reads = z.object({ sku: text });
  const picking = new Saga("picking", 1, State, { key, service }).step("pick", ({ sku }) => ({ bin: sku }), {
    each: "state.skus",
    reads,
    fields: { sku: "part" },
    changes: z.object({ bin: text }),
    done: { "bins[part]": "reply.bin" },
    undo: { run: ({ sku }, tx) => tx.query("SELECT $1", [sku]), reads, fields: { sku: "part" } },
  });
  checkSaga(picking);
  const started = new Scenario(picking, { id: "o1", skus: ["a", "b"] });
  const { status, state } = await started.done("pick#b", { bin: "7" }).refuse("pick", "no").done("pick.undo#b").run();
  assert.deepEqual([status, state.bins], ["compensated", { b: "7" }]);
});

test("an empty compensation has its step's fields, so that a later version can replace it", async () => {
  const [own, reads, seen] = [newService(), ["nights"] as const, [] as object[]];
  const old = saga(1).step("a", nothing, { reads });
  const next = saga(2).step("a", nothing, { reads, undo: { reads, run: (stay) => void seen.push(stay) } });
  assert.deepEqual(stepsOf(old), stepsOf(next));
  for (const version of [old, next]) own.saga(version);
  await deliver(own, old.commandOf("a.undo")(trip));
  assert.deepEqual(seen, [{ nights: 2 }]);
});

test("an empty compensation needs none of its fields", async () => {
  const built = new Saga("trip", 1, Trip.extend({ skus: z.array(text) }), { key })
    .step("a", nothing, {
      when: { path: "state.ticket", set: true },
      each: "state.skus",
      reads: z.object({ sku: text, ticket: text }),
      fields: { sku: "part" },
    })
    .step("b", () => ({ ticket: null }), { changes: Trip.pick({ ticket: true }) });
  assert.deepEqual(stepsOf(built)[0].undo[0].fields, { sku: "part", ticket: "state.ticket?" });
  assert.deepEqual(built.commandOf("a.undo").jsonSchema?.required, ["sku"]);
  checkSaga(built);
  assert.equal((await deliver(service, booking.commandOf("price.undo")({ nights: "many" }))).length, 1);
});

class Price {
  cents = 1;
}
const mistakes: [string, (state: object) => unknown, object, RegExp][] = [
  ["undefined for a field that is set", (state) => ({ ...state, ticket: undefined }), { changes: Trip }, /omitted/],
  ["no result, whose defaults would be stored", nothing, { changes: Trip.pick({ cents: true }) }, /must return/],
  ["undeclared changes in a class", () => new Price(), {}, /would be lost/],
  ["false in place of a refusal", () => false, {}, /would be lost/],
  ["data as a field's name", () => ({ "ada@example.com": 1 }), { changes: ["cents"] }, /returned an unknown field/],
  ["the whole state without reading it", () => trip, { reads: ["nights"], changes: Trip }, /without reading/],
  ["another key than its compensation's", nothing, { key: "nights" }, /remove "key"/],
];
for (const [name, work, options, message] of mistakes) {
  test(`a function's mistake is reported: ${name}`, () =>
    assert.rejects(async () => run(saga().step("a", work as () => void, options), { ...trip, ticket: "x" }), message));
}

test("the whole state cannot pass through a transform twice", async () => {
  const State = Trip.extend({ nights: z.int().transform((count) => count + 1), note: text.trim().default("") });
  const passOn = (change: object) =>
    run(new Saga("trip", 1, State, { key }).step("a", (state) => ({ ...state, ...change }), { changes: State }));
  await assert.rejects(passOn({}), /"nights", which the state would transform again/);
  assert.deepEqual(await passOn({ nights: 2 }), { id: "t1", nights: 3, cents: 0, note: "" });
});

test("start refuses what publish refuses, and its state reads back equal", async () => {
  const State = z.object({ id: text, cents: z.number().transform((price) => price * 100), extra: z.unknown() });
  const Event = message("trip.priced.v1", State, { key });
  const own = new Service("pricing", pgDatabase(pool)).emits(Event);
  const trips = own.saga(new Saga("priced", 1, State, { key }).sleep("1s"));
  await storeSagas(own);
  for (const extra of [new Map(), NaN, [undefined], /a/]) {
    const state = { id: "t1", cents: 2, extra };
    await assert.rejects(
      own.transaction((tx) => own.publish(tx, Event(state))),
      InvalidMessage,
    );
    await assert.rejects(
      own.transaction((tx) => trips.start(tx, state)),
      InvalidMessage,
    );
  }
  await own.transaction((tx) => trips.start(tx, { id: "t1", cents: 2, extra: 1 }));
  assert.deepEqual((await own.transaction((tx) => trips.read(tx, "t1")))?.state, { id: "t1", cents: 200, extra: 1 });
});

test("an effect's undo can take the effect's key", async () => {
  const [own, seen] = [newService(), [] as string[]];
  const built = saga()
    .effect("a", nothing, { undo: (_trip, _key, { type }, effectKey) => void seen.push(type, effectKey) })
    .effect("b", nothing, { undo: { run: (_trip, _key, _command, effectKey) => void seen.push(effectKey) } });
  own.saga(built);
  await deliver(own, built.commandOf("a.undo")(trip), { attributes: { maloteeffectkey: "k1" } });
  await deliver(own, built.commandOf("b.undo")(trip));
  assert.match(seen.join(), /^trip.a.undo,k1,[\w-]{36}$/);
  const plain = saga().effect("a", nothing, { undo: nothing }).effect("b", nothing, { undo: nothing });
  assert.equal(built.document(), plain.document());
});

test("uniqueKeys adds one member to the document", () => {
  const documentOf = (uniqueKeys?: boolean) =>
    JSON.parse(new Saga("trip", 1, Trip, { key, uniqueKeys }).effect("a", nothing).document());
  assert.deepEqual(documentOf(true), { ...documentOf(), unique_keys: true });
  assert(!("unique_keys" in documentOf(false)));
});

test("a parallel function cannot return the whole state", () => {
  assert.throws(() => saga().parallel((group) => group.step("a", () => trip, { changes: Trip })), /would overwrite/);
});

test("undefined cannot clear a field, and an omitted key leaves it", async (t) => {
  const State = Trip.extend({ coupon: text.optional() });
  const [changes, old] = [z.object({ coupon: text.nullish() }), { ...trip, coupon: "old" }];
  const returning = (result: object, options: object = {}) =>
    new Saga("trip", 1, State, { key, service }).step("a", () => result, { changes, ...options });
  const renamed = { changes: z.object({ code: text.nullish() }), done: { coupon: "reply.code" } };
  const reply = (await run(returning({ coupon: null }), old)) as { coupon?: string };
  const cleared = await new Scenario(returning({}), old).done("a", reply).run();
  assert.deepEqual([cleared.status, cleared.state.coupon], ["completed", undefined]);

  const warn = t.mock.method(process, "emitWarning", nothing);
  await run(returning({}), old);
  await run(returning({ coupon: undefined }));
  await run(returning({ coupon: undefined }, { done: { coupon: "reply.coupon?" } }), old);
  await run(returning({ nights: undefined }, { changes: z.object({ nights: z.int().optional() }) }));
  assert.equal(warn.mock.callCount(), 0);
  const unread = returning({ coupon: undefined }, { reads: ["nights"] });
  for (const clearing of [unread, returning({ coupon: undefined }), returning({ code: undefined }, renamed)]) {
    for (const state of [old, old]) await run(clearing, state);
  }
  assert.equal(warn.mock.callCount(), 3);
});
