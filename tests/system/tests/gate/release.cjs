// Loaded before a participant of examples/purchase, this makes it another release. See releases.rs.

const { createRequire } = require("node:module");

// the example's start script also runs Node without a program
if (process.argv[1]?.endsWith(".mjs")) {
  const requireAsApplication = createRequire(process.argv[1]);
  const { message, Service } = requireAsApplication("malote");
  const { z } = requireAsApplication("zod");
  const [Note, Label] = ["parcel.note.v1", "parcel.label.v1"].map((type) =>
    message(type, z.object({ parcel: z.string() }), { key: "parcel", topic: "parcels.v1" }),
  );

  const extend = (service) => {
    if (service.name === "inventory") return service.emits(Note).emits(Label);
    for (const event of process.env.GATE_WITH === Note.type ? [Note, Label] : [Label]) {
      const insert = "INSERT INTO parcel_events VALUES ($1, $2)";
      service.on(event, ({ parcel }, tx) => tx.query(insert, [parcel, event.type]));
    }
  };

  const { command } = Service.prototype;
  let isExtended = false;
  Service.prototype.command = function (type, ...rest) {
    if (!isExtended) extend(this);
    isExtended = true;
    return type.type === process.env.GATE_WITHOUT ? this : command.call(this, type, ...rest);
  };
}
