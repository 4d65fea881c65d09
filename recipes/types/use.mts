// Delivers the order on standard input, and prints what the handler has received.

import { json } from "node:stream/consumers";
import { message, Service } from "malote";
import { pgDatabase } from "malote/pg";
import { deliver } from "malote/testing";
import { Pool } from "pg";
import { OrderPlacedV1Schema } from "./shop.js";

const OrderPlaced = message("order.placed.v1", OrderPlacedV1Schema, { topic: "orders", key: "id" });

const pool = new Pool({ connectionString: process.env.DATABASE_URL });
const service = new Service("typescript", pgDatabase(pool), { verifySignatures: false });
service.on(OrderPlaced, {}, (order) => console.log(JSON.stringify(order)));
await deliver(service, OrderPlaced(OrderPlacedV1Schema.parse(await json(process.stdin))));
await pool.end();
