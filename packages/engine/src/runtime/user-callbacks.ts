/**
 * Reports each change to the user's callback, and then as an event. It provides the guarantees that `engine-options.ts`
 * documents for the callbacks.
 */

import type { Clock } from '@gaios/sm-base';
import type { Telemetry } from '../api/telemetry.ts';
import type { EngineOptions } from '../api/engine-options.ts';
import { Callback } from './callback.ts';
import type { GroupCallbacks } from './group-lifecycle.ts';
import { ReportedVersions, type GroupAt } from './reported-versions.ts';

export interface UserCallbacks extends Omit<GroupCallbacks, 'comparisonPorts'> {
  /**
   * Schedules `release` for the next round of the event loop, when the program has the node. Call it just before
   * `Node.run` resolves.
   */
  nodeRuns(clock: Pick<Clock, 'defer'>): void;
  /** Makes the calls that were put off until the program has the node. A second call does nothing. */
  release(): void;
}

export const userCallbacks = (
  options: EngineOptions,
  telemetry: Telemetry,
  groupAt: GroupAt,
): UserCallbacks => {
  // `onMasterChange` is put off during the start, since a program that becomes master asks the node before it acts. The
  // other two callbacks are tried at once, since a program may need their news as soon as `Node.run` resolves.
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
