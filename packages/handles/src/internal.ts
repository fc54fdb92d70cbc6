/** `@gaios/handles/internal`: handles and their protocol, for the other packages of Gaios. It runs in a browser, too. */
export { AdmissionQueue, type AdmissionQueueParts } from './admission-queue.ts';
export { backoffMs, barrierMs, Call, resultOf, watcherBackoffMs, type CallerClock } from './call.ts';
export { CallError, isBeyondLimit, isTransient, REJECTION_ERROR, RejectionError } from './errors.ts';
export { Handles, type HandlesParts } from './handles.ts';
export { keyedHandle, type KeyedHandle, type KeyedHandleOptions } from './keyed.ts';
export { LIVE, splitLiveParameters, type LiveView, type LiveViewOf } from './live.ts';
export { bindingOf, whyInvalid, type Binding, type Known } from './options.ts';
export { encodeCaller, type Caller } from './protocol/callers.ts';
export { cursorsOf, formatCursor, parseCursor, type Cursor } from './protocol/cursor.ts';
export { invalid } from './protocol/errors.ts';
export { groupOfKey, GROUPS_MAX, shortKey, slotOfKey } from './protocol/keys.ts';
export {
  asResult,
  codeOf,
  isAsResult,
  isRejection,
  reject,
  Rejection,
  rejectionsDroppedBy,
} from './protocol/rejection.ts';
export { commandReply, resultReply, viewReply } from './protocol/replies.ts';
export {
  EVENTS_WAIT_MS,
  FEED_ARGUMENT_BYTES_MAX,
  isKeyed,
  isSequence,
  isSessionId,
  SESSION_WINDOW,
  waitMsOf,
  whyNoIdempotencyKey,
  WIDE_WINDOW,
  WIDE_WINDOW_BYTES,
  type AttemptOptions,
  type EventPage,
  type LiveAnswer,
  type MachineAnswer,
  type MachineRequest,
  type MachineService,
  type MachineTarget,
  type MemberDescription,
  type OpenedSession,
  type Reply,
  type ReplyStatus,
  type RequestKind,
  type Routed,
  type Sequence,
  type SessionId,
} from './protocol/service.ts';
export { needsBound, SILENCE } from './protocol/silences.ts';
export { Signals } from './signals.ts';
export { isOfGroup, SILENT_MS, SlotRoutes, type SlotLocation } from './slots/slot-routes.ts';
export { ARGUMENT, NamedCall, Stub, type FindGroup, type StubParts } from './stub.ts';
export type { Timing } from './timing.ts';
export { errorTypeOf, Tracer, tracingShape, type OpenTelemetryApi, type Span } from './tracer.ts';
export type {
  CleanUp,
  HandleOptions,
  HandleProposeOptions,
  LiveOptions,
  MachineCallOptions,
  NodeHandleOptions,
  ScanOptions,
  SlotResult,
  StateMachineHandle,
  StateMachineHandleOptions,
  Urgency,
  ViewOptions,
} from './types.ts';
export { smIdOf, staticNameOf } from './protocol/classes.ts';
export type {
  HandlerFailures,
  MachineStatus,
  PendingUpgrade,
  StoppedChannel,
  StuckChannel,
} from './protocol/machine-status.ts';
export type {
  DeadLetter,
  DeadLettersResult,
  DeliveryEntry,
  Idempotency,
  LastReceived,
  Message,
  MessageInDoubt,
  MigrationCost,
  Receipt,
  Skip,
  SwitchTrial,
} from './protocol/typed-requests.ts';
export { highestCost } from './protocol/highest-cost.ts';
