// Values reach commands and the state unchanged, or are refused.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { command, message, Saga } from "malote";
import { checkSaga, Scenario } from "malote/testing";
import { z } from "zod";

const key = "order";
const [Keyed, note] = [z.object({ order: z.string() }), z.string().nullable()];
const done = message("done.v1", Keyed, { key });
const sender = (x: z.ZodType) => command("send.v1", Keyed.extend({ x }), { key, done });
const sagaWith = (x: z.ZodType) => new Saga("fields", 1, Keyed.extend({ x }), { key });
const Send = sender(note);

test("null reaches the participant", async () => {
  const big = z.coerce.bigint().nullable().default(5n);
  for (const field of [note.default("basic"), note, big, z.unknown(), z.literal(["a", null])]) {
    const [saga, state] = [sagaWith(field).step(sender(field), { pivot: true }), { order: "o1", x: null }];
    assert.deepEqual((await new Scenario(saga, state).run()).sent, [Send(state)]);
  }
});

test("an explicit path sends null", () => {
  for (const x of ["state.x", "state.x?", { nullable: "state.x" }] as const) {
    assert.match(sagaWith(note).step(Send, { fields: { x } }).document(), /"nullable": "state.x"/);
  }
});

test("a null in a reply or signal clears the state, and an absent field does not", async () => {
  const Replied = message("replied.v1", Keyed.extend({ x: note.optional() }), { key });
  const Ask = command("ask.v1", Keyed, { key, done: Replied });
  const start = { order: "o1", x: "old" };
  for (const [field, done, cleared] of [
    [note, undefined, null],
    [note.default("basic"), undefined, null],
    [z.string().optional(), undefined, undefined],
    [z.string().default("basic"), undefined, "old"],
    [note, { x: "reply.x" }, null],
    [note, { x: { nullable: "reply.x" } }, null],
    [note, { x: "reply.x?" }, "old"],
  ] as const) {
    const options = { within: "1h", ...(done && { done }) } as const;
    const [asks, waits] = [
      sagaWith(field).step(Ask, { ...options, pivot: true }),
      sagaWith(field).waitFor(Replied, options),
    ];
    checkSaga(asks);
    for (const [x, expected] of [
      [null, cleared],
      [undefined, "old"],
      ["new", "new"],
    ] as const) {
      const answer = Replied({ order: "o1", x });
      for (const scenario of [new Scenario(asks, start).reply(answer), new Scenario(waits, start).signal(answer)]) {
        const { status, state } = await scenario.run();
        assert.deepEqual([status, state.x], ["completed", expected]);
      }
    }
  }
});

test("the state has its defaults beside a transform", async () => {
  const fields = { x: note.default("basic"), y: z.coerce.bigint().default(5n) };
  const Both = command("both.v1", Keyed.extend({ x: note, y: z.int().optional() }), { key, done });
  const State = Keyed.extend({ ...fields, cents: z.number().transform((euros) => euros * 100) });
  const saga = new Saga("fields", 1, State, { key }).step(Both, { pivot: true });
  const { sent } = await new Scenario(saga, { order: "o1", cents: 2 }).run();
  assert.deepEqual(sent, [Both({ order: "o1", x: "basic", y: 5 })]);
});

test("a computed default stays out of the document", () => {
  for (const field of [z.string().default(randomUUID), z.number().default(Date.now)]) {
    assert.doesNotMatch(sagaWith(field).sleep("1s").document(), /defaults|\?/);
    assert.throws(() => new Saga("fields", 1, Keyed, { key }).step(sender(field)), /needs x/);
  }
});

test("a reply never sets the key", async () => {
  const State = z.object({ order: z.string().default("o1"), x: note });
  const saga = new Saga("fields", 1, State, { key }).step(Send, { pivot: true });
  const { state } = await new Scenario(saga, { x: "a" }).reply(done({ order: "other" })).run();
  assert.equal(state.order, "o1");
});

test("an empty retry policy is kept", () => {
  const saga = sagaWith(note).step(Send, { retry: {}, undo: { send: Send, retry: {} } });
  assert.equal(saga.document().match(/"retry": {}/g)?.length, 2);
});

test("a duration may have several units", () => {
  assert.match(sagaWith(note).sleep("1h30m").document(), /"90m"/);
});

const mistakes: Record<string, () => unknown> = {
  // @ts-expect-error
  'unknown option "refuse"': () => command("send.v1", Keyed, { key, done, refuse: done }),
  // @ts-expect-error
  "needs an object": () => sagaWith(note).step(Send, { retry: 3 }),
  // @ts-expect-error
  "value: null": () => sagaWith(note).step(Send, { fields: { x: null } }),
  "compared as text": () => sagaWith(note).sleep("1s", { when: { all: [{ path: "state.x", eq: "state.order" }] } }),
};
for (const [text, mistake] of Object.entries(mistakes)) {
  test(`a mistake is refused: ${text}`, () => assert.throws(mistake, new RegExp(text)));
}

test("a reply does not replace a generated value", () => {
  const saga = sagaWith(z.string().default(randomUUID)).waitFor(Send, { within: "1s" });
  assert.doesNotMatch(saga.document(), /reply\.x/);
});

test("a misspelt choice is refused", () => {
  const saga = sagaWith(z.enum(["gold", "basic"]).nullable()).sleep("1s", { when: { path: "state.x?", eq: "gold" } });
  assert.throws(() => saga.sleep("1s", { when: { path: "state.x?", in: ["gold", "GOLD"] } }), /is never "GOLD"/);
});

test("times are ordered", async () => {
  const noon = new Date("2026-03-01T12:00:00Z");
  for (const [field, early, late, lt] of [
    [z.coerce.date(), new Date(noon.getTime() - 1), noon, noon],
    [z.iso.datetime({ offset: true }), "2026-03-01T13:59:59.9999+02:00", "2026-03-01T12:00:00Z", noon],
    [z.iso.date(), "2026-02-28", "2026-03-01", "2026-03-01"],
  ] as const) {
    const saga = sagaWith(field).sleep("1s", { when: { path: "state.x", lt } });
    checkSaga(saga);
    assert.deepEqual((await new Scenario(saga, { order: "o1", x: early }).run()).waiting, ["sleep"]);
    assert.deepEqual((await new Scenario(saga, { order: "o1", x: late }).run()).waiting, []);
  }
});

test("an invalid date is no operand", () => {
  assert.throws(() => sagaWith(note).sleep("1s", { when: { path: "state.x", lt: new Date(NaN) } }), /invalid Date/);
});

test("a date or a timestamp is compared only with its own kind", () => {
  const [day, noon] = ["2026-03-01", new Date("2026-03-01T12:00:00Z")];
  for (const [x, y, constants] of [
    [z.iso.date(), z.iso.datetime(), [noon, noon.toISOString(), "2026-3-1", 20260301]],
    [z.iso.datetime().nullable(), z.iso.date(), [day, 1700000000, "noon"]],
    [z.int(), z.iso.date(), []],
  ] as const) {
    const saga = new Saga("times", 1, Keyed.extend({ x, y }), { key });
    for (const operand of [{ path: "state.y" } as const, ...constants]) {
      assert.throws(() => saga.sleep("1s", { when: { path: "state.x?", eq: operand } }), /only with/);
      assert.throws(() => saga.sleep("1s", { when: { all: [{ path: "state.x", lt: operand }] } }), /only with/);
    }
    saga.sleep("1s", { when: { path: "state.y", set: true } });
  }
});

test("a copy to another type is refused", () => {
  for (const [source, target] of [
    [z.string(), z.int()],
    [z.number(), z.string()],
    [z.iso.datetime(), z.iso.date()],
    [z.array(z.string()), z.string()],
  ] as const) {
    const saga = sagaWith(target.optional());
    const renamed = message("renamed.v1", Keyed.extend({ y: source }), { key });
    assert.throws(() => saga.waitFor(sender(source), { within: "1s" }), /cannot be copied/);
    assert.throws(() => saga.waitFor(renamed, { within: "1s", done: { x: "reply.y?" } }), /cannot be copied/);
  }
  sagaWith(z.number().optional()).waitFor(sender(z.int()), { within: "1s" });
});

test("a null is not assigned to a field that cannot hold it", () => {
  assert.throws(() => sagaWith(z.string()).waitFor(Send, { within: "1s", done: { x: "reply.x" } }), /"reply\.x\?"/);
  sagaWith(z.string()).waitFor(Send, { within: "1s", done: { x: "reply.x?" } });
});

test("decimal strings compare by value on request", async () => {
  const State = Keyed.extend({ x: z.string(), y: z.string().optional() });
  const [path, other] = ["state.x", { path: "state.y?" }] as const;
  for (const [when, y, holds] of [
    [{ path, eq: other }, "10.5", false],
    [{ path, eq: other, decimal: true }, "10.5", true],
    [{ path, eq: other, decimal: true }, "10.500000000000000001", false],
    [{ path, ne: other, decimal: true }, "10.5", false],
    [{ path, ne: other, decimal: true }, undefined, true],
    [{ all: [{ path, in: ["1", "10.5"], decimal: true }] }, undefined, true],
  ] as const) {
    const saga = new Saga("fields", 1, State, { key }).step(Send, { when, nothingToUndo: true });
    assert.equal((await new Scenario(saga, { order: "o1", x: "10.50", y }).run()).sent.length, Number(holds));
  }
});
