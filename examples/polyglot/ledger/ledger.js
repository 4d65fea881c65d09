// The ledger service: moves the money of approved payments.

const { fastify } = require("fastify");
const { message, Service } = require("malote");
const { events } = require("malote/fastify");
const { pgDatabase } = require("malote/pg");
const { Pool } = require("pg");
const { z } = require("zod");

const Payment = z.object({ id: z.string(), amount: z.coerce.bigint(), from: z.string(), to: z.string() });
const Approved = message("payment.approved.v1", Payment, { key: "id" });
const Settled = message("payment.settled.v1", Payment, { key: "id" });
const Failed = message("payment.failed.v1", Payment.extend({ reason: z.string() }), { key: "id" });

const pool = new Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 5000,
  query_timeout: 10000,
});
const service = new Service("ledger", pgDatabase(pool));

/**
 * @param {import("pg").ClientBase} db
 * @param {import("malote").Payload<typeof Approved>} payment
 * @returns {Promise<string | undefined>} why the payment fails, if it does
 */
async function move(db, { id, amount, from, to }) {
  const lock = "SELECT name, balance FROM accounts WHERE name IN ($1, $2) ORDER BY name FOR NO KEY UPDATE";
  const { rows } = await db.query(lock, [from, to]);
  if (from === to) return "SAME_ACCOUNT";
  if (rows.length < 2) return "UNKNOWN_ACCOUNT";
  if (BigInt(rows.find((row) => row.name === from).balance) < amount) return "INSUFFICIENT_FUNDS";
  await db.query("INSERT INTO entries VALUES ($1, $2, 'DEBIT', $4), ($1, $3, 'CREDIT', $4)", [id, from, to, amount]);
  await db.query("UPDATE accounts SET balance = balance - $2 WHERE name = $1", [from, amount]);
  await db.query("UPDATE accounts SET balance = balance + $2 WHERE name = $1", [to, amount]);
}

service.on(Approved, { emits: [Settled, Failed] }, async (payment, tx) => {
  const reason = await move(tx, payment);
  await service.publish(tx, reason ? Failed({ ...payment, reason }) : Settled(payment));
});

void fastify()
  .register(events(service))
  .get("/health", () => "ok")
  .listen({ host: "127.0.0.1", port: Number(process.env.PORT) });
