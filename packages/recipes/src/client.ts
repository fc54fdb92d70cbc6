/** `@gaios/recipes/client`: the recipes without their machines. Imports no module of Node, so it runs in a browser. */
export type { Caller, WaitOptions } from './callers/caller.ts';
export { Election } from './callers/election.ts';
export type { Lock } from './callers/lock.ts';
export { Locks, type AcquireOptions } from './callers/locks.ts';
export { Queue, type AddOptions, type Job, type QueueCounts, type TakeOptions } from './callers/queue.ts';
export { ReplicatedMap, type MapPage, type RangeOptions, type SetOptions } from './callers/replicated-map.ts';
export type { Holder, LockEvent } from './machines/lock-machine.ts';
export type { MapEntry, MapEvent } from './machines/map-machine.ts';
export type { QueueEvent, StoredJob } from './machines/queue-machine.ts';
