import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, test } from "node:test";
import { Service, UsageError } from "malote";
import { prismaDatabase } from "malote/prisma";
import { deliver } from "malote/testing";
import { PrismaClient, PrismaPg } from "#prisma";
import { createDatabase, Placed } from "./fixture.mjs";

const database = await createDatabase();
const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: database.url }) });
after(() => prisma.$disconnect().then(() => database.drop()));

const create = () => new Service("shop", prismaDatabase(prisma), { log: () => {} });
type Tx = Pick<typeof prisma, "entry">;
const write = (tx: Tx, id: string) => tx.entry.create({ data: { id, key: randomUUID(), number: 1n, trace: "" } });
/** Prisma throws, although no statement fails. */
const miss = (tx: Tx) => tx.entry.update({ where: { id: "missing" }, data: { number: 2n } });

test("a list of queries rolls back as a whole", async () => {
  const [failed, passed] = [randomUUID(), randomUUID()];
  const service = create().on(Placed, async (_, tx) => {
    await assert.rejects(tx.$transaction([write(tx, failed), miss(tx), write(tx, failed)]), { code: "P2025" });
    await assert.rejects(tx.$transaction([write(tx, failed), tx.$executeRaw`SELECT 1/0`]), /division by zero/);
    const [entry, count] = await tx.$transaction([write(tx, passed), tx.entry.count({ where: { id: passed } })]);
    assert.deepEqual([entry.id, count], [passed, 1]);
  });
  await deliver(service, Placed({ id: "a" }));
  assert.deepEqual([await database.count(failed), await database.count(passed)], [0, 1]);
});

test("lists may overlap, but a failure must not undo other queries unnoticed", async () => {
  const [failed, passed] = [randomUUID(), randomUUID()];
  await create().transaction((tx) => Promise.all([1, 2, 3].map(() => tx.$transaction([write(tx, passed)]))));
  const overlapping = create().transaction((tx) =>
    Promise.allSettled([tx.$transaction([write(tx, failed), miss(tx)]), tx.$transaction([write(tx, failed)])]),
  );
  await assert.rejects(overlapping, UsageError);
  assert.deepEqual([await database.count(failed), await database.count(passed)], [0, 3]);
});

test("an isolation level that cannot apply is reported once", async (t) => {
  const [warn, service] = [t.mock.method(process, "emitWarning", () => {}), create()];
  await service.transaction((tx) => tx.$transaction(async () => {}, { isolationLevel: "ReadCommitted" }));
  assert.equal(warn.mock.callCount(), 0);
  for (const _ of [1, 2]) {
    await service.transaction((tx) => tx.$transaction(async () => {}, { isolationLevel: "Serializable" }));
  }
  assert.equal(warn.mock.callCount(), 1);
  assert.match(String(warn.mock.calls[0]?.arguments[0]), /isolationLevel/);
});

test("an extension that sets the tenant in its own transaction is reported", async (t) => {
  const warn = t.mock.method(process, "emitWarning", () => {});
  const setTenant = () => prisma.$executeRaw`SELECT set_config('shop.tenant', 'acme', true)`;
  const extended = prisma.$extends({
    query: {
      $allModels: {
        $allOperations: async ({ args, query }) => (await prisma.$transaction([setTenant(), query(args)]))[1],
      },
    },
  });
  await create().transaction((tx) => tx.$transaction([tx.entry.count()]));
  assert.equal(warn.mock.callCount(), 0);
  await new Service("shop", prismaDatabase(extended)).transaction((tx) => tx.entry.count());
  assert.match(String(warn.mock.calls[0]?.arguments[0]), /another connection/);
});
