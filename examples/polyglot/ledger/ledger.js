// The ledger service: moves the money of approved payments.

const http = require("node:http");
const { json } = require("node:stream/consumers");
const { Pool } = require("pg");

const pool = new Pool({ connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 5000, query_timeout: 10000 });
// the server may close any connection; without listeners, that would end the process
pool.on("error", (error) => console.error(error.message));
pool.on("connect", (db) => db.on("error", () => {}));

// Returns why the payment fails, if it does.
async function move(db, { id, amount, from, to }) {
  const lock = "SELECT name, balance FROM accounts WHERE name IN ($1, $2) ORDER BY name FOR NO KEY UPDATE";
  const { rows } = await db.query(lock, [from, to]);
  if (from === to) return "SAME_ACCOUNT";
  if (rows.length < 2) return "UNKNOWN_ACCOUNT";
  if (BigInt(rows.find((row) => row.name === from).balance) < BigInt(amount)) return "INSUFFICIENT_FUNDS";
  await db.query("INSERT INTO entries VALUES ($1, $2, 'DEBIT', $4), ($1, $3, 'CREDIT', $4)", [id, from, to, amount]);
  await db.query("UPDATE accounts SET balance = balance - $2 WHERE name = $1", [from, amount]);
  await db.query("UPDATE accounts SET balance = balance + $2 WHERE name = $1", [to, amount]);
}

async function settle(token, payment) {
  const db = await pool.connect();
  try {
    await db.query("BEGIN");
    if ((await db.query("SELECT malote.admit($1)", [token])).rows[0].admit) {
      const reason = await move(db, payment);
      const type = reason ? "payment.failed.v1" : "payment.settled.v1";
      await db.query("SELECT malote.publish($1, $2, $3)", [type, { ...payment, reason }, payment.id]);
    }
    await db.query("COMMIT");
    db.release();
  } catch (error) {
    db.release(error); // closes the connection, which rolls back
    throw error;
  }
}

async function serve(request, response) {
  try {
    if (request.method === "POST") await settle(request.headers["malote-attempt"], (await json(request)).data);
  } catch (error) {
    console.error(error.message);
    response.statusCode = 500;
  }
  response.end();
}

http.createServer(serve).listen(process.env.PORT, "127.0.0.1");
