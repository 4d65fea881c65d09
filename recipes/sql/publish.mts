// Publishes with node-postgres and Postgres.js. check.py describes the arguments.

import pg from "pg";
import postgres from "postgres";

const url = process.env.DATABASE_URL;
if (!url) throw new Error("DATABASE_URL is not set");
const [payload, hex, binaryHeaders] = process.argv.slice(2);
const binary = Buffer.from(hex, "hex");
const key = "o1";
const headers = { source: "shop" };
const dueAt = new Date("2030-01-01T00:00:00Z");

async function withNodePostgres(client: pg.Client, id: string): Promise<void> {
  await client.query(
    "SELECT malote.publish('order.placed.v1', $1, $2, id => $3, headers => $4, due_at => $5)",
    [payload, key, id, JSON.stringify(headers), dueAt],
  );
  await client.query("SELECT malote.publish('scan.v1', $1::bytea, headers => $2)", [binary, binaryHeaders]);
  console.log(id);
}

async function withPostgresJs(sql: postgres.Sql, id: string): Promise<void> {
  await sql`SELECT malote.publish('order.placed.v1', ${payload}, ${key},
    id => ${id}, headers => ${JSON.stringify(headers)}::text::json, due_at => ${dueAt})`;
  await sql`SELECT malote.publish('scan.v1', ${binary}::bytea, headers => ${binaryHeaders}::text::json)`;
  console.log(id);
}

const client = new pg.Client(url);
await client.connect();
await withNodePostgres(client, "node-postgres");
await client.end();

for (const prepare of [true, false]) {
  const sql = postgres(url, { prepare });
  await withPostgresJs(sql, `Postgres.js prepare=${prepare}`);
  await sql.end();
}
