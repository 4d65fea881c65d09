import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, test } from "node:test";
import { command, type Message, Pending, Refuse, Saga, Service } from "malote";
import { deliver } from "malote/testing";
import { z } from "zod";
import { drivers } from "../conformance/drivers.mjs";
import { createDatabase, Paid, Placed } from "./fixture.mjs";

const database = await createDatabase();
const pg = await drivers.pg!(database.url);
after(() => pg.close().then(() => database.drop()));

const [key, Keyed, order] = ["id" as const, z.object({ id: z.string() }), { id: "o1" }];
const Reserve = command("stock.reserve.v1", Keyed, { key, topic: "stock.v12" });
const Charge = command("charge.v1.now", Keyed, { key, result: z.object({ receipt: z.string() }) });
const shop = () => new Service("shop", pg.database);
const answers = async (...given: Parameters<typeof deliver<object>>): Promise<Message[]> =>
  (await deliver(...given)).map(({ type, data }) => ({ type, data }));

test("the replies take their types, topic and key from the command", async () => {
  const service = shop()
    .command(Reserve, () => {})
    .command(Charge, ({ id }) => ({ receipt: id }));
  assert.deepEqual(
    service.declaration().answers?.map((one) => [one.done, one.refused, one.reply_topic, one.transactional]),
    [
      ["charge.v1.now.done", "charge.v1.now.refused", "charge.v1.now.replies", undefined],
      ["stock.reserve.done.v1", "stock.reserve.refused.v1", "stock.replies.v12", undefined],
    ],
  );
  const [reply] = await deliver(service, Reserve(order));
  assert.deepEqual([reply?.topic, reply?.key, reply?.data], ["stock.replies.v12", "o1", {}]);
  assert.deepEqual(await answers(service, Charge(order)), [Charge.done({ receipt: "o1" })]);
});

for (const [name, connect] of Object.entries(drivers)) {
  test(`${name}: a refusal rolls back and is final, and a query's own result is ignored`, async (t) => {
    const [driver, id] = [await connect(database.url), randomUUID()];
    t.after(() => driver.close());
    const insert = (_: unknown, tx: object) => driver.insert(tx, { id, key: randomUUID(), number: 1n, trace: "" });
    for (const refuse of [() => Promise.reject(new Refuse("no")), () => new Refuse("no")]) {
      const [service, same] = [new Service("shop", driver.database).emits(Paid), { id: randomUUID() }];
      service.command(Reserve, async (data, tx) => {
        await insert(data, tx);
        await service.publish(tx, Paid({ id }));
        return refuse();
      });
      assert.deepEqual(await answers(service, Reserve(order), same), [Reserve.refused("no")]);
      assert.deepEqual(await answers(service, Reserve(order), same), []);
    }
    assert.equal(await database.count(id), 0);

    const service = new Service("shop", driver.database).command(Reserve, (_, tx) => driver.execute(tx, "SELECT 1"));
    const saga = new Saga("trip", 1, Keyed, { key, service }).step("hold", insert);
    service.saga(saga);
    for (const type of [Reserve, saga.commandOf("hold")])
      assert.deepEqual(await answers(service, type(order)), [type.done()]);
    assert.equal(await database.count(id), 1);
  });
}

test("a returned refusal commits, as any other reply does", async () => {
  const service = shop().emits(Paid);
  service.command(Charge, async (data, tx) => {
    await service.publish(tx, Paid(data));
    return Charge.refused("no");
  });
  assert.deepEqual(await answers(service, Charge(order)), [Paid(order), Charge.refused("no")]);
});

test("an effect refuses in either function, without a second call", async () => {
  const calls: string[] = [];
  const service = shop().commandEffect(Charge, {
    call({ id }) {
      calls.push(id);
      if (id === "call") throw new Refuse(id);
      return id;
    },
    record(receipt) {
      if (receipt === "record") throw new Refuse(receipt);
      return { receipt };
    },
  });
  for (const id of ["call", "record"]) assert.deepEqual(await answers(service, Charge({ id })), [Charge.refused(id)]);
  assert.deepEqual(await answers(service, Charge(order)), [Charge.done({ receipt: "o1" })]);
  assert.deepEqual(calls, ["call", "record", "o1"]);
});

test("a pending command takes either reply", async () => {
  const service = shop().command(Charge, ({ id }) => new Pending(id));
  for (const reply of [Charge.done({ receipt: "r" }), Charge.refused("no")]) {
    const id = randomUUID();
    assert.deepEqual(await deliver(service, Charge({ id })), []);
    assert.equal(await service.transaction((tx) => service.sendReply(tx, id, reply)), "sent");
    assert.equal(await database.count(id), 1);
  }
});

test("a reason reaches the state only by an explicit mapping", () => {
  const saga = new Saga("s", 1, Keyed.extend({ reason: z.string().optional() }), { key })
    .step(Reserve)
    .step(Charge, { refused: { reason: "reply.reason" } });
  const { steps } = JSON.parse(saga.document());
  assert.deepEqual([steps[0].refused, steps[1].refused], [undefined, { reason: "reply.reason" }]);
});

test("a result keeps its literal types", () => {
  const Measure = command("measure.v1", Keyed, { key, result: z.object({ size: z.enum(["S", "L"]) }) });
  shop().command(Measure, async () => ({ size: "L" }));
  shop().commandEffect(Measure, { call: () => 1, record: (count) => ({ size: count > 1 ? "L" : "S" }) });
  // @ts-expect-error
  shop().command(Measure, () => ({ size: "M" }));
});

test("a mistake names its fix", async () => {
  const refuse = () => Promise.reject(new Refuse("no"));
  const service = shop().on(Placed, refuse).command(Paid, { done: Placed }, refuse);
  service.command(Reserve, () => ({ bin: 7 }));
  // @ts-expect-error
  service.command(Charge, () => {});
  await assert.rejects(deliver(service, Placed(order)), /throw Reject/);
  await assert.rejects(deliver(service, Paid(order)), /return a message/);
  await assert.rejects(deliver(service, Reserve(order)), /give the command a "result"/);
  await assert.rejects(deliver(service, Charge(order)), /invalid payload.*receipt/);
  // @ts-expect-error
  assert.throws(() => shop().command(Placed, () => {}), /command\(\)/);
  // @ts-expect-error
  assert.throws(() => command("a", Keyed, { key, done: Paid, result: Keyed }), /remove one/);
  assert.throws(() => command("a", Keyed, { key, done: undefined }), /needs the option "done"/);
});
