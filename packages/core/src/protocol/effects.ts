/**
 * What a replica asks its driver to do. Effects are collected during a turn and taken once, at its end. The comment of
 * each field says what the driver must guarantee; together they are the ordering rules of docs/internals/invariants.md.
 */

import type { GroupMeta, LogRecord } from '@gaios/sm-base';
import type { Ballot } from './ballot.ts';
import type { Configuration } from './configuration.ts';
import type { Message } from './messages.ts';

/**
 * The number of a write. Each replica numbers its writes from 1. The `after` field of an effect names the write that
 * must be durable before the effect is performed, or is 0 if the effect need not wait.
 */
export type WriteSeq = number;

export interface Write {
  readonly seq: WriteSeq;
  readonly meta?: GroupMeta;
  readonly records: readonly LogRecord[];
  /** If set, the driver must delete all records below this instance in the same commit. `meta` is then set, too. */
  readonly deleteBelow?: number;
}

export interface Send {
  readonly to: number;
  readonly historyId: number;
  readonly message: Message;
  /**
   * The message must not be sent before this write is durable. The driver passes a message that is addressed to this
   * node itself to `receive`.
   */
  readonly after: WriteSeq;
}

export interface ChosenInstance {
  readonly instanceId: number;
  readonly ballot: Ballot;
  readonly value: Uint8Array;
  /** The checksum chained over all instances up to this one. */
  readonly checksum?: number;
}

/**
 * A checkpoint replaces everything up to `instanceId`. Execution continues from there once the write `after` is
 * durable.
 */
export interface InstalledCheckpoint {
  readonly instanceId: number;
  readonly after: WriteSeq;
}

/** Read the log once the write `after` is durable, and answer with `loaded(load, records)`. */
export interface Load {
  readonly peer: number;
  readonly from: number;
  readonly to: number;
  readonly bytesMax: number;
  readonly after: WriteSeq;
}

/** The answer to `read()`. `instanceId` 0: the read failed. Ask again when there is a leader. */
export interface ReadVerdict {
  readonly readId: number;
  readonly instanceId: number;
}

export interface ReplicaEventMap {
  leaderChange: { readonly leader: number; readonly ballot: Ballot };
  campaign: { readonly ballot: Ballot; readonly phase: 'dry-run' | 'prepare' };
  steppedDown: { readonly ballot: Ballot; readonly reason: string };
  learned: { readonly from: number; readonly to: number; readonly peer: number };
  /** A configuration was concluded. It takes effect from the next instance on. */
  configuration: { readonly instanceId: number; readonly configuration: Configuration };
  notVoting: { readonly reason: string };
  divergence: {
    readonly instanceId: number;
    readonly mine: number;
    readonly theirs: number;
    readonly peer: number;
  };
  /**
   * The replica has refused a message. `historyId` is the history id in that message, or 0 if its sender did not know
   * the history id yet.
   */
  messageRejected: {
    readonly peer: number;
    readonly message: string;
    readonly historyId: number;
    readonly reason: string;
  };
  /**
   * This replica needs the instances from `from` on, but every live peer that is further ahead has truncated them. The
   * event is repeated at growing intervals.
   */
  needsCheckpoint: { readonly from: number };
  /** The checkpoint is no longer needed: a peer can serve the log after all, or no live peer is known to have more. */
  needsNoCheckpoint: { readonly from: number };
  /** A peer needs the log from `from` on, which is truncated here. */
  peerNeedsCheckpoint: { readonly peer: number; readonly from: number };
}
export type ReplicaEventKind = keyof ReplicaEventMap;
export type ReplicaEvent = {
  [K in ReplicaEventKind]: { readonly kind: K } & ReplicaEventMap[K];
}[ReplicaEventKind];

export interface Effects {
  /**
   * The driver must persist this write, in the order of `seq`, before it performs any effect that depends on the write.
   */
  readonly write: Write | undefined;
  /**
   * Set if a checkpoint was installed. The driver must load the state machines from it, and continue execution after
   * its instance. Chosen instances that the checkpoint covers must not be executed any more.
   */
  readonly installed?: InstalledCheckpoint;
  readonly sends: readonly Send[];
  /** Chosen values in the order of instances. They may be executed once the write `chosenAfter` is durable (rule 6). */
  readonly chosen: readonly ChosenInstance[];
  readonly chosenAfter: WriteSeq;
  readonly loads: readonly Load[];
  readonly reads: readonly ReadVerdict[];
  readonly events: readonly ReplicaEvent[];
}
