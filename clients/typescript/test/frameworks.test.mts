import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import type { Server, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { after, test, type TestContext } from "node:test";
import multipart from "@fastify/multipart";
import express from "express";
import { fastify, type FastifyReply, type FastifyRequest, type FastifyTypeProvider } from "fastify";
import { HTTPException } from "hono/http-exception";
import { Service } from "malote";
import * as forExpress from "malote/express";
import * as forFastify from "malote/fastify";
import * as forFetch from "malote/fetch";
import { pgDatabase } from "malote/pg";
import multer from "multer";
import { type ClientBase, Pool } from "pg";
import { z } from "zod";
import { createDatabase, latch, Paid, Placed } from "./fixture.mjs";

declare module "fastify" {
  interface FastifyContextConfig {
    isPublic?: boolean;
  }
}

const database = await createDatabase();
const pool = new Pool({ connectionString: database.url });
after(() => pool.end().then(() => database.drop()));
const service = new Service("shop", pgDatabase(pool), { verifySignatures: false, log: () => {} });
service.on(Placed, { emits: [Paid] }, (order, tx) => service.publish(tx, Paid(order)));

const breakCommit = (tx: ClientBase) => tx.query("INSERT INTO entry VALUES ('a', 'a'), ('a', 'a')");

const later = (work: () => unknown) => void setImmediate(() => void work());

/** Like a callback of a pooled connection. */
const elsewhere = AsyncResource.bind(later);

async function* broken(): AsyncGenerator<string> {
  yield "a";
  throw new Error();
}

function* endless(): Generator<Buffer> {
  for (;;) yield Buffer.alloc(1 << 20);
}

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

const flags = ({ headersSent, writableEnded, finished }: ServerResponse) => [headersSent, writableEnded, finished];

async function checkFlags(raw: ServerResponse, send: () => unknown, isSent: () => boolean): Promise<void> {
  assert.deepEqual([...flags(raw), isSent()], [false, false, false, false]);
  send();
  assert.deepEqual([...flags(raw), isSent()], [true, true, true, true]);
  await new Promise<void>((resolve) =>
    elsewhere(() => {
      // A graceful shutdown must not take the connection for idle.
      (Reflect.get(raw.req.socket, "server") as Server).closeIdleConnections();
      resolve();
    }),
  );
  assert(await new Promise((resolve) => elsewhere(() => resolve(isSent()))));
}

const expressStyles: Style<express.Response>[] = [
  ["json", 201, (response) => response.status(201).json({ a: 1 }), '{"a":1}'],
  ["no content", 204, (response) => response.sendStatus(204), ""],
  ["chunks", 202, (response) => response.writeHead(202, { a: "b" }).write("é") && response.end("21", "hex"), "é!"],
  ["a refusal after an SQL error", 409, (response, tx) => tx.query("SELECT 1/0").catch(() => response.sendStatus(409))],
  ["an error after sending", 500, (response) => assert(!response.json({}))],
  ["a failed commit", 500, (response, tx) => breakCommit(tx).then(() => response.json({}))],
  ["two responses", 500, (response) => response.status(400).json({}).status(200).json({})],
  ["a callback", 201, (response, tx) => later(() => tx.query("SELECT", () => void response.sendStatus(201)))],
  ["a callback in another context", 404, (response) => elsewhere(() => response.sendStatus(404))],
  [
    "flags after the response",
    200,
    (response) =>
      checkFlags(
        response,
        () => response.send("a"),
        () => response.headersSent,
      ),
    "a",
  ],
  [
    "changes after the response",
    201,
    (response) => response.status(201).send("a").status(204).location("/new").end(),
    "a",
  ],
  ["a template", 200, (response) => response.render("package.json"), "page"],
  ["a missing template", 500, (response) => response.render("absent.json")],
  ["a file", 200, (response) => response.sendFile("package.json", { root: "." })],
  ["a callback after an error", 500, (response) => assert(later(() => response.json({})))],
  ["a pipeline", 200, (response) => pipeline(Readable.from(["a", "b"]), response), "ab"],
  ["a pipeline from an iterable", 200, (response) => pipeline(["a", "b"], response), "ab"],
  ["a pipe", 200, (response) => Readable.from(["a", "b"]).pipe(response), "ab"],
  ["a broken pipeline", 500, (response) => pipeline(broken(), response)],
  ["a broken pipe", 500, (response) => Readable.from(broken()).pipe(response)],
  ["an endless stream", 500, (response) => pipeline(Readable.from(endless()), response)],
];
for (const [name, status, route, body] of expressStyles) {
  test(`Express: ${name}`, async (t) => {
    const app = express().use(express.json(), (request, response, next) => {
      response.set("request", request.get("request"));
      next();
    });
    app.set("views", ".").engine("json", (_path, _options, done) => done(null, "page"));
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
  ["a callback", 201, (reply) => later(() => reply.code(201).send("a")) ?? reply, "[a]"],
  ["a callback after an error", 500, (reply) => assert(later(() => reply.send("a")))],
  [
    "a refusal without return",
    400,
    (reply) => (void reply.code(400).send("no").code(201).header("location", "/new"), "yes"),
    "[no]",
  ],
  ["a status after the payload", 400, (reply) => reply.send("no").code(400), "[no]"],
  [
    "an awaited header",
    200,
    async (reply) => {
      await reply.header("a", "b");
    },
    "",
  ],
  [
    "flags after the response",
    200,
    (reply) =>
      checkFlags(
        reply.raw,
        () => reply.send("a"),
        () => reply.sent,
      ),
    "[a]",
  ],
  ["a stream", 200, () => Readable.from(["a", "b"]), "ab"],
  ["a Response", 201, () => new Response("ab", { status: 201 }), "ab"],
  ["a broken stream", 500, () => Readable.from(broken())],
  ["an endless stream", 500, () => Readable.from(endless())],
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
  test(`Fastify: ${hook} may precede or follow the route's options`, async () => {
    const calls: string[] = [];
    const own = { [hook]: async () => void calls.push(hook) };
    for (const isEarlier of [true, false]) {
      const [id, app] = [randomUUID(), fastify()];
      const route = forFastify.idempotent(service, (_request, _reply, tx) => service.publish(tx, Paid({ id })));
      const response = await app.post("/", isEarlier ? { ...own, ...route } : { ...route, ...own }).inject(order(id));
      assert.deepEqual([response.statusCode, await database.count(id)], [200, 1]);
    }
    assert.equal(calls.length, 2);
  });

  test(`Fastify: a route fails if its ${hook} is removed`, async () => {
    const [id, app] = [randomUUID(), fastify().addHook("onRoute", (route) => void Reflect.set(route, hook, []))];
    const route = forFastify.idempotent(service, (_request, _reply, tx) => service.publish(tx, Paid({ id })));
    const response = await app.post("/", route).inject(order(id));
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

const keyed = (id: string, body?: FormData | string): RequestInit => ({
  method: "POST",
  headers: { "idempotency-key": id },
  body,
  redirect: "manual",
});

const fastifyFailures: Style<FastifyReply>[] = [
  ["an exception", 302, () => assert.fail()],
  ["a serializer's error", 302, () => ({ a: 1n })],
  ["a raw response", 500, (reply) => void reply.hijack().raw.end()],
];
for (const [name, status, route] of fastifyFailures) {
  test(`Fastify: ${name} commits nothing, although errors are redirected`, async () => {
    const [id, app] = [randomUUID(), fastify().setErrorHandler((_error, _request, reply) => reply.redirect("/"))];
    app.post(
      "/",
      forFastify.idempotent(service, (_, reply, tx) => service.publish(tx, Paid({ id })).then(() => route(reply, tx))),
    );
    assert.deepEqual([(await app.inject(order(id))).statusCode, await database.count(id)], [status, 0]);
  });
}

test("Express: after next(error), a callback cannot answer before a slow error handler", async (t) => {
  const [id, failed] = [randomUUID(), latch()];
  const route = forExpress.idempotent(service, async (_request, response, tx, next) => {
    await service.publish(tx, Paid({ id }));
    void failed.opened.then(() => response.status(201).json({}));
    later(() => next(new Error()));
  });
  const onError: express.ErrorRequestHandler = (_error, _request, response, _next) => {
    failed.open();
    later(() => response.redirect("/"));
  };
  const { status } = await fetch(await listen(t, express().use(route, onError)), keyed(id));
  assert.deepEqual([status, await database.count(id)], [302, 0]);
});

for (const signal of [undefined, "route", "router"]) {
  test(`Express: next(${signal}) before the response is refused`, async (t) => {
    const id = randomUUID();
    const route = forExpress.idempotent(service, async (_request, _response, tx, next) => {
      await service.publish(tx, Paid({ id }));
      next(signal);
    });
    const app = express()
      .use(route)
      .use((_, response) => response.redirect("/"));
    assert.match(await (await fetch(await listen(t, app), keyed(id))).text(), /respond before it calls next/);
    assert.equal(await database.count(id), 0);
  });
}

for (const commits of [true, false]) {
  test(`Express: next() after the response ${commits ? "follows the commit" : "is dropped by a rollback"}`, async (t) => {
    const [id, seen] = [randomUUID(), [] as unknown[]];
    const route = forExpress.idempotent(service, async (_request, response, tx, next) => {
      await (commits ? service.publish(tx, Paid({ id })) : breakCommit(tx));
      response.json({});
      next();
    });
    const app = express()
      .use(route)
      .use((_, response) => void seen.push(response.headersSent, database.count(id)));
    const { status } = await fetch(await listen(t, app), keyed(id));
    assert.deepEqual([status, ...(await Promise.all(seen))], commits ? [200, true, 1] : [500]);
  });
}

for (const framework of ["Express", "Fastify"]) {
  test(`${framework}: a timeout answers at once, and the route commits nothing`, async (t) => {
    const [id, begun, answered, ended] = [randomUUID(), latch(), latch(), latch()];
    t.after(answered.open);
    const own = new Service("shop", pgDatabase(pool), { log: ended.open }).emits(Paid);
    const route = async (_: unknown, response: { send(body: string): unknown }, tx: ClientBase) => {
      begun.open();
      await answered.opened;
      await own.publish(tx, Paid({ id }));
      response.send("late");
    };
    const expire = (fail: (error: Error) => unknown) =>
      void begun.opened.then(() => void fail(Object.assign(new Error(), { status: 503 })));
    if (framework === "Express") {
      const app = express().use(
        (_request, _response, next) => expire(next) ?? next(),
        forExpress.idempotent(own, route),
      );
      assert.equal((await fetch(await listen(t, app), keyed(id))).status, 503);
    } else {
      const app = fastify().addHook("onRequest", async (_, reply) => expire((error) => reply.send(error)));
      assert.equal((await app.post("/", forFastify.idempotent(own, route)).inject(order(id))).statusCode, 503);
    }
    answered.open();
    await ended.opened;
    assert.equal(await database.count(id), 0);
  });
}

interface Answer {
  status(code: number): { send(body: string): unknown };
}
type Host = (
  t: TestContext,
  before: (response: Answer) => void,
  route: (request: unknown, response: Answer, tx: ClientBase) => unknown,
  own?: typeof service,
) => Promise<string>;

const hosts: Record<string, Host> = {
  Express: (t, before, route, own = service) =>
    listen(
      t,
      express().use((_, response, next) => (before(response), next()), forExpress.idempotent(own, route)),
    ),
  Fastify(t, before, route, own = service) {
    const app = fastify({ forceCloseConnections: true }).addHook("onRequest", async (_, reply) => before(reply));
    t.after(() => app.close());
    return app.post("/", forFastify.idempotent(own, route)).listen({ host: "127.0.0.1", port: 0 });
  },
};
for (const [name, host] of Object.entries(hosts)) {
  for (const status of [408, 503]) {
    test(`${name}: a timeout's own ${status} goes out, and rolls back`, async (t) => {
      const [id, begun, answered, ended] = [randomUUID(), latch(), latch(), latch()];
      t.after(answered.open);
      const own = new Service("shop", pgDatabase(pool), { log: ended.open }).emits(Paid);
      const expire = (response: Answer) => void begun.opened.then(() => void response.status(status).send("timeout"));
      const url = await host(
        t,
        expire,
        async (_, response, tx) => {
          await own.publish(tx, Paid({ id }));
          begun.open();
          await answered.opened;
          response.status(201).send("late");
        },
        own,
      );
      const response = await fetch(url, keyed(id));
      answered.open();
      await ended.opened;
      assert.deepEqual([response.status, await response.text(), await database.count(id)], [status, "timeout", 0]);
    });
  }

  test(`${name}: a route shares its response with middleware, and may answer through it`, async (t) => {
    const [helpers, log] = [new WeakMap<Answer, () => unknown>(), t.mock.fn()];
    const url = await host(
      t,
      (response) => void helpers.set(response, () => response.status(502).send("a")),
      (_, response) => (helpers.get(response) ?? assert.fail())(),
      new Service("shop", pgDatabase(pool), { log }),
    );
    assert.deepEqual([(await fetch(url, keyed(randomUUID()))).status, log.mock.callCount()], [502, 0]);
  });

  test(`${name}: a lost connection fails a route that is still waiting`, async (t) => {
    const answered = latch();
    t.after(answered.open);
    const url = await host(
      t,
      () => {},
      async (_, response, tx) => {
        await tx.query("SET LOCAL idle_in_transaction_session_timeout = 1");
        await answered.opened;
        response.status(201).send("late");
      },
    );
    assert.equal((await fetch(url, keyed(randomUUID()))).status, 500);
  });
}

for (const status of [200, 500]) {
  test(`Express: a finish listener sees the final ${status} of a stream, and can call helpers`, async (t) => {
    const [seen, finished] = [[] as number[], latch()];
    const route = forExpress.idempotent(service, async (_, response, tx) => {
      const extended = Object.assign(response, { audit: () => seen.push(response.statusCode) });
      response.on("finish", () => (seen.push(Number(response.headersSent)), extended.audit(), finished.open()));
      if (status === 500) await breakCommit(tx);
      await pipeline(Readable.from(["a"]), response);
    });
    await fetch(await listen(t, express().use(route)), keyed(randomUUID()));
    await finished.opened;
    assert.deepEqual(seen, [1, status]);
  });
}

test("Express: a returned payload is refused", async (t) => {
  const url = await listen(t, express().use(forExpress.idempotent(service, () => ({ a: 1 }))));
  assert.match(await (await fetch(url, keyed(randomUUID()))).text(), /response.json/);
});

test("Fastify: a synchronous route may set only a status", async () => {
  const route = forFastify.idempotent(service, (_, reply) => void reply.code(202));
  assert.equal((await fastify().post("/", route).inject(order(randomUUID()))).statusCode, 202);
});

test("a route that never responds fails", async (t) => {
  const route = () => {
    t.mock.timers.enable({ apis: ["setTimeout"] });
    later(() => {
      t.mock.timers.tick(30_000);
      t.mock.timers.reset();
    });
  };
  const { body } = await fastify().post("/", forFastify.idempotent(service, route)).inject(order(randomUUID()));
  assert.match(body, /must send its response/);
});

async function checkUploads(url: string): Promise<void> {
  const id = randomUUID();
  for (const [content, status] of [
    ["a", 200],
    ["a", 200],
    ["b", 422],
  ] as const) {
    const form = new FormData();
    form.set("file", new Blob([content.repeat(200_000)]), "a.txt");
    const response = await fetch(url, keyed(id, form));
    assert.deepEqual([response.status, (await response.text()) === "200000"], [status, status === 200]);
  }
}

test("Express: forms are compared by the files that multer has stored", async (t) => {
  const dest = mkdtempSync(`${tmpdir()}/malote-`);
  t.after(() => rmSync(dest, { recursive: true }));
  const route = forExpress.idempotent(service, ({ files }, response) =>
    response.json(Object.values(files ?? {}).flat()[0]?.size),
  );
  for (const parser of [multer().any(), multer({ dest }).fields([{ name: "file" }])]) {
    await checkUploads(await listen(t, express().use(parser, route)));
  }
});

test("Fastify: @fastify/multipart reads a form before the route or in it", async (t) => {
  for (const options of [{}, { attachFieldsToBody: "keyValues" as const }]) {
    const app = fastify({ forceCloseConnections: true }).register(multipart, options);
    t.after(() => app.close());
    app.post<{ Body?: { file: Buffer } }>(
      "/",
      forFastify.idempotent(
        service,
        async (request) => (request.body?.file ?? (await (await request.file())?.toBuffer()))?.length,
      ),
    );
    await checkUploads(await app.listen({ host: "127.0.0.1", port: 0 }));
  }
});

test("Fetch: a route gets the framework's request, and a caller may be an integer", async () => {
  class Own extends Request {
    user = 7;
  }
  const route = forFetch.idempotent(
    service,
    async (request: Own) => new Response(request.user + (await request.text())),
    { caller: ({ user }) => user },
  );
  const post = (body: string) => route(new Own("http://127.0.0.1", keyed(randomUUID(), body)));
  assert.equal(await (await post("a")).text(), "7a");
  assert.equal((await post("a".repeat(9 << 20))).status, 413);
});

class Redirect {
  status = 303;
  location = "/";
}
const redirects: Record<string, unknown> = {
  "Next.js": Object.assign(new Error(), { digest: "NEXT_REDIRECT;replace;/;307;" }),
  Remix: Response.redirect("http://127.0.0.1", 303),
  "a successful Response": new Response(),
  "React Router's data()": { type: "DataWithResponseInit", data: null, init: { status: 302 } },
  SvelteKit: new Redirect(),
  Hono: new HTTPException(302),
};
const throwAfter = (thrown: unknown, work: (tx: ClientBase) => Promise<unknown>) =>
  forFetch.idempotent(service, (_, tx) => work(tx).then(() => Promise.reject(thrown)))(
    new Request("http://127.0.0.1", keyed(randomUUID())),
  );
for (const [name, redirect] of Object.entries(redirects)) {
  test(`Fetch: a thrown redirect passes only if no work is lost: ${name}`, async () => {
    const id = randomUUID();
    const publish = (tx: ClientBase) => service.publish(tx, Paid({ id }));
    await assert.rejects(
      throwAfter(redirect, (tx) => tx.query("SELECT")),
      (thrown) => thrown === redirect,
    );
    await assert.rejects(throwAfter(redirect, publish), /return Response.redirect/);
    await assert.rejects(
      throwAfter(redirect, async (tx) => void publish(tx)),
      /return Response.redirect/,
    );
    const swallow = (tx: ClientBase) => publish(tx).then(() => tx.query("SELECT 1/0").catch(() => {}));
    await assert.rejects(throwAfter(redirect, swallow), /earlier SQL error was caught/);
    assert.equal(await database.count(id), 0);
  });
}

test("Fetch: a thrown refusal reaches the framework after a write", async () => {
  for (const refusal of [new HTTPException(409), new Response(null, { status: 400 }), null]) {
    const route = throwAfter(refusal, (tx) => service.publish(tx, Paid({ id: randomUUID() })));
    await assert.rejects(route, (thrown) => thrown === refusal);
  }
});

test("Express: an error handler cannot send a thrown redirect after a write", async (t) => {
  const route = forExpress.idempotent(service, async (_request, _response, tx) => {
    await service.publish(tx, Paid({ id: randomUUID() }));
    throw new Redirect();
  });
  const onError: express.ErrorRequestHandler = (error, _request, response, _next) =>
    void response.sendStatus(error.status ?? 500);
  assert.equal((await fetch(await listen(t, express().use(route, onError)), keyed(randomUUID()))).status, 500);
});

for (const [name, begin] of Object.entries<(response: ServerResponse) => unknown>({
  write: (response) => response.write(""),
  writeHead: (response) => response.writeHead(200),
  flushHeaders: (response) => response.flushHeaders(),
})) {
  test(`Express: the headers count as sent after ${name}()`, async (t) => {
    const route = forExpress.idempotent(service, (_, response) => {
      begin(response);
      response.end(flags(response).join());
    });
    assert.equal(
      await (await fetch(await listen(t, express().use(route)), keyed(randomUUID()))).text(),
      "true,false,false",
    );
  });
}

test("Express: an error status after the body rolls back", async (t) => {
  const id = randomUUID();
  const route = forExpress.idempotent(service, async (_, response, tx) => {
    await service.publish(tx, Paid({ id }));
    response.json({}).status(400);
  });
  const { status } = await fetch(await listen(t, express().use(route)), keyed(id));
  assert.deepEqual([status, await database.count(id)], [400, 0]);
});

test("Express: an error after the commit reaches the error handler", async (t) => {
  const [late, seen] = [new Error("late"), [] as unknown[]];
  const route = forExpress.idempotent(service, (_request, response, _tx, next) => {
    response.once("finish", () => next(late)).json({});
  });
  const app = express()
    .use(route)
    .use((error: unknown, _request: unknown, _response: unknown, _next: unknown) => void seen.push(error));
  const { status } = await fetch(await listen(t, app), keyed(randomUUID()));
  assert.deepEqual([status, seen], [200, [late]]);
});
