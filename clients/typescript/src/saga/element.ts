// The element that a function with "each" receives.

import type { StandardSchemaV1 } from "@standard-schema/spec";
import { UsageError } from "../errors.js";
import type { MessageType } from "../message.js";
import { validateText } from "../schemas.js";
import { validate } from "../validated.js";
import type { Extra } from "./extended.js";
import { resolveIn, type Schema } from "./fields.js";

/** Its field in the payload. */
export const ELEMENT = "malote_element";

export interface Element extends Extra {
  /** Otherwise it is a key of an object. */
  isItem: boolean;
}

/** Standard Schema gives no access to the parts of a schema, but Zod does. */
interface Node extends StandardSchemaV1 {
  _zod?: { def: Wrapper };
  _def?: Wrapper;
  shape?: Record<string, Node>;
  element?: Node;
}

interface Wrapper {
  innerType?: Node;
  getter?: () => Node;
  effect?: { type: string };
  schema?: Node;
}

/** Removes optional(), default() and the like. A transform stays, since it may change the items' type. */
function unwrapped(node: Node | undefined): Node | undefined {
  const { innerType, getter, effect, schema } = node?._zod?.def ?? node?._def ?? {};
  const inner = innerType ?? getter?.() ?? (effect?.type === "refinement" ? schema : undefined);
  return inner ? unwrapped(inner) : node;
}

export function elementOf(state: MessageType, path: string): Element {
  const root: Schema = state.jsonSchema ?? {};
  const withoutNull = (given: Schema = {}): Schema => {
    const schema = resolveIn(root, given);
    const [only, other] = schema.anyOf?.filter(({ type }) => type !== "null") ?? [];
    return only && !other ? withoutNull(only) : schema;
  };
  let [json, node] = [withoutNull(root), unwrapped(state.schema)];
  for (const name of path.replace(/\?$/, "").split(".").slice(1)) {
    json = withoutNull(json.properties?.[name] ?? json.items);
    node = unwrapped(node?.shape?.[name] ?? (/^\d+$/.test(name) ? node?.element : undefined));
  }
  const [kinds, item] = [[json.type].flat(), node?.element];
  if (kinds.includes("object")) return { isItem: false, json: { type: "string" }, validate: validateText };
  if (!kinds.includes("array") || !item) {
    throw new UsageError(
      `with "each", ${path} must be an object, or a z.array() without a transform; ` +
        'otherwise pass a schema as "reads", and "fields" that take values of the part',
    );
  }
  return {
    isItem: true,
    json: json.items ?? {},
    $defs: root.$defs,
    validate: (value, isTrusted) => validate(item, value, isTrusted ? "all" : []),
  };
}
