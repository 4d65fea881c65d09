import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, test } from "node:test";
import { runInNewContext } from "node:vm";
import { command, Refuse, Saga, Service } from "malote";
import { pgDatabase } from "malote/pg";
import { deliver } from "malote/testing";
import { Pool } from "pg";
import { z } from "zod";
import { createDatabase, Paid, Placed } from "./fixture.mjs";

const database = await createDatabase();
const pool = new Pool({ connectionString: database.url });
after(() => pool.end().then(() => database.drop()));

const Order = z.object({ id: z.string(), note: z.string().optional() });
const Note = Order.pick({ note: true });
const Ship = command("order.ship.v1", Order, { key: "id", result: Note });
const nothing = () => {};
const status = (code: number) => new Response(null, { status: code });

class Result {
  readonly #error: unknown;

  constructor(error: unknown) {
    this.#error = error;
  }

  get error(): unknown {
    if (!this.#error) throw new Error("a success has no error");
    return this.#error;
  }
}

/** Each kind of function returns `result`. */
function setUp(result: unknown) {
  const [logged, id, give] = [[] as string[], randomUUID(), () => result as never];
  const service = new Service("shop", pgDatabase(pool), { log: (text) => void logged.push(text) });
  const saga = new Saga("order", 1, Order, { key: "id", service })
    .step("step", give, { undo: give })
    .step("changes", give, { changes: Note })
    .effect("effect", give, { undo: give });
  service.saga(saga);
  service
    .on(Placed, { emits: [Paid] }, (order, tx) => service.publish(tx, Paid(order)).then(give))
    .effect(Paid, { call: give, record: nothing })
    .command(Ship, give);
  const step = (name: string) => deliver(service, saga.commandOf(name)({ id }));
  const forward = () => [
    ...["step", "effect"].map(step),
    ...[Placed({ id }), Paid({ id })].map((event) => deliver(service, event)),
  ];
  const storing = () => [step("changes"), deliver(service, Ship({ id }))];
  return { id, logged, step, forward, storing, undos: () => ["step.undo", "effect.undo"].map(step) };
}

const error = new Error("sold out");
const failures: [string, unknown, RegExp][] = [
  ["an error", error, /sold out/],
  ["an error of another realm", runInNewContext('new Error("sold out")'), /sold out/],
  ["a result class with an error", new Result(error), /sold out/],
  ["an object with an error", { ok: false, reason: error }, /sold out/],
  ["a pair with an error", [error, undefined], /sold out/],
  ["a failed response", status(500), /status 500/],
  ["a network error's response", Response.error(), /status 0/],
];
for (const [name, result, expected] of failures) {
  test(`a function has failed if it returns ${name}`, async () => {
    const { id, forward, storing, undos } = setUp(result);
    await Promise.all([...forward(), ...storing(), ...undos()].map((attempt) => assert.rejects(attempt, expected)));
    assert.equal(await database.count(id), 0);
  });
}

test("one failed response among several fails the function", () =>
  assert.rejects(setUp([status(200), status(402)]).step("effect"), /status 402/));

test("a result that holds a Refuse refuses", async () => {
  const [reply] = await setUp(new Result(new Refuse("full"))).step("step");
  assert.deepEqual([reply?.type, reply?.data], ["order.step.refused", { reason: "full" }]);
});

test("a successful result is no failure", async () => {
  for (const result of [status(200), status(303), new Result(undefined), [{ status: "rejected", reason: error }]]) {
    await Promise.all(setUp(result).forward());
  }
});

for (const code of [404, 410]) {
  test(`the status ${code} only warns in an undo`, async () => {
    const { logged, forward, undos } = setUp(status(code));
    const replies = (await Promise.all(undos())).flat();
    assert.deepEqual(
      replies.map(({ type }) => type),
      ["order.step.undo.done", "order.effect.undo.done"],
    );
    assert.equal(logged.filter((line) => line.includes(`status ${code}`)).length, 2);
    await Promise.all(forward().map((attempt) => assert.rejects(attempt, { name: "FailedResponse" })));
  });
}

test("record judges the response or the result object that it receives", async () => {
  const seen: unknown[] = [];
  const [response, result] = [status(402), new Result(error)];
  const service = new Service("shop", pgDatabase(pool))
    .effect(Placed, { call: () => response, record: (outcome) => void seen.push(outcome) })
    .effect(Paid, { call: () => result, record: (...given) => void seen.push(given[0]) });
  for (const type of [Placed, Paid]) await deliver(service, type({ id: "o1" }));
  assert.deepEqual(seen, [response, result]);
});
