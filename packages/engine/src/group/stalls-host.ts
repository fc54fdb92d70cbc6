/** What a group does when its execution stalls, takes long to load a checkpoint, or resumes. */

import { serves } from '../execution/condition.ts';
import type { Executor } from '../execution/executor.ts';
import type { ReplicaCondition } from '../execution/replica-condition.ts';
import type { StallsHost } from '../execution/stalls.ts';
import type { GroupLeadership } from './leadership.ts';
import type { GroupShared } from './types.ts';

interface StallingGroup {
  readonly groupIdx: number;
  readonly executor: Pick<Executor, 'isStalled'>;
  readonly condition: Pick<ReplicaCondition, 'now' | 'stop'>;
  readonly leadership: Pick<GroupLeadership, 'resign' | 'changed' | 'mayLeadStalled'>;
  wake(): void;
}

/**
 * Makes the callbacks through which the executor reports stalls to its group. At a stall, it calls `replayEnded` to
 * release the callers that wait for the replay, since a stalled group cannot finish it.
 */
export const stallsHost = (
  group: StallingGroup,
  shared: GroupShared,
  replayEnded: () => void,
): StallsHost => {
  const { groupIdx } = group;
  const { clock, telemetry, listener } = shared;
  return {
    groupIdx,
    clock,
    stalled: (stall) => {
      telemetry.emit('stalled', { groupIdx, ...stall });
      group.wake();
      if (!group.executor.isStalled) return;
      listener.stallChanged(groupIdx, true);
      if (!group.leadership.mayLeadStalled) group.leadership.resign('a state machine cannot execute');
      // Update the condition if the executor has stopped by itself to wait for a checkpoint. That happens within an
      // operation, on a replica that has missed the resolution of a fork.
      if (stall.waitsFor === 'checkpoint' && serves(group.condition.now))
        group.condition.stop({ kind: 'stop', next: 'loading', disk: 'suspect' }, stall.instanceId);
      replayEnded();
    },
    resumed: () => {
      telemetry.emit('resumed', { groupIdx });
      listener.stallChanged(groupIdx, false);
      group.leadership.changed();
    },
    loadsLong: (load) =>
      telemetry.log('warn', 'a state machine is still loading its checkpoint', { groupIdx, ...load }),
  };
};
