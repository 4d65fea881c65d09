import assert from "node:assert/strict";
import { after, test, type TestContext } from "node:test";
import { Pending, Refuse, Saga, Service } from "malote";
import { pgDatabase } from "malote/pg";
import { deliver } from "malote/testing";
import { type ClientBase, Pool } from "pg";
import { z } from "zod";
import { createDatabase, post } from "./fixture.mjs";

const database = await createDatabase();
const pool = new Pool({ connectionString: database.url });
after(() => pool.end().then(() => database.drop()));

const nothing = () => {};
const Trip = z.object({ id: z.string(), cents: z.int().optional(), code: z.string().optional() });
type Version = Saga<z.input<typeof Trip>, z.output<typeof Trip>, ClientBase>;
const version = (number: number): Version => new Saga("trip", number, Trip, { key: "id" });

function serviceWith(versions: Version[], own: number[] = []) {
  const service = new Service("trips", pgDatabase(pool), { verifySignatures: false });
  for (const saga of versions) service.saga(saga, { ownFunctions: own.includes(saga.version) });
  return service;
}

async function send(service: Service<ClientBase>, name: string, number: number, more = {}) {
  const attributes = { malotesagaversion: String(number) };
  const [reply] = await deliver(service, { type: `trip.${name}`, data: { id: "t1", ...more } }, { attributes });
  return reply && { [reply.type]: reply.data };
}

function warningsOf(t: TestContext): () => string[] {
  const { mock } = t.mock.method(process, "emitWarning", nothing);
  return () => mock.calls.map((call) => String(call.arguments[0]));
}

test("a version with its own functions runs them, in any order of registration", async () => {
  const seen: string[] = [];
  const versions = [
    version(1)
      .step("a", () => ({ code: "old" }), { changes: ["code"], when: () => false, undo: () => void seen.push("undo") })
      .onEnd(() => seen.push("old end")),
    version(3)
      .step("a", () => ({ cents: 3 }), { changes: ["cents"], when: () => true })
      .onEnd(() => seen.push("new end")),
  ];
  const services = [serviceWith(versions, [1]), serviceWith(versions.toReversed(), [1])];
  for (const service of services) {
    assert.deepEqual(await send(service, "a", 1), { "trip.a.done": { code: "old" } });
    assert.deepEqual(await send(service, "a", 2), { "trip.a.done": { cents: 3 } });
    assert.deepEqual(await send(service, "a.when", 1), { "trip.a.when.done": { holds: false } });
    for (const number of [1, 3]) {
      await send(service, "a.undo", number);
      await send(service, "on-end", number, { malote_status: "completed" });
    }
    assert.deepEqual(seen.splice(0), ["undo", "old end", "new end"]);
    const { saga_options, sagas: _, ...declared } = service.declaration();
    assert.deepEqual(saga_options, { trip: { own_functions: [1] } });
    assert.deepEqual({ ...declared, sagas: [] }, { ...serviceWith(versions.slice(1)).declaration(), sagas: [] });
  }
  assert.throws(() => serviceWith(versions), /version 1 needs trip.a.undo.*ownFunctions/);
});

test("the endpoint selects the version, also for a refusal", async () => {
  const service = serviceWith([version(1).step("a", () => new Refuse("old")), version(2).step("a", nothing)], [1]);
  const attempt = await database.attempt(service, "trip.a", { id: "t1" }, { malotesagaversion: "1" });
  assert.equal((await post(service, attempt)).status, 204);
  const { id } = JSON.parse(attempt.body as string);
  const { rows } = await pool.query("SELECT malote.test_published($1) AS all", [id]);
  assert.equal(rows[0].all[0].type, "trip.a.refused");
});

test("a deferred reply has the result of its own version", async () => {
  const old = version(1).effect("a", () => new Pending("r1"), { changes: ["code"] });
  const service = serviceWith([old, version(2).effect("a", () => ({ cents: 1 }), { changes: ["cents"] })], [1]);
  await send(service, "a", 1);
  const reply = old.commandOf("a").done({ code: "x" });
  assert.equal(await service.transaction((tx) => service.sendReply(tx, "r1", reply)), "sent");
});

test("a name cannot change its kind while a version has its own functions", () => {
  const versions = [version(1).effect("a", nothing), version(2).step("a", nothing)];
  for (const list of [versions, versions.toReversed()]) {
    assert.throws(() => serviceWith(list, [1]), /an effect in version 1, and a step in version 2.*new name/);
    assert(!("saga_options" in serviceWith(list).declaration()));
  }
  // @ts-expect-error
  assert.throws(() => serviceWith([]).saga(version(1), { own_functions: true }), /unknown option/);
});

test("a version whose functions would not run gets one warning", async (t) => {
  const warnings = warningsOf(t);
  const same = (number: number) => version(number).step("a", () => undefined, { when: () => true });
  const other = version(2)
    .step("a", () => null, { when: () => false })
    .step("b", nothing);
  serviceWith([same(1), other, same(3)], [2]).declaration();
  serviceWith([same(1), version(2).step("a", () => undefined, { undo: nothing })]).declaration();
  assert.deepEqual(warnings(), []);
  const service = serviceWith([same(1), other, same(3)]);
  await send(service, "a", 2);
  service.declaration();
  assert.equal(warnings().length, 1);
  assert.match(warnings()[0]!, /trip version 2 .* "a", "a.when", but .*ownFunctions/);
});

test("a renamed step also answers its old types", async (t) => {
  const [warnings, seen] = [warningsOf(t), [] as string[]];
  const define = (renamedFrom?: string) =>
    version(2).step("new", () => ({ cents: 2 }), {
      renamedFrom,
      changes: ["cents"],
      when: () => true,
      undo: () => void seen.push("undo"),
    });
  const renamed = define("old name");
  assert.equal(renamed.document(), define().document());
  const service = serviceWith([renamed]);
  assert.deepEqual(await send(service, "old-name", 1), { "trip.old-name.done": { cents: 2 } });
  assert.deepEqual(await send(service, "old-name.when", 1), { "trip.old-name.when.done": { holds: true } });
  assert.deepEqual([await send(service, "old-name.undo", 1), seen], [{ "trip.old-name.undo.done": {} }, ["undo"]]);
  const { saga_options, answers, emits } = service.declaration();
  assert.deepEqual(saga_options, { trip: { renamed: { "old name": "new", "old name.when": "new.when" } } });
  assert.equal(answers?.find(({ type }) => type === "trip.old-name.undo")?.topic, "trip.old-name");
  assert.equal(emits?.find(({ type }) => type === "trip.old-name.done")?.terminal, true);

  const old = version(1).step("old name", () => ({ cents: 1 }), { changes: ["cents"] });
  assert.deepEqual(await send(serviceWith([renamed, old], [1]), "old-name", 1), { "trip.old-name.done": { cents: 1 } });
  assert.deepEqual(await send(serviceWith([renamed, old]), "old-name", 1), { "trip.old-name.done": { cents: 2 } });
  assert.match(warnings().join(), /^trip version 1 has other functions for "old name", but/);
  assert.deepEqual(serviceWith([old, renamed], [1]).declaration(), serviceWith([renamed, old], [1]).declaration());
});

test("an old name cannot be that of a current step", () => {
  const renamedFrom = "a";
  assert.throws(() => version(1).step("a", nothing, { renamedFrom }), /cannot be renamed/);
  assert.throws(() => version(1).sleep("1s", { name: "a" }).effect("b", nothing, { renamedFrom }), /cannot be renamed/);
  assert.throws(() => version(1).step("b", nothing, { renamedFrom }).step("a", nothing), /cannot be renamed/);
});
