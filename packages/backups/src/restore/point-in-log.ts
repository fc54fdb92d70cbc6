/** Finds, in the logs of a group, the last instance that a restore to a point in time executes. */

import { GaiosError } from '@gaios/sm-base';
import { OfflineState } from '@gaios/engine/internal';
import type { GroupLog } from '../replay/group-log.ts';
import { timeText } from '../util/time-text.ts';

export interface Until {
  readonly timeMs: number | undefined;
  /** The last instance to execute. If it is set, `timeMs` is ignored. */
  readonly instanceId: number | undefined;
}

export interface Limits {
  /** The last time to restore, in ms since 1970. */
  readonly untilTime?: number | undefined;
  /** The last instance to restore, by group. The key is undefined if the user has named no group. */
  readonly untilInstance?: ReadonlyMap<number | undefined, number> | undefined;
}

export const untilOf = ({ untilTime: timeMs, untilInstance }: Limits, groupIdx: number): Until => {
  const unnamed = groupIdx === 0 ? untilInstance?.get(undefined) : undefined;
  return { timeMs, instanceId: untilInstance?.get(groupIdx) ?? unnamed };
};

/** Whether a state has nothing from after the point. */
export const isUpTo = (
  state: { readonly nowMs: number; readonly instanceId: number },
  { timeMs = Infinity, instanceId }: Until,
): boolean => (instanceId === undefined ? state.nowMs <= timeMs : state.instanceId <= instanceId);

/**
 * Finds the last instance to execute. Undefined if no point is given, or the log ends before it.
 * @throws GaiosError CHECKPOINT_NOT_FOUND, STORAGE_DAMAGED
 */
export const pointIn = async (log: GroupLog, { timeMs, instanceId }: Until): Promise<number | undefined> => {
  const { chosenUpTo } = log.meta;
  if (instanceId !== undefined) return instanceId <= chosenUpTo ? instanceId : undefined;
  if (timeMs === undefined) return undefined;
  const { state, after } = await stateBefore(log, timeMs);
  for await (const record of log.records(after + 1, chosenUpTo)) {
    state.open(record.instanceId, record.value);
    if (state.nowMs > timeMs) return record.instanceId - 1;
  }
  return undefined;
};

const stateBefore = async (
  log: GroupLog,
  timeMs: number,
): Promise<{ state: OfflineState; after: number }> => {
  let earliest = '';
  for (let upTo = Infinity; ;) {
    const state = new OfflineState(log.groupIdx, log.life);
    const after = (await log.restore(state, upTo))?.manifest.instanceId;
    if (after === undefined && log.isWhole) return { state, after: 0 };
    if (after === undefined) {
      const detail = `the log begins at instance ${log.meta.minChosen}, and no intact checkpoint from before that time leads into it${earliest}`;
      throw new GaiosError('CHECKPOINT_NOT_FOUND', detail);
    }
    if (state.nowMs <= timeMs) return { state, after };
    earliest = `; the earliest available state is from ${timeText(state.nowMs)}`;
    upTo = after - 1;
  }
};
