export { bytes, type Bytes, type BytesOptions } from "./bytes.js";
export { command, type DerivedCommand } from "./command.js";
export type { Database } from "./database.js";
export type { CommandOptions, Declaration, EmitOptions, HandlerOptions } from "./declaration.js";
export type { Delivery } from "./dispatch.js";
export type { RecordHeaders } from "./record-headers.js";
export {
  Defer,
  InvalidMessage,
  MissingAwait,
  NotFound,
  Refuse,
  Reject,
  TransactionEnded,
  UnknownSignal,
  UsageError,
} from "./errors.js";
export type { IdempotentOptions } from "./idempotency.js";
export {
  type CommandType,
  message,
  type Message,
  type MessageOptions,
  type MessageType,
  type Payload,
} from "./message.js";
export { Pending } from "./replies.js";
export { type Group, Saga, type SagaOptions } from "./saga/builder.js";
export type { Ending } from "./saga/ending.js";
export type { SagaInstance, Sagas, SagaStatus } from "./saga/instances.js";
export type { Condition, Duration, Path, Retry, StepOptions, Undo, WaitOptions } from "./saga/options.js";
export {
  Service,
  type Effect,
  type Handler,
  type PublishOptions,
  type ReplyOutcome,
  type ServiceOptions,
} from "./service.js";
