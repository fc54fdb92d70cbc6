/**
 * Exactly-once execution. For each node, the replicated state has one row of (storageId, boot, last). The decision is a
 * pure function of the log, so every replica executes and skips the same proposals.
 */

import type { Proposal } from '@gaios/sm-base';
import { boundStorage, type Configuration } from '../protocol/configuration.ts';

export interface ExecutionRow {
  readonly storageId: string;
  readonly boot: number;
  /** The seq of the node's last executed proposal. Only `admit` and `admitRun` change it. */
  last: number;
}

/** Rows by node id. A row stays when its node is removed. */
export type ExecutionTable = Map<number, ExecutionRow>;

/**
 * What to do with a chosen proposal. Only `execute` runs it.
 *
 * - `execute`: the proposal is the next one of its node.
 * - `repeat`: the proposal was executed or given up before.
 * - `early`: an earlier proposal of its node is missing. The node proposes this one again.
 * - `old`: the proposal comes from an earlier boot of its node.
 * - `unbound`: the proposal's disk is not bound to its node. Another copy may be executed if the disk is readmitted.
 */
export type Admission = 'execute' | 'repeat' | 'early' | 'old' | 'unbound';

/** Decides on one proposal and updates the table. `configuration` is that of the proposal's instance. */
export const admit = (
  table: ExecutionTable,
  configuration: Configuration,
  proposal: Pick<Proposal, 'nodeId' | 'storageId' | 'boot' | 'seq' | 'floor'>,
): Admission => {
  const { nodeId, storageId, boot, seq, floor } = proposal;
  if (boundStorage(configuration, nodeId) !== storageId) return 'unbound';
  let row = table.get(nodeId);
  if (row === undefined || row.storageId !== storageId || boot > row.boot) {
    // A new disk or a later boot gets a new row, even if this proposal then turns out to be `early`.
    row = { storageId, boot, last: 0 };
    table.set(nodeId, row);
  }
  if (boot < row.boot) return 'old';
  const due = Math.max(row.last, floor - 1) + 1;
  if (seq < due) return 'repeat';
  if (seq > due) return 'early';
  row.last = seq;
  return 'execute';
};

/**
 * Admits the rest of a run, up to `last`. Call this when `admit` has let the run's first proposal execute. The others have
 * the same origin and floor, and each has the next seq, so `admit` would let each of them execute, too.
 */
export const admitRun = (table: ExecutionTable, last: Pick<Proposal, 'nodeId' | 'seq'>): void => {
  table.get(last.nodeId)!.last = last.seq;
};

/** The time that all replicas agree on: the proposer's wall clock, made non-decreasing. */
export const agreedTime = (previousMs: number, proposedMs: number): number =>
  Math.max(previousMs, proposedMs);
