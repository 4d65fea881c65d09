import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { command, message, Saga } from "malote";
import { z } from "zod";

const Keyed = z.object({ order: z.string() });
const [lines, amount, text] = [z.array(z.object({ sku: z.string(), quantity: z.int() })), z.int(), z.string()];

const to = (service: string) => ({ key: "order", topic: `${service}.commands.v1` }) as const;

const Reserve = command("stock.reserve.v1", Keyed.extend({ lines }), to("inventory"));
const Keep = command("stock.keep.v1", Keyed, to("inventory"));
const Release = command("stock.release.v1", Keyed, to("inventory"));
const Authorise = command("payment.authorise.v1", Keyed.extend({ amount, card: text }), {
  ...to("billing"),
  result: z.object({ authorisation: text }),
});
const Void = command("payment.void.v1", Keyed, to("billing"));
const Capture = command("payment.capture.v1", Keyed.extend({ amount, authorisation: text }), to("billing"));
const Refund = command("payment.refund.v1", Keyed, to("billing"));
const Ship = command("shipment.request.v1", Keyed.extend({ lines, address: text }), to("shipping"));
const CancelShipment = command("shipment.cancel.v1", Keyed, to("shipping"));
const Approved = message("order.approved.v1", Keyed, { key: "order" });
const Rejected = message("order.rejected.v1", Keyed, { key: "order" });
const Compensated = message("purchase.compensated.v1", Keyed.extend({ reason: text }), { key: "order" });

const Purchase = Keyed.extend({
  lines,
  amount,
  card: text,
  address: text,
  authorisation: text.optional(),
  reason: text.default("NOT_FINISHED"),
});
const within = "1m";
const because = (value: string) => ({ reason: { value } });

const purchase = new Saga("purchase", 1, Purchase, { key: "order" })
  .step(Reserve, { undo: { send: Release, within }, within, refused: because("OUT_OF_STOCK") })
  .waitFor(Approved, {
    refusedBy: Rejected,
    when: { path: "state.amount", gte: 1_000_000 },
    within: "2d",
    refused: because("NOT_APPROVED"),
  })
  .step(Authorise, { undo: { send: Void, within }, within, refused: because("DECLINED") })
  .step(Keep, { nothingToUndo: true, within, refused: because("OUT_OF_STOCK") })
  .step(Capture, {
    pivot: true,
    undo: { send: Refund, onRequest: true, within: "6h" },
    within,
    refused: because("NOT_CAPTURED"),
  })
  .step("confirm", () => {}, { reads: Keyed, undo: { run: () => {}, reads: Keyed, onRequest: true, within }, within })
  .step(Ship, { undo: { send: CancelShipment, onRequest: true, within }, within })
  .onEnd("compensated", Compensated);

test("the purchase has the same document as in Python", () => {
  const expected = readFileSync("../../examples/purchase/purchase.saga.json", "utf8");
  assert.deepEqual(JSON.parse(purchase.document()), JSON.parse(expected));
});
