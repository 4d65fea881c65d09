import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Service } from "malote";
import { pgDatabase } from "malote/pg";
import { deliver } from "malote/testing";
import { Pool } from "pg";
import { createDatabase, Paid, Placed } from "./fixture.mjs";

const database = await createDatabase();
const pool = new Pool({ connectionString: database.url });
after(() => pool.end().then(() => database.drop()));

test("a test delivers record headers and gets those published", async () => {
  const service = new Service("shop", pgDatabase(pool));
  service.on(Placed, { emits: [Paid] }, async (order, tx, { recordHeaders }) => {
    assert(recordHeaders && Object.isFrozen(recordHeaders));
    await service.publish(tx, Paid(order), { recordHeaders: { absent: undefined } });
    await service.publish(tx, Paid(order), { recordHeaders });
    await service.schedule(tx, Paid(order), new Date("2100-01-01Z"), { recordHeaders: { Due: "later" } });
  });
  const published = async (recordHeaders?: Record<string, string>) =>
    (await deliver(service, Placed({ id: "o1" }), { recordHeaders })).map((one) => one.recordHeaders);
  const headers = { "tenant-id": "ação", __TypeId__: "com.example.Order" };
  assert.deepEqual(await published(headers), [undefined, headers, { Due: "later" }]);
  assert.deepEqual(await published(), [undefined, undefined, { Due: "later" }]);
});
