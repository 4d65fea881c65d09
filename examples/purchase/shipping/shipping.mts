// The shipping service: requests and cancels deliveries.

import Fastify from "fastify";
import { command, Refuse, Service } from "malote";
import { events } from "malote/fastify";
import { pgDatabase } from "malote/pg";
import { Pool } from "pg";
import { z } from "zod";

const Order = z.object({ order: z.string() });
const Lines = z.array(z.object({ sku: z.string(), quantity: z.int() }));
const commands = { key: "order", topic: "shipping.commands.v1" } as const;

const Ship = command("shipment.request.v1", Order.extend({ lines: Lines, address: z.string() }), commands);
const CancelShipment = command("shipment.cancel.v1", Order, commands);

const pool = new Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 5000,
  query_timeout: 10000,
});
const service = new Service("shipping", pgDatabase(pool));

service.command(Ship, async ({ order, lines, address }, tx) => {
  if (address.startsWith("Nowhere")) throw new Refuse("the address is undeliverable");
  await tx.query("INSERT INTO shipments (order_id, id, address) VALUES ($1, gen_random_uuid(), $2)", [order, address]);
  for (const { sku, quantity } of lines) {
    await tx.query("INSERT INTO shipment_lines VALUES ($1, $2, $3)", [order, sku, quantity]);
  }
});

service.command(CancelShipment, async ({ order }, tx) => {
  const update = `UPDATE shipments SET status = 'CANCELLED', version = version + 1, changed_at = now()
                   WHERE order_id = $1`;
  await tx.query(update, [order]);
});

await Fastify()
  .register(events(service))
  .get("/health", () => "ok")
  .listen({ host: "127.0.0.1", port: Number(process.env.PORT) });
