import assert from "node:assert/strict";
import { after, test, type TestContext } from "node:test";
import { Saga, type SagaInstance, Service } from "malote";
import { pgDatabase } from "malote/pg";
import { deliver, storeSagas } from "malote/testing";
import { Pool } from "pg";
import { z } from "zod";
import { createDatabase, Placed } from "./fixture.mjs";

const database = await createDatabase();
const pool = new Pool({ connectionString: database.url });
after(() => pool.end().then(() => database.drop()));

const adapter = pgDatabase(pool);
const logged: string[] = [];
const service = new Service("shop", adapter, { log: (text) => logged.push(text) });
const orders = service.saga(
  new Saga("order", 1, z.strictObject({ id: z.int() }), { key: "id" })
    .parallel((group) => group.effect("paid", () => {}, { when: () => true, nothingToUndo: true }))
    .sleep("1s", { name: "say.when" }),
);
await storeSagas(service);
for (const id of [1, 2]) await service.transaction((tx) => orders.start(tx, { id }));

/** Answers successive reads, since nothing advances a saga without a sidecar. Returns the rows that are left. */
function script(t: TestContext, ...rows: (object | null)[]): unknown[] {
  const base = { id: "s1", version: 1, status: "running", reason: null, state: '{"id":1}', waiting: [] };
  t.mock.method(adapter, "query", async (_: unknown, sql: string) => {
    if (sql.includes("explain_wait")) return "";
    assert(rows.length > 0, "one read too many");
    const row = rows.shift();
    return JSON.stringify(row && { ...base, ...row });
  });
  return rows;
}

test("readMany reads the keys that exist with one statement", async (t) => {
  await service.transaction(async (tx) => {
    const query = t.mock.method(adapter, "query");
    assert.equal((await orders.readMany(tx, [])).size, 0);
    const found = await orders.readMany(tx, [2, 7, "1", 2, 'a"b']);
    assert.equal(query.mock.callCount(), 1);
    assert.deepEqual([...found.keys()], [2, "1"]);
    assert.deepEqual([found.get(2)?.state, found.get("1")], [{ id: 2 }, await orders.read(tx, 1)]);
    // @ts-expect-error
    await assert.rejects(orders.readMany(tx, "12"), /array of keys/);
  });
});

test("wait returns the last instance after its time limit, and logs the cause once", async () => {
  await orders.wait(2, "0s");
  assert.equal((await orders.wait(1, "1ms", { step: "paid" }))?.status, "running");
  assert.equal(await orders.wait(7, "0s"), undefined);
  assert.match(logged.join("\n"), /^a wait for saga order \S+ has expired: no sidecar relays.*$/);
});

test("wait continues until the end, and holds no connection in between", async (t) => {
  const left = script(t, null, { status: "stuck" }, { status: "compensating" }, { status: "compensated" });
  const released = t.mock.fn();
  pool.on("release", released);
  assert.equal((await orders.wait(1, "1h"))?.status, "compensated");
  assert.deepEqual([left.length, released.mock.callCount()], [0, 4]);
});

test("wait returns once its step is passed, without the steps of conditions", async (t) => {
  const passed = ["gone.when", "paid.when", "paid", "say.when"];
  script(t, { passed: ["paid.when"] }, { passed, state: '{"id":1,"when:paid":true,"when:gone":false}' });
  const found = await orders.wait(1, "1h", { step: "paid" });
  assert.deepEqual([found?.passed, found?.state], [["paid", "say.when"], { id: 1 }]);
});

test("a renamed step is passed under its new name", async (t) => {
  const [shop, nothing] = [new Service("shop", adapter), () => {}];
  const version = (number: number) => new Saga("order", number, z.object({ id: z.int() }), { key: "id" });
  const current = shop.saga(version(3).step("c", nothing, { renamedFrom: "b" }).sleep("1s", { name: "a" }));
  shop.saga(version(2).step("b", nothing, { renamedFrom: "a" }));
  const rows = ["a", "b", "a", "b"].map((name, index) => ({ version: index + 1, passed: [`${name}.when`, name] }));
  script(t, ...rows);
  for (const today of ["c", "c", "a", "b"]) {
    assert.deepEqual((await current.wait(1, today === "c" ? "1h" : "0s", { step: "c" }))?.passed, [today]);
  }
});

test("`passed` is an ordinary member, and is empty on an older schema", async (t) => {
  script(t, { status: "completed" }, {});
  const [stateJson, found] = ['{"id":1}', await orders.wait(1, "1h")];
  const rest = { reason: undefined, state: { id: 1 }, stateJson, waiting: [], passed: [] };
  assert.deepEqual(found, { id: "s1", version: 1, status: "completed", ...rest } satisfies SagaInstance<object>);
  await assert.rejects(orders.wait(1, "1h", { step: "paid" }), /migrate the schema/);
});

test("wait can be cancelled", async () => {
  const controller = new AbortController();
  pool.once("release", () => controller.abort(new RangeError()));
  await assert.rejects(orders.wait(1, "1h", { signal: controller.signal }), RangeError);
});

test("wait refuses an unknown step, and a transaction around it", async () => {
  await assert.rejects(orders.wait(1, "1h", { step: "payed" }), /its steps are paid, say.when$/);
  // @ts-expect-error
  await assert.rejects(orders.wait(1, 3000), /duration/);
  await assert.rejects(
    service.transaction(() => orders.wait(1, "1h")),
    /call it afterwards/,
  );
  service.on(Placed, () => orders.wait(1, "1h"));
  await assert.rejects(deliver(service, Placed({ id: "o1" })), /call it afterwards/);
});

test("a start compares the nested fields with the stored ones", async () => {
  const shop = new Service("carts", adapter);
  const state = z.object({ id: z.int(), line: z.object({ price: z.int() }) });
  const carts = shop.saga(new Saga("cart", 1, state, { key: "id" }).onEnd(() => {}));
  await storeSagas(shop);
  const start = async (properties: object) => {
    const schema = { properties: { line: { properties } } };
    await pool.query("UPDATE malote.saga_document SET state_schema = $1 WHERE definition = 'cart'", [schema]);
    return shop.transaction((tx) => carts.start(tx, { id: 1, line: { price: 5 } }));
  };
  await assert.rejects(start({}), /nested field line.price/);
  assert.equal(await start({ price: {} }), true);
  shop.saga(new Saga("cart", 2, state, { key: "id" }).onEnd(() => {}));
  assert.equal(await start({}), false);
  await assert.rejects(start({ amount: {} }), /nested field line.amount/);
});
