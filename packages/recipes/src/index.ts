/** `@gaios/recipes`: locks, elections, queues and maps, and the machines that serve them. */
export {
  Election,
  Locks,
  Queue,
  ReplicatedMap,
  type AcquireOptions,
  type AddOptions,
  type Caller,
  type Holder,
  type Job,
  type Lock,
  type LockEvent,
  type MapEntry,
  type MapEvent,
  type MapPage,
  type QueueCounts,
  type QueueEvent,
  type RangeOptions,
  type SetOptions,
  type StoredJob,
  type TakeOptions,
  type WaitOptions,
} from './client.ts';
export { LockMachine } from './machines/lock-machine.ts';
export { MapMachine } from './machines/map-machine.ts';
export { QueueMachine } from './machines/queue-machine.ts';
