import Fastify from "fastify";
import { events, idempotent } from "malote/fastify";
import { createTables, GreetingRequested, Person, service } from "./service.mjs";

const app = Fastify({ logger: { level: "warn" } });
await app.register(events(service));

// A repeat with the same Idempotency-Key gets the first response, and publishes nothing.
app.post(
  "/greetings",
  idempotent(service, async (request, reply, tx) => {
    const person = Person.safeParse(request.body);
    if (!person.success) return reply.code(400).send({ error: "expected a name" });
    const id = await service.publish(tx, GreetingRequested(person.data));
    return reply.code(202).send({ id });
  }),
);

await createTables();
await app.listen({ host: "127.0.0.1", port: Number(process.env.PORT ?? 8000) });
