// Run it with: malote dev -- npm test

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { deliver } from "malote/testing";
import { createTables, GreetingRequested, pool, service } from "./service.mjs";

before(createTables);
after(() => pool.end());

await test("a requested greeting is stored and sent", async () => {
  const [sent] = await deliver(service, GreetingRequested({ name: "Ada" }));

  assert.equal(sent?.type, "greeting.sent.v1");
  assert.deepEqual(sent.data, { name: "Ada", text: "Hello, Ada!" });
  assert.deepEqual((await pool.query("SELECT name FROM greetings")).rows, [{ name: "Ada" }]);
});
