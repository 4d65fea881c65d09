import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { Saga, Service } from "malote";
import { pgDatabase } from "malote/pg";
import { Pool } from "pg";
import { z } from "zod";
import { z as z3 } from "zod/v3";
import { post } from "./fixture.mjs";

const newService = () => new Service("shop", pgDatabase(new Pool()), { verifySignatures: false });
const stateWith = (value: z.ZodType) => z.object({ id: z.string(), value });

/** Also checks that the header changes nothing else. */
async function statesOf(service: ReturnType<typeof newService>) {
  const asked = await post(service, { headers: { "malote-saga-states": "1" } });
  const plain = await post(service, {});
  const { saga_states: states, ...rest } = JSON.parse(await asked.text());
  assert.deepEqual(await plain.json(), rest);
  assert.deepEqual(JSON.parse(JSON.stringify(service.declaration())), rest);
  assert.equal(asked.headers.get("malote-declaration"), plain.headers.get("malote-declaration"));
  return states;
}

async function versionsOf(...states: z.ZodType<{ id: string }>[]) {
  const service = newService();
  for (const [index, state] of states.entries())
    service.saga(new Saga("cart", index + 1, state, { key: "id" }).onEnd(done));
  return (await statesOf(service))?.cart;
}

function done(): void {}

test("a flat state, or a saga without functions, is not described", async () => {
  assert.equal(
    await versionsOf(stateWith(z.record(z.string(), z.array(z.int()))), stateWith(z.array(z.json()))),
    undefined,
  );
  const service = newService();
  service.saga(new Saga("nap", 1, stateWith(z.object({ a: z.int() })), { key: "id" }).sleep("1s"));
  assert.equal(await statesOf(service), undefined);
});

test("the default of each nullable field is described", async () => {
  const described = async (value: z.ZodType) => (await versionsOf(stateWith(value)))?.[1]["x-malote-nullable"].value;
  const text = z.string().nullable();
  assert.deepEqual(await described(text.default(null)), { default: "null" });
  assert.deepEqual(await described(text.optional()), { default: "null" });
  assert.deepEqual(await described(text.default("none")), { default: '"none"' });
  assert.deepEqual(await described(text.default(randomUUID)), { required: true });
  assert.deepEqual(await described(text), { required: true });
});

test("each version lists its real undos", async () => {
  const service = newService();
  const saga = (version: number) => new Saga("cart", version, stateWith(z.int()), { key: "id" });
  service.saga(saga(1).step("pay", done));
  service.saga(saga(2).step("pay", done, { undo: done }).step("ship", done));
  assert.deepEqual(await statesOf(service), {
    cart: { 1: { "x-malote-undos": [] }, 2: { "x-malote-undos": ["cart.pay.undo"] } },
  });
});

test("each version describes its own type, under the stored names", async () => {
  const renamed = z.object({ unit_price: z.int() }).transform((line) => ({ price: line.unit_price }));
  const versions = await versionsOf(
    stateWith(z.array(z.object({ price: z.int() }))),
    stateWith(z.record(z.string(), z.union([z.string(), renamed]))),
    stateWith(z.int()),
  );
  const line = (name: string) => ({ type: "object", required: [name], properties: { [name]: { type: "integer" } } });
  assert.deepEqual(Object.keys(versions), ["1", "2"]);
  assert.deepEqual(versions[1].properties.value.items, line("price"));
  assert.deepEqual(versions[2].properties.value.additionalProperties.anyOf, [{ type: "string" }, line("unit_price")]);
});

test("only a constant is a default, and a generated field is required", async () => {
  const state = () => {
    const Line = z.object({
      count: z.int().default(1),
      tags: z.array(z.string()).default(() => []),
      gift: z.string().nullable().default(null),
      note: z
        .string()
        .optional()
        .meta({ examples: [randomUUID()] }),
      id: z.string().default(randomUUID),
      shared: z.string().default(randomUUID).meta({ id: "Shared" }),
      wrapped: z.string().default(randomUUID).nullable(),
      at: z.number().default(Date.now),
      year: z.int().default(() => new Date().getFullYear()),
    });
    return stateWith(z.array(Line.describe("a line")).optional());
  };
  const versions = await versionsOf(state(), state());
  const { required, properties } = versions[1].properties.value.items;
  assert.deepEqual(required, ["id", "shared", "wrapped", "at", "year"]);
  const defaults = Object.keys(properties).flatMap((name) =>
    "default" in properties[name] ? [[name, properties[name].default]] : [],
  );
  assert.deepEqual(Object.fromEntries(defaults), { count: 1, tags: [], gift: null });
  assert.deepEqual(versions[1], versions[2]);
});

test("a recursive type refers to its definition", async () => {
  const Tree = z.object({
    id: z.string(),
    code: z.string().default(randomUUID),
    get children() {
      return z.array(Tree);
    },
  });
  const versions = await versionsOf(Tree, stateWith(Tree));
  for (const [root, { $ref }] of [
    [versions[1], versions[1]],
    [versions[2], versions[2].properties.value],
  ]) {
    assert.deepEqual(root.$defs[$ref.replace("#/$defs/", "")], {
      type: "object",
      required: ["id", "code", "children"],
      properties: { id: { type: "string" }, code: { type: "string" }, children: { type: "array", items: { $ref } } },
    });
  }
});

test("a given JSON Schema is used if it is self-contained", async () => {
  const service = newService();
  for (const [index, $ref] of ["#/definitions/line", "line.json"].entries()) {
    const definitions = { line: { properties: { price: { default: 1 } } } };
    const jsonSchema = {
      properties: { id: { type: "string" }, value: { type: "array", items: { $ref } } },
      definitions,
    };
    service.saga(new Saga("cart", index + 1, stateWith(z.unknown()), { key: "id", jsonSchema }).onEnd(done));
  }
  const { cart } = await statesOf(service as never);
  assert.deepEqual(cart[2], { type: "object" });
  assert.deepEqual(cart[1].definitions.line, { properties: { price: { default: 1 } } });
});

test("a given JSON Schema is not used if it may contain a generated default", async () => {
  const service = newService();
  for (const [index, code] of [() => "constant", randomUUID].entries()) {
    const State = z3.object({ id: z3.string(), value: z3.array(z3.object({ code: z3.string().default(code) })) });
    const value = { type: "array", items: { properties: { code: { default: code() } } } };
    const jsonSchema = { properties: { id: { type: "string" }, value } };
    service.saga(new Saga("cart", index + 1, State, { key: "id", jsonSchema }).onEnd(done));
  }
  const { cart } = await statesOf(service);
  assert.deepEqual([Object.keys(cart[1].properties), cart[2]], [["id", "value"], { type: "object" }]);
});

test("a value whose input has no type is described as unknown", async () => {
  const versions = await versionsOf(stateWith(z.array(z.unknown().pipe(z.object({ cents: z.int() })))));
  assert.deepEqual(versions[1].properties.value, { type: "array", items: {} });
});
