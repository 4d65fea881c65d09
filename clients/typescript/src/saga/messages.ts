import { refuseUnknown, UsageError } from "../errors.js";
import { type CommandType, isSameType, type MessageType } from "../message.js";
import { type Field, fieldsOf, mayFit, mayStartUnset } from "./fields.js";
import { type AnyData, compact, condition, type Duration, duration, policy, type Retry } from "./options.js";

/** `SendOptions` without the types of its paths. */
interface Options {
  fields?: object;
  key?: string;
  when?: unknown;
  done?: object;
  refused?: object;
  within?: Duration;
  retry?: Retry;
}

/** Maps a saga's state to its messages, and their replies back to the state. */
export class Messages {
  readonly sent = new Map<string, MessageType>();
  readonly received = new Map<string, MessageType>();
  readonly stateFields: Map<string, Field>;
  /** The fields whose default follows the clock. A stored document may have a constant for them. */
  readonly unstable = new Set<string>();
  readonly #entries = new Map<string, AnyData>();

  constructor(readonly state: MessageType) {
    this.stateFields = this.#writtenFields(state);
  }

  command(type: CommandType, { when, done, refused, within, retry, ...rest }: Options, onlyGiven: boolean): AnyData {
    const { replies } = type;
    if (!replies) throw new UsageError(`${type.type} is sent as a command, so define it with command()`);
    const fields = this.outgoing(type, rest);
    Object.assign(this.#entry(type), { done: replies.done.type, refused: replies.refused?.type });
    for (const reply of [replies.done, replies.refused]) if (reply) this.#entry(reply);
    return {
      send: type.type,
      when: condition(when, this.stateFields),
      fields,
      done: this.incoming(replies.done, done, onlyGiven),
      refused: this.incoming(replies.refused, refused, onlyGiven),
      within: within === undefined ? undefined : duration(within),
      retry: retry === undefined ? undefined : policy(retry),
    };
  }

  outgoing(type: MessageType, { fields: given = {}, key, ...rest }: Pick<Options, "fields" | "key">): AnyData {
    refuseUnknown(rest);
    if (!isSameType(this.sent.get(type.type) ?? type, type)) throw new UsageError(`${type.type} has two definitions`);
    this.sent.set(type.type, type);
    const [fields, explicit] = [this.#writtenFields(type), new Map<string, unknown>(Object.entries(given))];
    for (const [name, value] of explicit) {
      if (!fields.has(name)) throw new UsageError(`${type.type} has no field "${name}"`);
      if (value === null) throw new UsageError(`write { value: null } for the field "${name}" of ${type.type}`);
    }
    const values = Object.fromEntries(
      [...fields].map(([name, field]) => [
        name,
        this.#keepingNull(explicit.get(name) ?? this.#source(type, name, field), field),
      ]),
    );

    const [entry, { keyField }] = [this.#entry(type), type];
    key ??= keyField && values[keyField] !== `state.${this.state.keyField}` ? keyField : undefined;
    if (key && (entry.key ??= key) !== key) throw new UsageError(`${type.type} has two keys`);
    return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));
  }

  /** With `onlyGiven`, as for a part or a condition, nothing is copied by name. */
  incoming(type: MessageType | undefined, given?: object, onlyGiven = false): AnyData {
    if (!type && given) throw new UsageError('"refused" needs a type of refusal, in command() or as "refusedBy"');
    if (!type) return {};
    this.received.set(type.type, type);
    const isTarget = (name: string) => {
      const field = this.stateFields.get(name);
      if (!field || name === this.state.keyField || type.derived === "refusal") return false;
      // A generated value, such as an ID or a time, is no placeholder for a reply's.
      return type.derived === "changes" || (field.mayBeUnset && (field.isNullable || !field.isComputed));
    };
    const isClearable = (name: string) => this.stateFields.get(name)?.isClearable;
    // The reply to a part need not be an object.
    const fields = onlyGiven && !type.jsonSchema?.properties ? [] : [...fieldsOf(type)];
    const values: AnyData = {};
    for (const [name, { mayBeUnset }] of fields.filter(([each]) => !onlyGiven && isTarget(each))) {
      const path = `reply.${name}`;
      values[name] = mayBeUnset && isClearable(name) ? { nullable: path } : path + (mayBeUnset ? "?" : "");
    }
    for (const [name, value] of Object.entries<unknown>({ ...given })) {
      const isNullable = fields.some(([source, field]) => field.isNullable && value === `reply.${source}`);
      values[name] = isNullable && isClearable(name) ? { nullable: value } : value;
    }
    for (const [name, value] of Object.entries(values)) this.#checkCopy(type, fields, name, value);
    return values;
  }

  entries(): AnyData {
    return compact(Object.fromEntries([...this.#entries].map(([name, entry]) => [name, compact(entry)])));
  }

  #writtenFields(type: MessageType): Map<string, Field> {
    const fields = fieldsOf(type);
    for (const [name, { followsClock }] of fields) if (followsClock) this.unstable.add(name);
    return fields;
  }

  #checkCopy({ type }: MessageType, fields: [string, Field][], name: string, value: unknown): void {
    const path = (value as { nullable?: string } | null)?.nullable ?? value;
    const [from, source] = fields.find(([each]) => path === `reply.${each}` || path === `reply.${each}?`) ?? [];
    const target = this.stateFields.get(name);
    if (!source || !target) return;
    if (!mayFit(source, target)) {
      const [given, accepted] = [source, target].map(({ time, kind }) => time ?? kind);
      throw new UsageError(
        `reply.${from} of ${type} (${given}) cannot be copied to state.${name} (${accepted}); ` +
          "give both the same type, or different names if they are unrelated",
      );
    }
    if (path === `reply.${from}` && source.isNullable && source.kind !== "any" && !mayStartUnset(target)) {
      throw new UsageError(
        `reply.${from} of ${type} may be null, which state.${name} cannot hold; write "reply.${from}?"`,
      );
    }
  }

  #source(type: MessageType, name: string, field: Field): unknown {
    const source = this.stateFields.get(name);
    if (source) return `state.${name}${mayStartUnset(source) && !field.isRequired ? "?" : ""}`;
    if (field.isRequired || field.isComputed)
      throw new UsageError(`${type.type} needs ${name}; add it to the state, or to "fields"`);
    return field.default === undefined ? undefined : { value: field.default };
  }

  /** Sends null for an unset path, if the target needs it. */
  #keepingNull(value: unknown, target: Field): unknown {
    if (!target.needsNull || typeof value !== "string") return value;
    const source = this.stateFields.get(value.replace(/^state\./, ""));
    return value.endsWith("?") || (source && mayStartUnset(source)) ? { nullable: value.replace(/\?$/, "") } : value;
  }

  #entry({ type, topic }: MessageType): AnyData {
    const entry = this.#entries.get(type) ?? { topic };
    this.#entries.set(type, entry);
    return entry;
  }
}
