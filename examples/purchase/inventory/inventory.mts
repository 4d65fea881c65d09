// The inventory service: reserves an order's stock, then keeps or releases it.

import Fastify from "fastify";
import { command, Refuse, Service } from "malote";
import { events } from "malote/fastify";
import { pgDatabase } from "malote/pg";
import { type ClientBase, Pool } from "pg";
import { z } from "zod";

const Order = z.object({ order: z.string() });
const Lines = z.array(z.object({ sku: z.string(), quantity: z.int() }));
const commands = { key: "order", topic: "inventory.commands.v1" } as const;

const Reserve = command("stock.reserve.v1", Order.extend({ lines: Lines }), commands);
const Keep = command("stock.keep.v1", Order, commands);
const Release = command("stock.release.v1", Order, commands);

const pool = new Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 5000,
  query_timeout: 10000,
});
const service = new Service("inventory", pgDatabase(pool));

/** The column of `items` that counts the stock of a reservation in each status. */
const COLUMNS = { RESERVED: "reserved", KEPT: "sold", RELEASED: "available" } as const;
type Status = keyof typeof COLUMNS;
type Column = (typeof COLUMNS)[Status];

async function moveStock(tx: ClientBase, order: string, from: Column, to: Column): Promise<void> {
  // items are always locked in this order, which prevents deadlocks
  const lines = "SELECT sku, quantity FROM reservation_lines WHERE order_id = $1 ORDER BY sku";
  for (const { sku, quantity } of (await tx.query<{ sku: string; quantity: string }>(lines, [order])).rows) {
    await tx.query(`UPDATE items SET ${from} = ${from} - $2, ${to} = ${to} + $2 WHERE sku = $1`, [sku, quantity]);
  }
}

/** Returns false unless the reservation had the status `from`. */
async function changeStatus(tx: ClientBase, order: string, from: Status, to: Status): Promise<boolean> {
  const update = `UPDATE reservations SET status = $3, version = version + 1, changed_at = now()
                   WHERE order_id = $1 AND status = $2`;
  if (!(await tx.query(update, [order, from, to])).rowCount) return false;
  await moveStock(tx, order, COLUMNS[from], COLUMNS[to]);
  return true;
}

service.command(Reserve, async ({ order, lines }, tx) => {
  const lock = "SELECT sku, available FROM items WHERE sku = ANY($1) ORDER BY sku FOR NO KEY UPDATE";
  const { rows } = await tx.query<{ sku: string; available: string }>(lock, [lines.map((line) => line.sku)]);
  const available = new Map(rows.map((item) => [item.sku, Number(item.available)]));
  const missing = lines.find((line) => (available.get(line.sku) ?? 0) < line.quantity);
  if (missing) throw new Refuse(`${missing.sku} is out of stock`);

  await tx.query("INSERT INTO reservations (order_id) VALUES ($1)", [order]);
  for (const { sku, quantity } of lines) {
    await tx.query("INSERT INTO reservation_lines VALUES ($1, $2, $3)", [order, sku, quantity]);
  }
  await moveStock(tx, order, "available", "reserved");
});

service.command(Keep, async ({ order }, tx) => {
  if (!(await changeStatus(tx, order, "RESERVED", "KEPT"))) throw new Refuse("nothing is reserved");
});

// A compensation: if it has overtaken its command, there is nothing to undo.
service.command(Release, async ({ order }, tx) => {
  for (const from of ["RESERVED", "KEPT"] as const) await changeStatus(tx, order, from, "RELEASED");
});

await Fastify()
  .register(events(service))
  .get("/health", () => "ok")
  .listen({ host: "127.0.0.1", port: Number(process.env.PORT) });
