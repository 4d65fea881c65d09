// Pools, driver settings and logs, also with a second copy of the package.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { after, test, type TestContext } from "node:test";
import { inspect } from "node:util";
import { eq } from "drizzle-orm";
import { drizzle } from "drizzle-orm/node-postgres";
import { pgTable, text } from "drizzle-orm/pg-core";
import { message, Pending, Reject, Saga, Service, TransactionEnded } from "malote";
import { drizzleDatabase } from "malote/drizzle";
import { events } from "malote/fetch";
import { pgDatabase } from "malote/pg";
import { deliver, storeSagas } from "malote/testing";
import { type ClientBase, Pool } from "pg";
import { z } from "zod";
import { drivers } from "../conformance/drivers.mjs";
import { createDatabase, latch, Paid, Placed } from "./fixture.mjs";

const database = await createDatabase();
after(() => database.drop());

const require = createRequire(import.meta.url);
const folder = dirname(require.resolve("malote"));
for (const path of Object.keys(require.cache)) if (path.startsWith(folder)) delete require.cache[path];
const copy = require("malote") as typeof import("malote");

function connect(t: TestContext, options: object = {}) {
  const pool = new Pool({ connectionString: database.url, ...options });
  t.after(() => pool.end());
  const service = new Service("shop", pgDatabase(pool)).emits(Paid);
  return { pool, service, twin: new copy.Service("shop", pgDatabase(pool)).emits(Paid) };
}

test("transactions of two copies leave a connection for the pool's queries and for nested transactions", async (t) => {
  const { pool, service, twin } = connect(t, { max: 3, connectionTimeoutMillis: 10_000 });
  const work = () => pool.query("SELECT").then(() => twin.transaction((tx) => tx.query("SELECT")));
  await Promise.all([service, twin, service, twin, service, twin].map((one) => one.transaction(work)));
});

test("a pool of two runs two transactions", async (t) => {
  const [{ service }, second] = [connect(t, { max: 2 }), latch()];
  await Promise.all([service.transaction(() => second.opened), service.transaction(async () => second.open())]);
});

test("a lost connection frees its share, and the transactions nested in it", async (t) => {
  const { pool, service } = connect(t, { max: 3 });
  const stall = (tx: ClientBase) =>
    service.transaction(async () => {
      await tx.query("SET LOCAL idle_in_transaction_session_timeout = 1");
      await latch().opened;
    });
  await Promise.all([1, 2, 3, 4, 5].map(() => assert.rejects(service.transaction(stall))));
  await service.transaction(() => service.transaction(() => pool.query("SELECT")));
});

test("a transaction nested in a handler gets one warning", async (t) => {
  const logged: string[] = [];
  const service = new Service("shop", pgDatabase(connect(t).pool), { log: (line) => logged.push(line) });
  service.on(Placed, () => service.transaction(async () => {}));
  for (const id of ["a", "b"]) await deliver(service, Placed({ id }));
  assert.match(logged.join("\n"), /^.*pass its tx.*$/);
});

test("the pool's timeout limits the wait for a share", async (t) => {
  const { service } = connect(t, { max: 1, connectionTimeoutMillis: 60_000 });
  const [begun, done] = [latch(), latch()];
  const first = service.transaction(() => (begun.open(), done.opened));
  await begun.opened;
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const second = service.transaction(async () => {});
  t.mock.timers.tick(60_001);
  t.mock.timers.reset();
  done.open();
  await Promise.all([first, assert.rejects(second, { name: "PoolTimeout" })]);
  await service.transaction(async () => {});
});

test("two copies share errors, Pending, message types and the handler's transaction", async (t) => {
  class Own extends Reject {}
  assert.notEqual(copy.Reject, Reject);
  assert(new copy.Reject() instanceof Reject && new Own() instanceof Own && !(new Reject() instanceof Own));
  const [{ service, twin }, id] = [connect(t), randomUUID()];
  const done = copy.message(Paid.type, z.object({ id: z.string() }), { key: "id", topic: "orders" });
  assert.throws(() => service.emits(message(Paid.type, Paid.schema, { key: "id" })), /two definitions/);
  service.command(Placed, { done }, async (order) => {
    await assert.rejects(
      twin.transaction((tx) => twin.publish(tx, done(order))),
      /the handler's transaction/,
    );
    return new copy.Pending(id);
  });
  assert.deepEqual(await deliver(service, Placed({ id })), []);
});

test("another copy's Refuse rolls back and refuses, in a command and in a function step", async (t) => {
  const [{ service }, id] = [connect(t), randomUUID()];
  const refuse = async (_: unknown, tx: ClientBase) => {
    await tx.query("INSERT INTO entry (id) VALUES ($1)", [id]);
    throw new copy.Refuse("full");
  };
  const Hold = copy.command("hold.v1", Paid.schema, { key: "id" });
  const saga = new copy.Saga("trip", 1, Paid.schema, { key: "id" }).step("hold", refuse);
  service.command(Hold, refuse).saga(saga);
  for (const type of [Hold, saga.commandOf("hold")]) {
    assert.deepEqual((await deliver(service, type({ id: "t1" })))[0]?.data, { reason: "full" });
  }
  assert.equal(await database.count(id), 0);
});

test("a released client cannot publish into the next transaction", async (t) => {
  const { pool, service } = connect(t, { max: 1 });
  const client = await pool.connect();
  client.release();
  await service.transaction(() => assert.rejects(service.publish(client, Paid({ id: "a" })), TransactionEnded));
});

for (const options of [{ binary: true }, { types: { getTypeParser: () => (value: string) => Buffer.from(value) } }]) {
  test(`results do not depend on pg's option ${Object.keys(options).join()}`, async (t) => {
    const { service } = connect(t, options);
    service.on(Placed, (order, tx) => service.publish(tx, Paid(order)));
    assert.deepEqual((await deliver(service, Placed({ id: "é✓" })))[0]?.data, { id: "é✓" });
  });
}

test("Drizzle: a write counts as used in a subquery or a prepared statement", async (t) => {
  const [id, entry] = [randomUUID(), pgTable("entry", { id: text() })];
  const service = new Service("shop", drizzleDatabase(drizzle(connect(t).pool)));
  await service.transaction(async (tx) => {
    const added = tx.$with("added").as(tx.insert(entry).values({ id }).returning());
    await tx.with(added).select().from(added);
    await tx.insert(entry).values({ id }).prepare("add").execute();
    await tx.update(entry).set({ id }).where(eq(entry.id, id)).execute();
    void tx.select().from(entry);
  });
  await assert.rejects(
    service.transaction(async (tx) => void tx.delete(entry).where(eq(entry.id, id))),
    /never ran/,
  );
  assert.equal(await database.count(id), 2);
});

test("a deferred reply must have its command's key, in the reply's own type", async (t) => {
  for (const [field, own, other] of [
    [z.string(), "7", "8"],
    [z.int(), 7, 8],
    [z.coerce.bigint(), 7n, 8n],
  ] as const) {
    const [{ service }, reference] = [connect(t), randomUUID()];
    const done = message("done.v1", z.object({ id: field }), { key: "id" });
    await deliver(
      service.command(Placed, { done }, () => new Pending(reference)),
      Placed({ id: "7" }),
    );
    const send = (id: unknown) => service.transaction((tx) => service.sendReply(tx, reference, done({ id })));
    await assert.rejects(send(other), { code: "22023" });
    assert.equal(await send(own), "sent");
  }
});

for (const [name, open] of Object.entries(drivers)) {
  test(`${name}: a logged error has its SQLSTATE and stack, but no values`, async (t) => {
    const [driver, secret] = [await open(database.url), randomUUID()];
    t.after(() => driver.close());
    const insert = async (tx: object) => driver.insert(tx, { id: secret, key: "k", number: 1n, trace: "" });
    const cast = async (tx: object) => driver.execute(tx, `SELECT '${secret}'::int`);
    const failures: [RegExp, (tx: object) => Promise<unknown>][] = [
      [/entry_id_key_key.*23505/, (tx) => insert(tx).then(() => insert(tx))],
      [/22P02/, cast],
      [/22P02/, (tx) => cast(tx).catch((error: unknown) => Promise.reject(new AggregateError([error])))],
      [/22P02/, (tx) => cast(tx).catch((cause: Error) => Promise.reject(new Error(`no: ${cause.message}`, { cause })))],
    ];
    for (const [expected, fail] of failures) {
      let logged = "";
      const log = (_: string, error: unknown) => (logged += inspect(error, { depth: 9 }));
      const service = new Service("shop", driver.database, { verifySignatures: false, log });
      const id = randomUUID();
      const { rows } = await database.client.query("SELECT malote.test_token('shop', $1, $2, 'k', false)", [
        id,
        Placed.type,
      ]);
      const init = {
        method: "POST",
        headers: { "malote-attempt": rows[0].test_token },
        body: JSON.stringify({ id, ...Placed({ id }) }),
      };
      await events(service.on(Placed, (_, tx) => fail(tx)))(new Request("http://127.0.0.1", init));
      assert(expected.test(logged) && logged.includes("    at ") && !logged.includes(secret), logged);
    }
  });

  test(`${name}: a signal that the instance's version never awaits has an error type`, async (t) => {
    const [driver, id] = [await open(database.url), randomUUID()];
    t.after(() => driver.close());
    const service = new Service("shop", driver.database);
    const sagas = service.saga(new Saga("order", 1, Paid.schema, { key: "id" }).waitFor(Paid, { within: "1h" }));
    await storeSagas(service);
    await service.transaction((tx) => sagas.start(tx, { id }));
    await assert.rejects(
      service.transaction((tx) => sagas.signal(tx, id, Placed({ id }))),
      { name: "UnknownSignal" },
    );
  });
}
