import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { context, propagation } from "@opentelemetry/api";
import { NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import { drivers } from "./drivers.mjs";
import { Job, jobs } from "./jobs.mjs";

new NodeTracerProvider().register();

const [driverName = "", framework = ""] = process.argv[2]?.split("-") ?? [];
assert(process.env.DATABASE_URL);
const driver = (await drivers[driverName]?.(process.env.DATABASE_URL)) ?? assert.fail("unknown driver");
const { service, run } = jobs(driver);

function plain(body: unknown, headers: object): Promise<unknown> {
  return context.with(propagation.extract(context.active(), headers), () =>
    driver.transaction((tx) => run(Job.parse(body), tx)),
  );
}

async function submit(body: unknown, tx: object) {
  const job = Job.parse(body);
  await run(job, tx);
  return {
    status: Number(job.number),
    headers: { location: `/jobs/${job.id}` },
    json: { id: job.id, nonce: randomUUID() },
  };
}

const servers: Record<string, () => Promise<Server>> = {
  async fetch() {
    const { events, idempotent } = await import("malote/fetch");
    const { createAdaptorServer } = await import("@hono/node-server");
    const { Hono } = await import("hono");
    const post = idempotent(
      service,
      async (request, tx) => {
        const { json, ...init } = await submit(await request.json(), tx);
        return Response.json(json, init);
      },
      { caller: (request) => request.headers.get("x-caller") ?? undefined },
    );
    const app = new Hono().mount("/events", events(service));
    app.post("/jobs", (c) => post(c.req.raw));
    app.post("/plain", async (c) => plain(await c.req.json(), c.req.header()).then(() => c.body(null, 204)));
    return createAdaptorServer(app) as Server;
  },

  async express() {
    const { events, idempotent } = await import("malote/express");
    const { default: express } = await import("express");
    const app = express().use(
      express.json({ verify: (request, _, rawBody) => void Object.assign(request, { rawBody }) }),
    );
    app.all("/events", events(service));
    app.post(
      "/jobs",
      idempotent(
        service,
        async (request, response, tx) => {
          const { status, headers, json } = await submit(request.body, tx);
          response.status(status).set(headers).json(json);
        },
        { caller: (request) => request.get("x-caller") },
      ),
    );
    app.post("/plain", ({ body, headers }, response) => plain(body, headers).then(() => response.sendStatus(204)));
    return createServer(app);
  },

  async fastify() {
    const { events, idempotent } = await import("malote/fastify");
    const { fastify } = await import("fastify");
    const app = fastify().register(events(service));
    app.post(
      "/jobs",
      idempotent(
        service,
        async (request, reply, tx) => {
          const { status, headers, json } = await submit(request.body, tx);
          return reply.code(status).headers(headers).send(json);
        },
        { caller: (request) => request.headers["x-caller"]?.toString() },
      ),
    );
    app.post("/plain", ({ body, headers }, reply) => plain(body, headers).then(() => reply.code(204).send()));
    await app.ready();
    return app.server;
  },
};

const server = (await servers[framework]?.()) ?? assert.fail("unknown framework");
server.listen(0, "127.0.0.1", () => console.log(`listening on ${(server.address() as AddressInfo).port}`));
