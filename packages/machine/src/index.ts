/** `@gaios/machine`: the machines themselves, and what nodes and stores need of them. Callers use `./caller`. */
export { Machine } from './machine.ts';
export {
  decodeEntry,
  describeEntry,
  encodeEntry,
  isSequence,
  isSessionId,
  nonceOf,
  type CommandEntry,
  type EffectRef,
  type Entry,
} from './protocol/entry.ts';
export type { MachineLimits } from './replica/limits.ts';
export { defineCommand, defineView, smIdOf } from './replica/members.ts';
export {
  MachineReplica,
  REPLICA,
  replicaOf,
  type MachineStatus,
  type ReplicaParts,
  type ViewQuery,
} from './replica/replica.ts';
export {
  emptyHeader,
  type Header,
  type Store,
  type StoredEffect,
  type StoredSession,
  type StoredTimer,
} from './replica/store.ts';
export { unchecked } from './replica/validate.ts';
