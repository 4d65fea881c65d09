import { message, Refuse, Saga, Service } from "malote";
import { pgDatabase } from "malote/pg";
import { type ClientBase, Pool } from "pg";
import { z } from "zod";

export const Trip = z.object({ id: z.string().trim().min(1), nights: z.int().positive(), cents: z.int().default(0) });
export const Approved = message("trip.approved.v1", z.object({ id: z.string() }), { key: "id" });

export const pool = new Pool({ connectionString: process.env.DATABASE_URL });
export const service = new Service("{{name}}", pgDatabase(pool));

const HOLD = "INSERT INTO holds (trip, item) VALUES ($1, $2)";
const FREE = "DELETE FROM holds WHERE trip = $1 AND item = $2";

// A step's writes commit once. Refuse rolls them back and undoes the earlier steps; any other error is retried.
async function holdHotel({ id, nights }: z.infer<typeof Trip>, tx: ClientBase): Promise<void> {
  if (nights > 30) throw new Refuse("no room for more than 30 nights");
  await tx.query(HOLD, [id, "hotel"]);
}

// Raise the version when you change the state or the list of steps.
export const booking = new Saga("booking", 1, Trip, { key: "id", service, uniqueKeys: true })
  .step("flight", (t, tx) => tx.query(HOLD, [t.id, "flight"]), { undo: (t, tx) => tx.query(FREE, [t.id, "flight"]) })
  .step("hotel", holdHotel, { undo: (t, tx) => tx.query(FREE, [t.id, "hotel"]) })
  .step("price", ({ nights }) => ({ cents: nights * 20_000 }), { changes: ["cents"] })
  .waitFor(Approved, { name: "approval", within: "2d", when: { path: "state.cents", gt: 100_000 } })
  // Call your payment provider here. An effect may run again, so pass `key` as the idempotency key.
  .effect("charge", ({ cents }, key) => console.log(`charging ${cents} cents with key ${key}`), { pivot: true });

export const trips = service.saga(booking);
