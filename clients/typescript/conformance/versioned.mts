// The sagas with several versions, in $CONFORMANCE_VERSIONS.

import { readFileSync } from "node:fs";
import { Hono } from "hono";
import { Saga, type Service } from "malote";
import { z } from "zod";

const Step = z.object({
  name: z.string(),
  renamed_from: z.string().nullable(),
  effect: z.boolean(),
  undo: z.boolean(),
  when: z.boolean(),
  each: z.boolean(),
  edits: z.boolean(),
});
const Version = z.object({
  saga: z.string(),
  version: z.int(),
  own_functions: z.boolean(),
  on_end: z.boolean(),
  steps: z.array(Step),
});
const Answer = z.object({ holds: z.boolean(), spoils: z.boolean(), id: z.string(), note: z.string().nullable() });
const Trip = z.object({ id: z.string(), stops: z.array(z.string()), note: z.string().nullish() });

type Trip = z.infer<typeof Trip>;
type Call = (path: string, body: object) => Promise<unknown>;

function define<Tx>(shape: z.infer<typeof Version>, call: Call): Saga<Trip, Trip, Tx> {
  const ask = async (name: string, { id }: Trip, details: object = {}) =>
    Answer.parse(await call("/call", { id, function: `${shape.version} ${name}`, ...details }));
  const report = async (name: string, trip: Trip, details?: object) => {
    if ((await ask(name, trip, details)).spoils) trip.stops[0] = "spoiled";
  };

  const saga = new Saga<Trip, Trip, Tx>(shape.saga, shape.version, Trip, { key: "id" });
  for (const step of shape.steps) {
    const { name } = step;
    const holds = async (trip: Trip) => (await ask(`${name}.when`, trip)).holds;
    const options = { renamedFrom: step.renamed_from ?? undefined, when: step.when ? holds : undefined };
    if (step.effect) {
      const undo = (trip: Trip, key: string, _: unknown, effectKey: string) =>
        report(`${name}.undo`, trip, { key, effect_key: effectKey });
      saga.effect(name, (trip, key) => report(name, trip, { key }), { ...options, undo: step.undo ? undo : undefined });
    } else if (step.each) {
      const undo = (trip: Trip, element: string) => report(`${name}.undo`, trip, { element });
      const run = (trip: Trip, element: string) => report(name, trip, { element });
      saga.step(name, run, { ...options, each: "state.stops", undo: step.undo ? undo : undefined });
    } else if (step.edits) {
      const edit = async (trip: Trip) => {
        const { id, note } = await ask(name, trip);
        return { ...trip, id, note };
      };
      saga.step(name, edit, { ...options, changes: Trip });
    } else {
      const undo = (trip: Trip) => report(`${name}.undo`, trip);
      saga.step(name, (trip) => report(name, trip), { ...options, undo: step.undo ? undo : undefined });
    }
  }
  if (shape.on_end) saga.onEnd((trip, { status, reason }) => report("on-end", trip, { status, reason: reason ?? "" }));
  return saga;
}

export function versionRoutes<Tx extends object>(service: Service<Tx>, call: Call): Hono {
  const routes = new Hono();
  for (const shape of z
    .array(Version)
    .parse(JSON.parse(readFileSync(process.env.CONFORMANCE_VERSIONS ?? "", "utf8")))) {
    const sagas = service.saga(define(shape, call), { ownFunctions: shape.own_functions });
    const path = `/${shape.saga}/${shape.version}/:id` as const;
    routes.post(path, async (c) => {
      const trip = Trip.parse({ ...c.req.param(), stops: ["x", "y", "x"], note: "first" });
      await service.transaction((tx) => sagas.start(tx, trip));
      return c.body(null, 204);
    });
    routes.get(path, async (c) => {
      const instance = await service.transaction((tx) => sagas.read(tx, c.req.param("id")));
      return c.json(instance?.passed ?? null);
    });
  }
  return routes;
}
