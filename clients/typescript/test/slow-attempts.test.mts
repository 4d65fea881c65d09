import assert from "node:assert/strict";
import { after, test, type TestContext } from "node:test";
import { Pending, Refuse, Saga, Service } from "malote";
import { events } from "malote/fetch";
import { pgDatabase } from "malote/pg";
import { Pool } from "pg";
import { z } from "zod";
import { drivers } from "../conformance/drivers.mjs";
import { createDatabase, latch, Paid, Placed, post } from "./fixture.mjs";

const database = await createDatabase();
after(() => database.drop());

const order = { id: "o1" };
const Order = z.object({ id: z.string(), cents: z.int().default(0) });
const nothing = () => {};
const summary = ({ status, headers }: Response) =>
  [status, headers.get("malote-error"), headers.get("retry-after")].filter(Boolean).join(" ");

/** A service with two connections for handlers, on a clock that the test advances. */
function setUp(t: TestContext) {
  const pool = new Pool({ connectionString: database.url, max: 4 });
  const [logged, clock, gates] = [[] as unknown[][], { now: 0 }, [] as (() => void)[]];
  t.mock.method(performance, "now", () => clock.now);
  t.after(() => (gates.forEach((open) => open()), pool.end()));
  const log = (...line: unknown[]) => void logged.push(line);
  const service = new Service("shop", pgDatabase(pool), { verifySignatures: false, log });
  let next: { begun: () => void; ends: Promise<void> } | undefined;
  const work = async () => {
    const own = next;
    next = undefined;
    own?.begun();
    await own?.ends;
  };
  /** Returns once the attempt hangs in `work`. */
  const hang = async (attempt: RequestInit) => {
    const [begun, ends] = [latch(), latch()];
    gates.push(ends.open);
    next = { begun: begun.open, ends: ends.opened };
    const response = post(service, attempt);
    await begun.opened;
    return { response, end: ends.open };
  };
  const attempt = (type: string, timeout?: string) =>
    database.attempt(service, type, order, {}, timeout ? { "malote-timeout": timeout } : {});
  return {
    service,
    logged,
    clock,
    work,
    hang,
    attempt,
    send: (given: RequestInit) => post(service, given).then(summary),
  };
}

test("no attempt starts while another with its key runs", async (t) => {
  const { service, logged, clock, work, hang, attempt, send } = setUp(t);
  service.effect(Placed, { call: work, record: nothing });
  const first = await attempt(Placed.type);
  const { response, end } = await hang(first);
  for (const [now, seconds] of [
    [0, 1],
    [43_000, 10],
    [1e7, 60],
  ] as const) {
    clock.now = now;
    assert.equal(await send(first), `409 AttemptRunning ${seconds}`);
  }
  assert.equal(await send(await attempt(Placed.type)), "204");
  end();
  assert.deepEqual([summary(await response), await send(first), logged], ["204", "204", []]);
});

test("a handler still runs after its connection is lost", async (t) => {
  const { service, work, hang, attempt, send } = setUp(t);
  let pid: unknown;
  service.on(Placed, async (_, tx) => {
    pid = (await tx.query("SELECT pg_backend_pid() AS pid")).rows[0].pid;
    await work();
  });
  const first = await attempt(Placed.type);
  const { response, end } = await hang(first);
  await database.client.query("SELECT pg_terminate_backend($1)", [pid]);
  assert.equal((await response).status, 500);
  assert.equal(await send(first), "409 AttemptRunning 1");
  end();
  await database.client.query("SELECT");
  await new Promise(setImmediate);
  assert.equal(await send(first), "204");
});

test("the capacity is exhausted while overdue attempts hold all of it", async (t) => {
  const { service, logged, clock, work, hang, attempt, send } = setUp(t);
  service.on(Placed, work).effect(Paid, { call: work, record: nothing });
  const probe = () => events(service)(new Request("http://127.0.0.1", { method: "HEAD" })).then(summary);
  const first = await attempt(Placed.type, "1000");
  await hang(await attempt(Paid.type, "1000"));
  await hang(first);
  clock.now = 2000;
  assert.equal(await probe(), "200");
  const second = await hang(await attempt(Placed.type, "1000"));
  assert.equal(await probe(), "200");
  clock.now = 4000;
  assert.deepEqual([await probe(), await send(first)], ["503 CapacityExhausted", "503 CapacityExhausted"]);
  assert.equal(logged.length, 1);
  second.end();
  await second.response;
  assert.equal(await probe(), "200");
  await hang(await attempt(Placed.type));
  clock.now = 1e9;
  assert.equal(await probe(), "200");
});

/** Puts a function of the test in place of one of the schema's. */
async function replaceFunction(t: TestContext, name: string, body?: string) {
  const signature = "(text, text, text, text)";
  const sql = (text: string) => database.client.query(text);
  const exists = (await sql(`SELECT to_regprocedure('malote.${name}${signature}') AS found`)).rows[0].found;
  if (exists) await sql(`ALTER FUNCTION malote.${name}${signature} RENAME TO replaced_${name}`);
  if (body)
    await sql(
      `CREATE FUNCTION malote.${name}${signature} RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN ${body}; END $$`,
    );
  t.after(async () => {
    await sql(`DROP FUNCTION IF EXISTS malote.${name}${signature}`);
    if (exists) await sql(`ALTER FUNCTION malote.replaced_${name}${signature} RENAME TO ${name}`);
  });
}

for (const [name, connect] of Object.entries(drivers)) {
  async function setUpSaga(t: TestContext) {
    const driver = await connect(database.url);
    t.after(() => driver.close());
    const logged: unknown[][] = [];
    const log = (...line: unknown[]) => void logged.push(line);
    const service = new Service("shop", driver.database, { verifySignatures: false, log });
    let outcome: unknown;
    const give = () => outcome as never;
    service.saga(
      new Saga("order", 1, Order, { key: "id", service })
        .step("hold", give)
        .effect("charge", give, { changes: ["cents"], undo: give }),
    );
    /** A token is not admitted a second time. */
    const answer = async (type: string, result: unknown, isLate = false) => {
      const attempt = await database.attempt(service, `order.${type}`, order);
      outcome = new Refuse("no");
      if (isLate) assert.equal((await post(service, attempt)).status, 204);
      outcome = result;
      return summary(await post(service, attempt));
    };
    return { logged, answer };
  }

  test(`${name}: only the late success of a function effect is recorded`, async (t) => {
    const { logged, answer } = await setUpSaga(t);
    const record = "INSERT INTO entry (id, trace) VALUES ('late', concat_ws(' ', $2, $3, $4)); RETURN true";
    for (const sqlFunction of ["reply_late", "record_pending"]) await replaceFunction(t, sqlFunction, record);
    const late = {
      charge: [{ cents: 7 }, new Refuse("no"), new Pending("p"), { cents: "7" }],
      "charge.undo": [undefined, new Response(null, { status: 500 })],
      hold: [undefined],
    };
    for (const [type, results] of Object.entries(late)) {
      for (const result of results) assert.equal(await answer(type, result, true), "204");
    }
    const { rows } = await database.client.query("DELETE FROM entry WHERE id = 'late' RETURNING trace");
    assert.deepEqual(rows.map(({ trace }) => String(trace)).sort(), [
      'order.charge.done {"cents":7} order.replies',
      "order.charge.undo.done {} order.replies",
      "p order.charge.done order.replies",
    ]);
    assert.deepEqual(logged, []);
  });

  test(`${name}: an older schema gets a warning for a late success`, async (t) => {
    const { logged, answer } = await setUpSaga(t);
    await replaceFunction(t, "reply_late");
    assert.equal(await answer("charge", { cents: 7 }, true), "204");
    assert.match(logged.join("\n"), /^order.charge succeeded late[^{\n]*$/);
  });

  test(`${name}: a withheld refusal is deferred`, async (t) => {
    const { logged, answer } = await setUpSaga(t);
    await replaceFunction(t, "reply", "RAISE object_in_use");
    assert.equal(await answer("charge", new Refuse("no")), "409 RefusalWithheld 10");
    assert.deepEqual(
      logged.map((line) => line.length),
      [1],
    );
    assert.match(await answer("hold", new Refuse("no")), /^500/);
    assert.match(await answer("charge", Object.assign(new Error(), { code: "55006" })), /^500/);
  });
}

test("an undo that takes its effect's key fails with an older sidecar", async (t) => {
  const { service, logged, attempt, send } = setUp(t);
  service.saga(
    new Saga("order", 1, Order, { key: "id" })
      .effect("a", nothing, { undo: (_order, _key, _command, _effectKey) => {} })
      .effect("b", nothing, { undo: (_order, _key, _command) => {} }),
  );
  assert.equal(await send(await attempt("order.a.undo")), "500 UsageError");
  assert.match(String(logged[0]?.[1]), /upgrade the sidecar/);
  assert.equal(await send(await attempt("order.b.undo")), "204");
});
