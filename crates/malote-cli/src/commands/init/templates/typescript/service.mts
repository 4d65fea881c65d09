import { message, Service } from "malote";
import { pgDatabase } from "malote/pg";
import { Pool } from "pg";
import { z } from "zod";

export const Person = z.object({ name: z.string().trim().min(1) });

// Messages with the same topic and key are handled in order.
const byName = { topic: "greetings", key: "name" } as const;
export const GreetingRequested = message("greeting.requested.v1", Person, byName);
export const GreetingSent = message("greeting.sent.v1", Person.extend({ text: z.string() }), byName);

const connectionString = process.env.DATABASE_URL;
if (!connectionString) throw new Error("DATABASE_URL is not set; run `malote dev`, or `malote dev -- npm test`");
export const pool = new Pool({ connectionString });

// Under a backlog, up to 100 events share a transaction.
export const service = new Service("{{name}}", pgDatabase(pool), { batch: 100 });
service.emits(GreetingRequested);
service.emits(GreetingSent, { terminal: true });

// The row and the new event commit together, once for each event.
service.on(GreetingRequested, { emits: [GreetingSent], cannotFail: true }, async ({ name }, tx) => {
  await tx.query("INSERT INTO greetings (name) VALUES ($1)", [name]);
  await service.publish(tx, GreetingSent({ name, text: `Hello, ${name}!` }));
});

export async function createTables(): Promise<void> {
  await pool.query("CREATE TABLE IF NOT EXISTS greetings (name text NOT NULL)");
}
