import Fastify from "fastify";
import { NotFound } from "malote";
import { events } from "malote/fastify";
import { Approved, pool, service, Trip, trips } from "./service.mjs";

if (!process.env.DATABASE_URL) throw new Error("DATABASE_URL is not set; run `malote dev`");

const app = Fastify({ logger: { level: "warn" } }).register(events(service));
app.setErrorHandler((error, _request, reply) => (error instanceof NotFound ? reply.code(404) : reply).send(error));

// A repeat with the same id starts nothing.
app.post("/trips", async (request, reply) => {
  const trip = Trip.safeParse(request.body);
  if (!trip.success) return reply.code(400).send({ error: "expected an id and a number of nights" });
  return reply.code(202).send({ started: await service.transaction((tx) => trips.start(tx, trip.data)) });
});

app.post<{ Params: { id: string } }>("/trips/:id/approve", async ({ params: { id } }, reply) => {
  return reply.code(202).send({ accepted: await service.transaction((tx) => trips.signal(tx, id, Approved({ id }))) });
});

app.get<{ Params: { id: string } }>("/trips/:id", async ({ params: { id } }, reply) => {
  return (await service.transaction((tx) => trips.read(tx, id))) ?? reply.code(404).send({ error: "no such trip" });
});

await pool.query("CREATE TABLE IF NOT EXISTS holds (trip text, item text)");
// In a container, set HOST to 0.0.0.0.
await app.listen({ host: process.env.HOST ?? "127.0.0.1", port: Number(process.env.PORT ?? 8000) });
