import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { message, type Service } from "malote";
import { events } from "malote/fetch";
import { Client } from "pg";
import { z } from "zod";

const Order = z.object({ id: z.string() });
export const Placed = message("order.placed.v1", Order, { key: "id" });
export const Paid = message("order.paid.v1", Order, { key: "id", topic: "orders" });

export function latch(): { open: () => void; opened: Promise<void> } {
  let open = () => {};
  const opened = new Promise<void>((resolve) => (open = resolve));
  return { open, opened };
}

export function post<Tx extends object>(service: Service<Tx>, attempt: RequestInit): Promise<Response> {
  return events(service)(new Request("http://127.0.0.1", attempt));
}

/** Creates a database with malote's schema and the table `entry`. */
export async function createDatabase() {
  const { MALOTE, MALOTE_TEST_POSTGRES } = process.env;
  assert(MALOTE && MALOTE_TEST_POSTGRES, "set MALOTE and MALOTE_TEST_POSTGRES, or run scripts/clients typescript");
  const urlOf = (name: string) => Object.assign(new URL(MALOTE_TEST_POSTGRES), { pathname: name }).href;
  const name = `malote_ts_${randomUUID().slice(0, 8)}`;
  const [admin, client] = [new Client(urlOf("postgres")), new Client(urlOf(name))];
  await admin.connect();
  await admin.query(`CREATE DATABASE ${name}`);
  execFileSync(MALOTE, ["migrate", "--store", urlOf(name)], { stdio: "pipe" });
  await client.connect();
  await client.query(
    "CREATE TABLE entry (id text, key text, number bigint, trace text, UNIQUE (id, key) INITIALLY DEFERRED)",
  );
  return {
    url: urlOf(name),
    client,
    /** The number of committed rows and events. */
    async count(id: string): Promise<number | null> {
      return (
        await client.query("SELECT FROM entry WHERE id = $1 UNION ALL SELECT FROM malote.outbox WHERE key = $1", [id])
      ).rowCount;
    },
    /** The sidecar's request for a new event or command, unsigned. */
    async attempt(
      service: Pick<Service<object>, "name" | "declaration">,
      type: string,
      data: object,
      attributes = {},
      headers = {},
    ): Promise<RequestInit> {
      const [id, isCommand] = [randomUUID(), service.declaration().answers?.some((one) => one.type === type)];
      const sql = "SELECT malote.test_token($1, $2, $3, NULL, $4) AS token";
      const { token } = (await client.query(sql, [service.name, id, type, isCommand ?? false])).rows[0];
      const body = JSON.stringify({ id, type, data, ...attributes });
      return { method: "POST", headers: { "malote-attempt": token, "webhook-id": id, ...headers }, body };
    },
    async drop(): Promise<void> {
      await client.end();
      await admin.query(`DROP DATABASE ${name} WITH (FORCE)`);
      await admin.end();
    },
  };
}
