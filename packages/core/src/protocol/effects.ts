/**
 * What a replica asks its driver to do. Effects are collected during a turn and taken once, at its end. The comment of
 * each field says what the driver must guarantee; together they are the ordering rules of docs/internals/invariants.md.
 */

import type { GroupMeta, LogRecord } from '@gaios/sm-base';
import type { Ballot } from './ballot.ts';
import type { Configuration } from './configuration.ts';
import type { Message } from './messages.ts';

/** Writes are numbered per replica, from 1. `after` names the write that must be durable first; 0: none. */
export type WriteSeq = number;

export interface Write {
  readonly seq: WriteSeq;
  readonly meta?: GroupMeta;
  readonly records: readonly LogRecord[];
  /** Delete all records below this instance, in the same commit. Comes with `meta`. */
  readonly deleteBelow?: number;
}

export interface Send {
  readonly to: number;
  readonly gid: number;
  readonly message: Message;
  /** The message must not leave before this write is durable. Messages to the own node return through `receive`. */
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
  /** `gid`: the gid in the message; 0 if its sender did not know one. */
  messageRejected: {
    readonly peer: number;
    readonly message: string;
    readonly gid: number;
    readonly reason: string;
  };
  /**
   * All live peers that have the instances from `from` on, which this replica needs, have truncated them. Repeated at
   * growing intervals.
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
  /** Persist this, in order of `seq`, before anything that depends on it. */
  readonly write: Write | undefined;
  /** Load the machines, then execute from there on. Chosen instances up to this one are no longer executed. */
  readonly installed?: InstalledCheckpoint;
  readonly sends: readonly Send[];
  /** Chosen values in the order of instances. They may be executed once the write `chosenAfter` is durable (rule 6). */
  readonly chosen: readonly ChosenInstance[];
  readonly chosenAfter: WriteSeq;
  readonly loads: readonly Load[];
  readonly reads: readonly ReadVerdict[];
  readonly events: readonly ReplicaEvent[];
}
