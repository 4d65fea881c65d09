export type { Database } from "./database.js";
export type { CommandOptions, Declaration, EmitOptions, HandlerOptions } from "./declaration.js";
export type { Delivery } from "./dispatch.js";
export { Defer, InvalidMessage, MissingAwait, Reject, TransactionEnded, UsageError } from "./errors.js";
export type { IdempotentOptions } from "./idempotency.js";
export { message, type Message, type MessageOptions, type MessageType, type Payload } from "./message.js";
export { Service, type Effect, type Handler, type PublishOptions, type ServiceOptions } from "./service.js";
