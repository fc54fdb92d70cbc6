/** Reports a change to the user's callback, and then as an event. */

import { callHook } from '../api/hooks.ts';
import type { Telemetry } from '../api/telemetry.ts';
import type { EngineOptions } from '../api/engine-options.ts';
import type { GroupCallbacks } from './group-lifecycle.ts';

export const userCallbacks = (
  options: EngineOptions,
  telemetry: Telemetry,
): Omit<GroupCallbacks, 'typedMachines'> => {
  const tell = (name: string, hook: () => void): void =>
    callHook(hook, (error) => telemetry.log('error', `${name} threw`, { error }));
  return {
    stateMachines: options.stateMachines ?? (() => []),
    masterChanged: (change) => {
      tell('onMasterChange', () => options.onMasterChange?.(change.groupIdx, change.node, change.version));
      telemetry.emit('masterChange', change);
    },
    membershipChanged: (change) => {
      const { groupIdx, members, version } = change;
      tell('onMembershipChange', () => options.onMembershipChange?.(groupIdx, members, version));
      telemetry.emit('membershipChange', change);
    },
    groupChanged: (group) => {
      tell('onGroupChange', () => options.onGroupChange?.(group));
      telemetry.emit('groupChange', group);
    },
  };
};
