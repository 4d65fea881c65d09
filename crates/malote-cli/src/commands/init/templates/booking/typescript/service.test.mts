// Run it with: npm test
// A scenario answers each step in place of its function, on virtual time. It needs no database.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Scenario } from "malote/testing";
import { Approved, booking } from "./service.mjs";

const withFlight = new Scenario(booking, { id: "t1", nights: 7 }).done("flight");
const priced = withFlight.done("hotel").done("price", { cents: 140_000 });

await test("an expensive trip is charged after its approval", async () => {
  assert.deepEqual((await priced.run()).waiting, ["approval"]);

  const approved = priced.signal(Approved({ id: "t1" }));
  assert.equal((await approved.done("charge").run()).status, "completed");
});

await test("without an approval, the hotel and the flight are released", async () => {
  const { status } = await priced.advance("2d").done("hotel.undo").done("flight.undo").run();
  assert.equal(status, "compensated");
});

await test("if the hotel refuses, the flight is released", async () => {
  const { status } = await withFlight.refuse("hotel", "full").done("flight.undo").run();
  assert.equal(status, "compensated");
});
