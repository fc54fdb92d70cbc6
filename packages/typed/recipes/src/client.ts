/** `@gaios/recipes/client`: the recipes without their machines. Imports no module of Node, so it runs in a browser. */
export { Election } from './callers/election.ts';
export type { Caller } from './callers/link/caller.ts';
export type { PageOptions } from './callers/link/options.ts';
export type { WaitOptions } from './callers/link/wait.ts';
export type { Lock } from './callers/lock.ts';
export {
  Locks,
  type AcquireOptions,
  type LockLimits,
  type LockPage,
  type LockUsage,
} from './callers/locks.ts';
export {
  Queue,
  Queues,
  type AddOptions,
  type Job,
  type JobSchedule,
  type NewJob,
  type QueueCounts,
  type QueuePage,
  type QueueUsage,
  type RepeatOptions,
  type TakeOptions,
} from './callers/queue.ts';
export {
  ReplicatedMap,
  type IncrementOptions,
  type MapLimits,
  type MapPage,
  type MapTransaction,
  type MapUsage,
  type RangeOptions,
  type SetOptions,
} from './callers/replicated-map.ts';
export type { RunningJob, WorkOptions } from './callers/work.ts';
export type { MapExpiry } from './machines/map-expiry.ts';
export type { MapChange } from './machines/map-machine.ts';
export type { StoredJob } from './machines/queue-machine.ts';
export type { JobSettings, JobStatus, QueueLimits } from './machines/queue-state.ts';
export type { Holder, LockEvent } from './machines/replay/lock-machine.ts';
export type { MapEntry, MapEvent } from './machines/replay/map-machine.ts';
export type { QueueEvent } from './machines/replay/queue-machine.ts';
