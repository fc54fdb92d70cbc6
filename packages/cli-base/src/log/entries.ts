/** The proposals in a range of a group's log, and what a node does with each. */

import {
  decodeBatch,
  RESERVED_SM_ID,
  unwrapRequest,
  type LogRecord,
  type Proposal,
  type UnwrappedValue,
} from '@gaios/sm-base';
import { agreedTime } from '@gaios/core';
import { OfflineState } from '@gaios/engine/internal';
import type { GroupLog } from '@gaios/backups/restore/internal';

/**
 * - `executed`, `skipped`: whether the user's machine gets it.
 * - `stalled`: the machine is to get it, but the group is stalled at this instance or an earlier one.
 * - `chosen`: it is for no user's machine, or no checkpoint is old enough to tell.
 * - `accepted`: this disk does not know whether it was chosen.
 */
export type Status = 'executed' | 'skipped' | 'stalled' | 'chosen' | 'accepted';

export interface Entry {
  readonly instanceId: number;
  readonly nowMs: number;
  readonly status: Status;
  /** The proposal. Absent for an empty instance, which only fills a gap in the log. */
  readonly proposal?: Omit<Proposal, 'smId' | 'payload'> & UnwrappedValue & { readonly batchIndex: number };
}

export async function* entriesOf(
  log: GroupLog,
  from: number,
  to: number,
  stalledAt = Infinity,
): AsyncGenerator<Entry> {
  const { minChosen, chosenUpTo } = log.meta;
  const state = new OfflineState(log.groupIdx, log.life);
  const base = await log.restore(state, from - 1);
  const before = new Set(log.checkpoints.map(({ manifest }) => manifest.instanceId + 1));
  let isKnown = base !== undefined || log.isWhole;
  let nowMs = state.nowMs;
  for await (const record of log.records(Math.max(minChosen, (base?.manifest.instanceId ?? 0) + 1), to)) {
    const { instanceId, value } = record;
    if (!isKnown && before.has(instanceId))
      isKnown = (await log.restore(state, instanceId - 1))?.manifest.instanceId === instanceId - 1;
    const isChosen = instanceId <= chosenUpTo;
    const operations = isKnown && isChosen ? state.open(instanceId, value) : undefined;
    const { timeMs, proposals } = decodeBatch(value);
    nowMs = operations === undefined ? agreedTime(nowMs, timeMs) : state.nowMs;
    if (instanceId < from) continue;
    const executed = operations && new Set(operations.map(({ batchIndex }) => batchIndex));
    for (const entry of entriesIn(
      record,
      proposals,
      { nowMs, status: isChosen ? 'chosen' : 'accepted' },
      executed,
    ))
      yield entry.status === 'executed' && instanceId >= stalledAt ? { ...entry, status: 'stalled' } : entry;
  }
}

const entriesIn = (
  { instanceId }: LogRecord,
  proposals: readonly Proposal[],
  whole: Pick<Entry, 'nowMs' | 'status'>,
  executed: ReadonlySet<number> | undefined,
): Entry[] => {
  if (proposals.length === 0) return [{ instanceId, ...whole }];
  return proposals.map((wrapped, batchIndex) => {
    const proposal = { batchIndex, ...wrapped, ...unwrapRequest(wrapped) };
    const isUsers = proposal.smId > 0 && proposal.smId < RESERVED_SM_ID;
    if (executed === undefined || !isUsers) return { instanceId, proposal, ...whole };
    return {
      instanceId,
      proposal,
      nowMs: whole.nowMs,
      status: executed.has(batchIndex) ? 'executed' : 'skipped',
    };
  });
};
