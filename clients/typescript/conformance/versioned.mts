// The sagas with several versions, in $CONFORMANCE_VERSIONS.

import { readFileSync } from "node:fs";
import { Hono } from "hono";
import { Saga, type Sagas, type Service, UsageError } from "malote";
import { z } from "zod";
import { Confirmed, handleRoutes, Withdrawn } from "./handles.mjs";

const Step = z.object({
  name: z.string(),
  renamed_from: z.string().nullable(),
  effect: z.boolean(),
  undo: z.boolean(),
  when: z.boolean(),
  each: z.boolean(),
  edits: z.boolean(),
  waits: z.boolean(),
});
const Version = z.object({
  saga: z.string(),
  version: z.int(),
  own_functions: z.boolean(),
  on_end: z.boolean(),
  lacks_seats: z.boolean(),
  may_be_refused: z.boolean(),
  steps: z.array(Step),
});
const Answer = z.object({ holds: z.boolean(), spoils: z.boolean(), id: z.string(), note: z.string().nullable() });
const OldTrip = z.object({ id: z.string(), stops: z.array(z.string()), note: z.string().nullish() });
const Trip = OldTrip.extend({ seats: z.int().default(2) });

type Version = z.infer<typeof Version>;
type OldTrip = z.infer<typeof OldTrip>;
type Trip = z.infer<typeof Trip>;
type TripInput = z.input<typeof Trip>;
type Call = (path: string, body: object) => Promise<unknown>;

function define<Tx>(shape: Version, call: Call): Saga<TripInput, Trip, Tx> {
  const ask = async (name: string, { id, seats }: Trip, details: object = {}) =>
    Answer.parse(await call("/call", { id, seats, function: `${shape.version} ${name}`, ...details }));
  const report = async (name: string, trip: Trip, details?: object) => {
    if ((await ask(name, trip, details)).spoils) trip.stops[0] = "spoiled";
  };

  const saga = new Saga<TripInput, Trip, Tx>(shape.saga, shape.version, Trip, { key: "id" });
  for (const step of shape.steps) {
    const { name } = step;
    const holds = async (trip: Trip) => (await ask(`${name}.when`, trip)).holds;
    const options = { renamedFrom: step.renamed_from ?? undefined, when: step.when ? holds : undefined };
    if (step.waits) {
      saga.waitFor(Confirmed, { name, within: "1h", refusedBy: Withdrawn });
    } else if (step.effect) {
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

function defineWithoutSeats<Tx>(shape: Version): Saga<OldTrip, OldTrip, Tx> {
  const saga = new Saga<OldTrip, OldTrip, Tx>(shape.saga, shape.version, OldTrip, { key: "id" });
  for (const step of shape.steps) saga.step(step.name, () => {}, { when: step.when ? () => true : undefined });
  if (shape.on_end) saga.onEnd(() => {});
  return saga;
}

/** Registers a definition, and returns its routes. */
function register<Tx extends object>(service: Service<Tx>, shape: Version, call: Call): Hono {
  const sagas: Sagas<Tx, TripInput, OldTrip> = shape.lacks_seats
    ? service.saga(defineWithoutSeats<Tx>(shape))
    : service.saga(define<Tx>(shape, call), { ownFunctions: shape.own_functions });
  const routes = new Hono();
  const path = `${shape.saga}/${shape.version}` as const;
  routes.post(`/versions/${path}/:id`, async (c) => {
    const oldTrip = OldTrip.parse({ ...c.req.param(), stops: ["x", "y", "x"], note: "first" });
    await service.transaction((tx) => sagas.start(tx, shape.lacks_seats ? oldTrip : { ...oldTrip, seats: 5 }));
    return c.body(null, 204);
  });
  routes.get(`/versions/${path}/:id`, async (c) => {
    const instance = await service.transaction((tx) => sagas.read(tx, c.req.param("id")));
    return c.json(instance?.passed ?? null);
  });
  return routes.route(`/handles/${path}`, handleRoutes(service, sagas));
}

export function versionRoutes<Tx extends object>(service: Service<Tx>, call: Call): Hono {
  const shapes = z.array(Version).parse(JSON.parse(readFileSync(process.env.CONFORMANCE_VERSIONS ?? "", "utf8")));
  const routes = new Hono();
  const refusals: Record<string, string> = {};
  for (const shape of shapes) {
    try {
      routes.route("/", register(service, shape, call));
    } catch (error) {
      if (!(shape.may_be_refused && error instanceof UsageError)) throw error;
      refusals[shape.saga] = error.message;
    }
  }
  return routes.get("/refusals", (c) => c.json(refusals));
}
