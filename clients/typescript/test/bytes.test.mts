import assert from "node:assert/strict";
import { after, test } from "node:test";
import { bytes, Saga, Service } from "malote";
import { pgDatabase } from "malote/pg";
import { deliver } from "malote/testing";
import { Pool } from "pg";
import { z } from "zod";
import { createDatabase, Paid } from "./fixture.mjs";

const database = await createDatabase();
const pool = new Pool({ connectionString: database.url });
after(() => pool.end().then(() => database.drop()));

const ALL = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
const Scanned = bytes("parcel.scanned.v1", { topic: "parcels" });
const Archived = bytes("parcel.archived.v1");

test("a test delivers bytes and gets those published", async () => {
  const service = new Service("archive", pgDatabase(pool));
  service.on(Scanned, { emits: [Archived] }, async ({ key, data }, tx) => {
    await service.publish(tx, Archived({ key, data, contentType: "application/x-archive" }));
  });
  for (const data of [ALL, ALL.subarray(250), Buffer.alloc(0), Buffer.from(" 1")]) {
    const [event] = await deliver(service, Scanned({ key: "p1", data, contentType: "application/json" }));
    assert.deepEqual(event?.data, { key: "p1", data, contentType: "application/x-archive" });
  }
});

test("an effect gets bytes, and may schedule them beside JSON", async () => {
  const service = new Service("archive", pgDatabase(pool));
  const [content, dueAt] = [{ key: "p1", data: ALL, contentType: "application/avro" }, new Date("2100-01-01Z")];
  service.effect(Scanned, {
    emits: [Paid, Scanned],
    call: ({ data }) => data.length,
    async record(size, tx, { data }) {
      await service.publish(tx, Paid({ id: String(size) }));
      await service.schedule(tx, Scanned(data), dueAt);
    },
  });
  const published = await deliver(service, Scanned({ ...content, data: new Uint8Array(ALL) }));
  assert.deepEqual(
    published.map((one) => [one.data, one.dueAt]),
    [
      [{ id: "256" }, undefined],
      [content, dueAt],
    ],
  );
});

test("bytes need a key and a content type, and are no string", async () => {
  const service = new Service("archive", pgDatabase(pool)).emits(Scanned);
  for (const [field, value] of Object.entries({ key: " ", contentType: "", data: "text" })) {
    const event = Scanned({ key: "p1", data: ALL, contentType: "a/b", [field]: value });
    await assert.rejects(
      service.transaction((tx) => service.publish(tx, event)),
      new RegExp(field),
    );
  }
});

test("bytes are only for events", async () => {
  const service = new Service("archive", pgDatabase(pool)).emits(Scanned);
  assert.throws(() => service.command(Scanned, { done: Paid }, () => Paid({ id: "o1" })), /must be JSON/);
  const saga = new Saga("wait", 1, z.object({ id: z.string() }), { key: "id" });
  assert.throws(() => saga.waitFor(Scanned, { within: "1h" }), /must be JSON/);
  const reply = Scanned({ key: "p1", data: ALL, contentType: "a/b" });
  await assert.rejects(
    service.transaction((tx) => service.sendReply(tx, "r1", reply)),
    /must be JSON/,
  );
});
