/** Reports a change to the user's callback, and then as an event. Keeps the promises of the callbacks (`engine-options.ts`). */

import type { Clock } from '@gaios/sm-base';
import type { Telemetry } from '../api/telemetry.ts';
import type { EngineOptions } from '../api/engine-options.ts';
import { Callback } from './callback.ts';
import type { GroupCallbacks } from './group-lifecycle.ts';
import { ReportedVersions, type GroupAt } from './reported-versions.ts';

export interface UserCallbacks extends Omit<GroupCallbacks, 'typedMachines'> {
  /** `Node.run` is about to resolve. The program has the node in the next round of the event loop. */
  nodeRuns(clock: Pick<Clock, 'defer'>): void;
  /** The program has the node. Makes the calls that have waited for that. Does nothing the second time. */
  release(): void;
}

export const userCallbacks = (
  options: EngineOptions,
  telemetry: Telemetry,
  groupAt: GroupAt,
): UserCallbacks => {
  // A master's program asks the node before it acts. The others tell what a program may need as soon as `Node.run` resolves.
  const onMaster = new Callback('onMasterChange', options.onMasterChange?.bind(options), telemetry, 'held');
  const onMembership = new Callback(
    'onMembershipChange',
    options.onMembershipChange?.bind(options),
    telemetry,
    'tried',
  );
  const onGroup = new Callback('onGroupChange', options.onGroupChange?.bind(options), telemetry, 'tried');
  const callbacks = [onGroup, onMembership, onMaster];
  const masters = new ReportedVersions(groupAt);
  const memberships = new ReportedVersions(groupAt);
  const release = (): void => {
    for (const callback of callbacks) callback.release();
  };
  return {
    stateMachines: options.stateMachines ?? (() => []),
    masterChanged: (change) => {
      const { groupIdx, node, version } = change;
      if (!masters.add(groupIdx, version)) return;
      onMaster.call(groupIdx, [groupIdx, node, version]);
      telemetry.emit('masterChange', change);
    },
    membershipChanged: (change, ended) => {
      const { groupIdx, members, version } = change;
      if (!memberships.add(groupIdx, version, ended)) return;
      onMembership.call(groupIdx, [groupIdx, members, version]);
      telemetry.emit('membershipChange', change);
    },
    groupChanged: (group) => {
      onGroup.call(group.groupIdx, [group]);
      telemetry.emit('groupChange', group);
    },
    nodeRuns: (clock) => {
      if (callbacks.some(({ isGiven }) => isGiven)) clock.defer(release);
    },
    release,
  };
};
