/** The order in which the master's work in a group ends before balancing hands the group over: first effects, and then tasks. */

import type { Clock } from '@gaios/sm-base';
import { FINISH_MS } from '@gaios/services/internal';
import type { EffectDrain } from './effect-drain.ts';

/** The longest that tasks are kept from running, ms. An attempt that began while they were ending may take far longer. */
const TASKS_HELD_MS = 2 * FINISH_MS;

interface Work {
  readonly clock: Clock;
  readonly drain: EffectDrain;
  /** See `MasterTasks.finish`. */
  readonly finishTasks: (signal: AbortSignal) => Promise<void> | undefined;
}

/** See `Services.finishWork`. Tasks go on during the drain, since performers may take long. */
export const finishWork = (work: Work, signal: AbortSignal): Promise<void> | undefined =>
  work.drain.done()?.then(() => endTasks(work, signal)) ?? endTasks(work, signal);

const endTasks = (work: Work, signal: AbortSignal): Promise<void> | undefined => {
  if (signal.aborted) return undefined;
  const hold = new AbortController();
  signal.addEventListener('abort', () => hold.abort(), { signal: hold.signal });
  const ended = work.finishTasks(hold.signal);
  if (ended === undefined) return undefined;
  const timer = work.clock.setTimer(TASKS_HELD_MS, () => hold.abort());
  hold.signal.addEventListener('abort', () => timer.cancel());
  return work.drain.alsoWaitFor(ended, FINISH_MS).then(() => {
    timer.cancel();
    return hold.signal.aborted ? endTasks(work, signal) : undefined;
  });
};
