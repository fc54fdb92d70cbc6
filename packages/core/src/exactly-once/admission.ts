/**
 * Exactly-once execution. For each node, the replicated state has one row of (storageId, boot, last). The decision is a
 * pure function of the log, so every replica executes and skips the same proposals.
 */

import type { Proposal } from '@gaios/sm-base';
import { boundStorage, type Configuration } from '../protocol/configuration.ts';

export interface ExecutionRow {
  readonly storageId: string;
  readonly boot: number;
  /** Changed only by `admit`. */
  last: number;
}

/** Rows by node id. A row stays when its node is removed. */
export type ExecutionTable = Map<number, ExecutionRow>;

/**
 * `execute`: it is the next one. `repeat`: it was executed or given up before. `early`: an earlier one is missing, and
 * its node proposes it again. `old`: it is of an earlier boot. `unbound`: its disk is not bound to its node.
 * Another copy of it may be executed if the disk is readmitted.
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
    // Replaces the row even if this very proposal comes too early.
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

/** The time that all replicas agree on: the proposer's wall clock, made non-decreasing. */
export const agreedTime = (previousMs: number, proposedMs: number): number =>
  Math.max(previousMs, proposedMs);
