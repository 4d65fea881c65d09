import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, describe, test } from "node:test";
import { Defer, InvalidMessage, MissingAwait, Reject, Service, UsageError } from "malote";
import { deliver } from "malote/testing";
import { drivers } from "../conformance/drivers.mjs";
import { createDatabase, Paid, Placed } from "./fixture.mjs";

const database = await createDatabase();
after(() => database.drop());

for (const [name, connect] of Object.entries(drivers)) {
  describe(name, async () => {
    const driver = await connect(database.url);
    after(() => driver.close());
    const create = () => new Service("shop", driver.database, { log: () => {} }).emits(Paid);
    const write = async (tx: object, id: string) => driver.insert(tx, { id, key: randomUUID(), number: 1n, trace: "" });
    const disconnect = () =>
      database.client.query(`SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity
        WHERE datname = current_database() AND pid <> pg_backend_pid()`);

    test("deliver returns what was published, and nothing for a duplicate", async () => {
      const [id, service, dueAt] = [randomUUID(), create(), new Date("2100-01-01T00:00:00Z")];
      service.on(Placed, async (order, tx) => {
        await Promise.all([write(tx, id), write(tx, id), write(tx, id)]);
        await driver.savepoint(tx, (nested) => service.publish(nested, Paid(order)));
        await service.schedule(tx, Paid(order), dueAt);
      });
      const published = await deliver(service, Placed({ id }), { id });
      const expected = { ...Paid({ id }), topic: "orders", key: id, isReply: false };
      assert.deepEqual(
        published.map(({ id: _id, ...rest }) => rest),
        [
          { ...expected, dueAt: undefined },
          { ...expected, dueAt },
        ],
      );
      assert.deepEqual(await deliver(service, Placed({ id }), { id }), []);
      assert.equal(await database.count(id), 4);
    });

    test("a command needs a declared reply", async () => {
      const service = create().commandEffect(Placed, {
        done: Paid,
        call: ({ id }) => id.length,
        record: (length) => Paid({ id: length.toFixed() }),
      });
      const [reply] = await deliver(service, Placed({ id: "abc" }));
      assert.deepEqual([reply?.data, reply?.key, reply?.isReply], [{ id: "3" }, "abc", true]);
      // @ts-expect-error: Placed is not a reply
      const wrong = create().command(Placed, { done: Paid }, Placed);
      await assert.rejects(deliver(wrong, Placed({ id: "a" })), UsageError);
      await assert.rejects(deliver(create().on(Placed, Paid), Placed({ id: "a" })), /cannot return a message/);
    });

    test("a returned Reject or Defer counts as thrown", async () => {
      for (const error of [new Reject("no"), new Defer({ seconds: 1 })]) {
        const id = randomUUID();
        const handler = create().on(Placed, (_, tx) => write(tx, id).then(() => error));
        const effect = create().effect(Placed, { call: () => error, record: (_, tx) => write(tx, id) });
        for (const service of [handler, effect]) await assert.rejects(deliver(service, Placed({ id })), error);
        assert.equal(await database.count(id), 0);
      }
    });

    const mistakes: [string, assert.AssertPredicate, (tx: object, id: string, service: Service<object>) => unknown][] =
      [
        ["publish without await", MissingAwait, (tx, id, service) => void service.publish(tx, Paid({ id }))],
        [
          "a function without await",
          MissingAwait,
          (tx, id) =>
            void write(tx, id)
              .then(() => write(tx, id))
              .then(() => write(tx, id)),
        ],
        [
          "an error that nobody awaits",
          InvalidMessage,
          async (tx, id, service) => {
            void service.publish(tx, Paid({ id: "" }));
            await write(tx, id);
          },
        ],
        [
          "a query without await",
          MissingAwait,
          (tx, id) => void driver.insert(tx, { id, key: "k", number: 1n, trace: "" }),
        ],
        [
          "a statement without await in a savepoint",
          MissingAwait,
          (tx) => driver.savepoint(tx, async (nested) => void driver.execute(nested, "SELECT")),
        ],
        [
          "a write in one text with ROLLBACK",
          Error,
          (tx, id) => driver.execute(tx, `SELECT ';'; /* /* a */ b */ ROLLBACK; INSERT INTO entry VALUES ('${id}')`),
        ],
        [
          "a chained transaction",
          Error,
          (tx, id) => driver.execute(tx, "-- again\nROLLBACK AND CHAIN").then(() => write(tx, id)),
        ],
        [
          "a swallowed SQL error",
          /aborted.*rethrow it, or use a savepoint/s,
          (tx) => driver.execute(tx, "SELECT 1/0").then(null, () => {}),
        ],
        [
          "a write after ROLLBACK",
          Error,
          (tx, id) =>
            driver
              .execute(tx, "ROLLBACK")
              .then(null, () => {})
              .then(() => write(tx, id)),
        ],
        [
          "a failed commit",
          Error,
          (tx, id) => driver.execute(tx, `INSERT INTO entry SELECT * FROM entry WHERE id = '${id}'`),
        ],
        ["a lost connection", Error, disconnect],
      ];
    for (const [mistake, error, commit] of mistakes) {
      test(`${mistake} fails the transaction`, async () => {
        const [id, service] = [randomUUID(), create()];
        const work = async (tx: object) => {
          await write(tx, id);
          await commit(tx, id, service);
        };
        service.on(Placed, (_, tx) => work(tx));
        await assert.rejects(deliver(service, Placed({ id })), error);
        await assert.rejects(service.transaction(work), error);
        assert.equal(await database.count(id), 0);
        await service.transaction((tx) => write(tx, id));
      });
    }

    test("a statement may mention ROLLBACK", async () => {
      for (const statement of [
        `SELECT '; rollback; a', E'\\'; abort; a', $a$; rollback; a$a$ AS "; end" -- ; rollback; a`,
        "SAVEPOINT a; ROLLBACK WORK TO a; SELECT CASE WHEN true THEN 1 END",
        "CREATE OR REPLACE FUNCTION one() RETURNS int BEGIN ATOMIC SELECT 1; END",
      ]) {
        await create().transaction((tx) => driver.execute(tx, statement));
      }
    });

    test("an ended transaction cannot write into the next one on its connection", async () => {
      const [id, service] = [randomUUID(), create()];
      const { ended } = await service.transaction(async (tx) => ({ ended: tx }));
      await service.transaction(async () => {
        await assert.rejects(write(ended, id));
        await assert.rejects(service.publish(ended, Paid({ id })), /has ended/);
        void service.publish(ended, Paid({ id }));
      });
      assert.equal(await database.count(id), 0);
    });

    test("concurrent calls publish in the order of the calls", async () => {
      // An unknown field makes validation take longer.
      const orders = [{ id: "a", unknown: true }, { id: "b" }];
      const service = create();
      service.on(Placed, (_, tx) => Promise.all(orders.map((order) => service.publish(tx, Paid(order)))));
      assert.equal((await deliver(service, Placed({ id: "c" }))).map(({ key }) => key).join(), "a,b");
    });

    test("publish without await does not outlive the driver's own transaction", async () => {
      const [id, service] = [randomUUID(), create()];
      let late: Promise<unknown> | undefined;
      await driver.transaction(async (tx) => {
        late = service.publish(tx, Paid({ id })).catch(() => {});
        await driver.execute(tx, "ROLLBACK");
      });
      await late;
      assert.equal(await database.count(id), 0);
    });

    test("an ID publishes once", async () => {
      const [id, service] = [randomUUID(), create()];
      for (const _ of [1, 2]) await driver.transaction((tx) => service.publish(tx, Paid({ id }), { id: `hook-${id}` }));
      assert.equal(await database.count(id), 1);
    });
  });
}
