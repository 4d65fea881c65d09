// The routes under /handles, which call a saga's handle.

import { Hono } from "hono";
import { InvalidMessage, message, type SagaInstance, type Sagas, type Service, UsageError } from "malote";
import { z } from "zod";

export const Confirmed = message("trip.confirmed", z.object({ id: z.string() }), { key: "id" });
export const Withdrawn = message("trip.withdrawn", z.object({ by: z.string() }), { key: "by" });

const Wait = z.object({ key: z.string(), within_ms: z.int(), step: z.string().nullable() });
const ReadMany = z.object({ keys: z.array(z.string()) });
const Signal = z.object({ key: z.string(), id: z.string().nullable() });

function describe({ id, version, status, reason, state, waiting, passed }: SagaInstance<unknown>): object {
  const steps = waiting.map(({ step }) => step);
  return { id, version, status, reason: reason ?? "", state: state ?? null, waiting: steps, passed };
}

export function handleRoutes<Tx extends object, Input, State>(
  service: Service<Tx>,
  sagas: Sagas<Tx, Input, State>,
): Hono {
  const routes = new Hono();
  routes.post("/wait", async (c) => {
    const body = Wait.parse(await c.req.json());
    const instance = await sagas.wait(body.key, `${body.within_ms}ms`, { step: body.step ?? undefined });
    return c.json({ instance: instance ? describe(instance) : null });
  });
  routes.post("/read-many", async (c) => {
    const { keys } = ReadMany.parse(await c.req.json());
    const found = await service.transaction((tx) => sagas.readMany(tx, keys));
    return c.json(Object.fromEntries(Array.from(found, ([key, instance]) => [key, describe(instance)])));
  });
  routes.post("/signal", async (c) => {
    const { key, id } = Signal.parse(await c.req.json());
    const signal = id === null ? Withdrawn({ by: "suite" }) : Confirmed({ id });
    return c.json(await service.transaction((tx) => sagas.signal(tx, key, signal)));
  });
  return routes.onError((error, c) => {
    if (error instanceof UsageError || error instanceof InvalidMessage) return c.text(error.message, 422);
    throw error;
  });
}
