import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { after, test, type TestContext } from "node:test";
import express from "express";
import { fastify, type FastifyReply, type FastifyRequest, type FastifyTypeProvider } from "fastify";
import { Service } from "malote";
import * as forExpress from "malote/express";
import * as forFastify from "malote/fastify";
import { pgDatabase } from "malote/pg";
import { type ClientBase, Pool } from "pg";
import { z } from "zod";
import { createDatabase, Paid, Placed } from "./fixture.mjs";

const database = await createDatabase();
const pool = new Pool({ connectionString: database.url });
after(() => pool.end().then(() => database.drop()));
const service = new Service("shop", pgDatabase(pool), { verifySignatures: false, log: () => {} });
service.on(Placed, { emits: [Paid] }, (order, tx) => service.publish(tx, Paid(order)));

const breakCommit = (tx: ClientBase) => tx.query("INSERT INTO entry VALUES ('a', 'a'), ('a', 'a')");

async function listen(t: TestContext, app: express.Express): Promise<string> {
  const server = app.set("env", "test").listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A success is replayed with the route's headers only; a failure leaves neither rows nor headers. */
async function check(url: string, status: number, text?: string): Promise<void> {
  const id = randomUUID();
  const post = (request: string, body: object = { id }) =>
    fetch(url, {
      method: "POST",
      headers: { "content-type": "application/json", "idempotency-key": id, request },
      body: JSON.stringify(body),
    });
  const failed = status >= 500;
  for (const request of ["first", "second"]) {
    const response = await post(request);
    const body = await response.text();
    assert.equal(response.status, status, body);
    if (text !== undefined) assert.equal(body, text);
    assert.equal(response.headers.get("request"), request);
    assert.equal(response.headers.get("location"), failed ? null : "/here");
    assert.deepEqual(response.headers.getSetCookie(), failed || request === "second" ? [] : ["a=1", "b=2"]);
    assert.equal(response.headers.has("idempotency-replayed"), !failed && request === "second");
  }
  if (!failed) assert.equal((await post("third", { id: "other" })).status, 422);
  assert.equal(await database.count(id), status < 400 ? 1 : 0);
}

type Style<Response> = [
  name: string,
  status: number,
  route: (response: Response, tx: ClientBase) => unknown,
  body?: string,
];

const expressStyles: Style<express.Response>[] = [
  ["json", 201, (response) => response.status(201).json({ a: 1 }), '{"a":1}'],
  ["no content", 204, (response) => response.sendStatus(204), ""],
  ["chunks", 202, (response) => response.writeHead(202, { a: "b" }).write("é") && response.end("21", "hex"), "é!"],
  ["a refusal after an SQL error", 409, (response, tx) => tx.query("SELECT 1/0").catch(() => response.sendStatus(409))],
  ["an error after sending", 500, (response) => assert(!response.json({}))],
  ["a failed commit", 500, (response, tx) => breakCommit(tx).then(() => response.json({}))],
  ["two responses", 500, (response) => response.status(400).json({}).status(200).json({})],
  ["no response", 500, () => {}],
  ["a stream", 500, (response) => pipeline(Readable.from(["a"]), response)],
];
for (const [name, status, route, body] of expressStyles) {
  test(`Express: ${name}`, async (t) => {
    const app = express().use(express.json(), (request, response, next) => {
      response.set("request", request.get("request"));
      next();
    });
    app.post(
      "/",
      forExpress.idempotent(service, async (request, response, tx) => {
        await service.publish(tx, Paid(request.body));
        await route(response.set({ location: "/here", "set-cookie": ["a=1", "b=2"] }), tx);
      }),
    );
    await check(await listen(t, app), status, body);
  });
}

const fastifyStyles: Style<FastifyReply>[] = [
  ["a returned payload", 200, () => ({ a: 1, secret: 2 }), '[{"a":1}]'],
  ["a returned reply", 201, (reply) => reply.code(201).send("é"), "[é]"],
  [
    "an awaited reply",
    200,
    async (reply) => {
      await reply.send({ a: 1 });
    },
    '[{"a":1}]',
  ],
  ["no content", 204, (reply) => void reply.code(204), ""],
  ["a refusal after an SQL error", 409, (reply, tx) => tx.query("SELECT 1/0").catch(() => reply.code(409).send())],
  ["an error after sending", 500, (reply) => assert.ifError(reply.send({ a: 1 }).statusCode)],
  ["a sent error", 500, (reply) => reply.send(new Error())],
  // Fastify answers this error itself, with the headers that the route has set.
  [
    "a breach of the response schema",
    500,
    (reply) => reply.removeHeader("location").removeHeader("set-cookie").send({}),
  ],
  ["a failed commit", 500, (_, tx) => breakCommit(tx).then(() => ({ a: 1 }))],
  ["two responses", 500, (reply) => reply.code(400).send({}).code(201).send({})],
  ["no response", 500, (reply) => reply],
  ["a stream", 500, () => Readable.from(["a"])],
];
for (const [name, status, route, body] of fastifyStyles) {
  test(`Fastify: ${name}`, async (t) => {
    const app = fastify({ forceCloseConnections: true }).register(forFastify.events(service));
    t.after(() => app.close());
    app.addHook("onRequest", async (request, reply) => void reply.header("request", request.headers.request));
    app.addHook("onSend", async (_request, _reply, payload) =>
      typeof payload === "string" ? `[${payload}]` : payload,
    );
    app.post("/", {
      schema: { response: { 200: { type: "object", properties: { a: { type: "integer" } }, required: ["a"] } } },
      ...forFastify.idempotent(service, async (request: FastifyRequest<{ Body: { id: string } }>, reply, tx) => {
        await service.publish(tx, Paid(request.body));
        return route(reply.headers({ location: "/here", "set-cookie": ["a=1", "b=2"] }), tx);
      }),
    });
    await check(await app.listen({ host: "127.0.0.1", port: 0 }), status, body);
  });
}

const order = (id: string) => ({ method: "POST" as const, url: "/", headers: { "idempotency-key": id }, body: { id } });

interface ZodProvider extends FastifyTypeProvider {
  validator: z.output<this["schema"]>;
}

test("Fastify: a route keeps its own hooks, types and instance", async () => {
  const [id, app, hooks] = [randomUUID(), fastify().withTypeProvider<ZodProvider>(), [] as string[]];
  app.setValidatorCompiler<z.ZodType>(({ schema }) => (data) => ({ value: schema.parse(data) }));
  app.post(
    "/",
    forFastify.idempotent(
      service,
      async function (request, _reply, tx) {
        await service.publish(tx, Paid(request.body));
        return this.version;
      },
      {
        schema: { body: z.object({ id: z.string() }) },
        caller: (request) => request.body.id,
        preParsing: async () => void hooks.push("preParsing"),
        onSend: [async () => void hooks.push("onSend")],
      },
    ),
  );
  for (const _ of [1, 2]) {
    assert.equal((await app.inject(order(id))).body, app.version);
    assert.deepEqual(hooks.splice(0), ["preParsing", "onSend"]);
  }
  assert.equal(await database.count(id), 1);
});

for (const hook of ["preParsing", "onSend"]) {
  test(`Fastify: a route fails if its ${hook} is replaced`, async () => {
    const id = randomUUID();
    const route = forFastify.idempotent(service, (_request, _reply, tx) => service.publish(tx, Paid({ id })));
    const response = await fastify()
      .post("/", { ...route, [hook]: [] })
      .inject(order(id));
    assert.deepEqual([response.statusCode, await database.count(id)], [500, 0]);
  });
}

test("Fastify: a parser that would lose the body is refused", async () => {
  for (const passesStream of [true, false]) {
    const app = fastify();
    // @fastify/multipart ignores the stream, and later reads request.raw.
    app.addContentTypeParser("application/json", (_, stream, done) => done(null, passesStream ? stream : undefined));
    app.post<{ Body?: Readable }>(
      "/",
      forFastify.idempotent(service, ({ body, raw }) => json(body ?? raw).catch(() => "")),
    );
    const { body } = await app.inject(order(randomUUID()));
    assert.match(body, passesStream ? /"id"/ : /cannot read request.raw/);
  }
});

test("Fastify: hooks can exempt the endpoint by its options", async () => {
  const app = fastify().register(forFastify.events(service, { url: "/in", config: { isPublic: true } }));
  app.addHook("onRequest", async ({ routeOptions }) => assert("isPublic" in routeOptions.config));
  assert.equal((await app.inject("/in")).statusCode, 200);
});

test("Express: events pass any parser that leaves their bytes", async (t) => {
  const type = "*/*";
  const parsers: [express.RequestHandler, number][] = [
    [express.json(), 204],
    [express.raw({ type }), 204],
    [express.json({ type, verify: (request, _, rawBody) => void Object.assign(request, { rawBody }) }), 204],
    [express.json({ type }), 415],
  ];
  for (const [parser, status] of parsers) {
    const id = randomUUID();
    const { rows } = await pool.query("SELECT malote.test_token('shop', $1, $2, 'k', false)", [id, Placed.type]);
    const response = await fetch(await listen(t, express().use(parser, forExpress.events(service))), {
      method: "POST",
      headers: { "content-type": "application/cloudevents+json", "malote-attempt": rows[0].test_token },
      body: JSON.stringify({ id, ...Placed({ id }) }),
    });
    assert.deepEqual([response.status, await database.count(id)], [status, status === 204 ? 1 : 0]);
  }
});
