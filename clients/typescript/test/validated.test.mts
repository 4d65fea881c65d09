import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { Saga, Service } from "malote";
import { pgDatabase } from "malote/pg";
import { deliver, storeSagas } from "malote/testing";
import { Pool } from "pg";
import { z } from "zod";
import { z as z3 } from "zod/v3";
import { createDatabase, post } from "./fixture.mjs";

const database = await createDatabase();
const pool = new Pool({ connectionString: database.url });
after(() => pool.end().then(() => database.drop()));

const [key, id, past] = ["id" as const, "t1", "2001-01-01T00:00:00.000Z"];
const isFuture = (time: string | Date) => new Date(time) > new Date();
const future = z.coerce.date().refine(isFuture);
const Trip = z.object({ id: z.string(), at: future, cents: z.int().min(0).default(0) });
const newService = () => new Service("trips", pgDatabase(pool), { verifySignatures: false, log: () => {} });

/** Returns what a step receives, or the reason of the rejection. */
async function received(State: StandardSchemaV1, data: object, names?: string[], options = {}, jsonSchema?: {}) {
  const service = newService();
  let seen: unknown;
  const saga = new Saga("trip", 1, State as typeof Trip, { key, jsonSchema });
  service.saga(saga.step("a", (state) => void (seen = state), options));
  const attributes = { malotevalidated: JSON.stringify(names) };
  const response = await post(service, await database.attempt(service, "trip.a", { id, ...data }, attributes));
  return response.headers.get("malote-reject") ?? seen;
}

const Leg = z.object({
  at: future,
  get next() {
    return Leg.optional();
  },
});
const date = new Date(past);
const fields: [string, z.ZodType, unknown, unknown][] = [
  ["a refinement", future, past, date],
  ["an asynchronous refinement", z.string().refine(async (time) => isFuture(time)), past, past],
  ["a bound", z.coerce.date().min(new Date()), past, date],
  ["a year", z.int().min(new Date().getFullYear()), 2001, 2001],
  [
    "conversions around a rule",
    z
      .string()
      .trim()
      .refine(isFuture)
      .transform((time) => [time]),
    ` ${past} `,
    [past],
  ],
  [
    "a nested rule",
    z.array(z.object({ at: future.nullable(), n: z.int().default(1) })),
    [{ at: past }],
    [{ at: date, n: 1 }],
  ],
  ["a recursive schema", Leg, { at: past, next: { at: past } }, { at: date, next: { at: date } }],
  ["a lazy schema", z.lazy(() => future), past, date],
  [
    "a discriminated union",
    z.discriminatedUnion("is", [z.object({ is: z.literal("a"), at: future }), z.object({ is: z.literal("b") })]),
    { is: "a", at: past },
    { is: "a", at: date },
  ],
  [
    "a union that a rule decides",
    z.tuple([
      future,
      z
        .string()
        .refine(isFuture)
        .transform(() => 1)
        .or(z.string()),
    ]),
    [past, past],
    [date, past],
  ],
];
for (const [name, value, given, expected] of fields) {
  test(`a validated value stays valid: ${name}`, async () => {
    const State = z.object({ id: z.string(), value });
    assert.match(String(await received(State, { value: given }, ["id"])), /invalid payload.*value/);
    for (const names of [["value"], ["id", "value"]]) {
      assert.deepEqual(await received(State, { value: given }, names), { id, value: expected });
      assert.deepEqual(await received(State, { value: given }, names, { reads: ["value"] }), { value: expected });
    }
  });
}

test("types, required fields and unlisted fields are still validated", async () => {
  const State = Trip.extend({ until: future.optional() });
  assert.match(String(await received(State, { at: past })), /: at$/);
  assert.match(String(await received(State, { at: past, until: past }, ["at"])), /: until$/);
  assert.match(String(await received(State, {}, ["id", "at"])), /: at$/);
  for (const cents of ["1", 1.5, -1]) {
    assert.match(String(await received(State, { at: past, cents }, ["id", "at", "cents"])), /: cents$/);
  }
});

const Whole = z
  .object({ id: z.string(), at: z.string(), cents: z.int().default(0) })
  .refine(({ at }) => isFuture(at))
  .refine(({ cents }) => cents < 100);

test("a rule on the whole state is relaxed only if all its fields are listed", async () => {
  assert.deepEqual(await received(Whole, { at: past }, ["id", "at"]), { id, at: past, cents: 0 });
  assert.match(String(await received(Whole, { at: past }, ["at"])), /root/);
});

test("Zod 3 is relaxed too", async () => {
  const at = z3
    .string()
    .refine(isFuture)
    .transform((time) => [time]);
  const State = z3
    .object({ id: z3.string(), at: at.optional(), on: z3.coerce.date().min(new Date()) })
    .refine(() => false);
  const json = { properties: { id: { type: "string" }, at: {}, on: {} }, required: ["id"] };
  const read = (...names: string[]) => received(State, { at: past, on: past }, names, {}, json);
  assert.deepEqual(await read("id", "at", "on"), { id, at: [past], on: date });
  assert.match(String(await read("at")), /: on/);
});

test("a function may pass a validated value on, but not return another that is invalid", async () => {
  const run = async (
    State: StandardSchemaV1,
    work: (state: z.infer<typeof Trip>) => object,
    changes: unknown = State,
  ) => {
    const service = newService();
    const saga = new Saga("trip", 1, State as typeof Trip, { key }).step("a", work, { changes } as {});
    service.saga(saga);
    const attributes = { malotevalidated: '["id", "at", "cents"]' };
    return (await deliver(service, saga.commandOf("a")({ id, at: past }), { attributes }))[0]?.data;
  };
  assert.deepEqual(await run(Trip, (trip) => ({ ...trip, cents: 5 })), { id, at: date, cents: 5 });
  assert.deepEqual(await run(Trip, ({ at }) => ({ at }), ["at"]), { at: date });
  assert.deepEqual(await run(Whole, (trip) => ({ ...trip, cents: 5 })), { id, at: past, cents: 5 });
  await assert.rejects(
    run(Whole, (trip) => ({ ...trip, cents: 500 })),
    /trip.a.done: \(root\)/,
  );
  await assert.rejects(
    run(Trip, (trip) => ({ ...trip, at: new Date(5) })),
    /trip.a.done: at/,
  );
  await assert.rejects(
    run(Trip, ({ at }) => (at.setTime(5), { at }), ["at"]),
    /trip.a.done: at/,
  );
});

test("read returns a state that has expired, which start refuses", async () => {
  let isOpen = true;
  const service = newService();
  const State = z.object({ id: z.string().refine(() => isOpen) });
  const trips = service.saga(new Saga("trip", 1, State, { key }).sleep("1s"));
  await storeSagas(service);
  await service.transaction((tx) => trips.start(tx, { id }));
  isOpen = false;
  assert.deepEqual((await service.transaction((tx) => trips.read(tx, id)))?.state, { id });
  await assert.rejects(
    service.transaction((tx) => trips.start(tx, { id: "t2" })),
    /invalid payload/,
  );
});
