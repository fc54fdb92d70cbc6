/** `@gaios/machine`: the machines themselves, and what nodes and stores need of them. Callers use `./caller`. */
export { StrictMachine } from './strict-machine.ts';
export type { CommandEntry, CommandsEntry, EffectRef, Entry, UpgradeEntry } from './protocol/entry-kinds.ts';
export {
  type Idempotency,
  type DeliveryEntry,
  type Message,
  type Receipt,
  type HandlerFailures,
  type MachineStatus,
  type PendingUpgrade,
  type StoppedChannel,
  type StuckChannel,
  type DeadLetter,
  type MessageInDoubt,
  type DeadLettersResult,
  smIdOf,
} from '@gaios/handles/internal';
export {
  commandsOf,
  decodeEntry,
  describeEntry,
  encodeEntry,
  ENTRY_FORMAT,
  nonceOf,
} from './protocol/entry.ts';
export {
  DELIVERY_COUNT_MAX,
  isChannelEntry,
  isDelivery,
  MESSAGE_BYTES_MAX,
  type ChannelStep,
} from './protocol/messages.ts';
export { STRICT } from './protocol/classes.ts';
export type { Definition } from './replica/definition.ts';
export { PAGE_BYTES_MAX, PAGE_EVENTS_MAX } from './replica/feed.ts';
export { Feed } from './strict/feed.ts';
export { isBacklogFull } from './replica/outbox.ts';
export type { Adapted, Failure, Observer, Rules } from './replica/rules.ts';
export { isNew, type VersionRecord } from './replica/versions.ts';
export { adaptStore, targetOf } from './strict/adapt.ts';
export { fingerprintOf } from './strict/checks.ts';
export { listDeadLetters } from './strict/dead-letters.ts';
export {
  allChannels,
  busyChannels,
  channelTo,
  listInDoubt,
  waitingIn,
  type Channel,
} from './strict/channels.ts';
export { firstDuration } from './strict/durations.ts';
export { answerTo } from './strict/idempotency.ts';
export { fingerprintOfCall } from '@gaios/schemas/internal';
export { pausesIn, type Pause } from './strict/inbox.ts';
export { StrictRules } from './strict/strict-rules.ts';
export type { Transaction, UserState } from './strict/user-state.ts';
export type { MachineLimits, StrictLimits } from './replica/limits.ts';
export { defineCommand, defineFeed, defineInternal, defineView } from './replica/members.ts';
export { MachineReplica, REPLICA, replicaOf, type ReplicaParts, type ViewQuery } from './replica/replica.ts';
export {
  emptyHeader,
  type Header,
  type Store,
  type StoredEffect,
  type StoredSession,
  type StoredTimer,
  type Table,
} from './replica/store.ts';
export { unchecked } from './schemas/unchecked.ts';
