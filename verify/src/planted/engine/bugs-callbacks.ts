/** Bugs in what a node tells its program (O22). */

import { bug, engine, services, type PlantedBug } from '../bug.ts';

const by = (does: string, file: string, find: string, replace: string): PlantedBug =>
  bug('callbacks', does, { by: 'callbacks' }, { file, find, replace });

export const callbackBugs = {
  'master-told-before-the-start': by(
    'onMasterChange is called before Node.run has resolved',
    engine('runtime/user-callbacks'),
    "telemetry, 'held');",
    "telemetry, 'tried');",
  ),
  'early-callback-is-lost': by(
    'a callback that fails before Node.run has resolved is not called again',
    engine('runtime/callback'),
    'else call.isOwed = true;',
    '',
  ),
  'needed-voter-not-told': by(
    'onMembershipChange lists only the new side of a joint configuration',
    'packages/config-sm/src/members.ts',
    'return toTarget(everybody(configuration))',
    'return toTarget(configuration.members)',
  ),
  'returning-group-repeats-versions': by(
    'a group that returns to a node reports its old masters and members again',
    engine('runtime/reported-versions'),
    'reported.byHistoryId.set(gid, version);',
    '',
  ),
  'task-outlives-its-group': {
    rule: 'callbacks',
    does: 'the whileMaster task of a destroyed group starts in the next group with its index',
    change: [
      {
        file: services('leader/master-tasks'),
        find: 'life === undefined || life === bootstrap.life;',
        replace: 'true;',
      },
      { file: services('leader/master-tasks'), find: 'tasks?.delete(each);', replace: 'continue;' },
    ],
    detectors: [{ by: 'callbacks' }],
  },
} satisfies Record<string, PlantedBug>;
