/** Planted bugs in `KeyedStateMachine` (verify/README.md, "One state for each key"). */

import { bug, probe, type PlantedBug } from '../bug.ts';

const keyed = (name: string): string => `packages/sm-keyed/src/${name}.ts`;

export const keyedBugs = {
  'hash-misses-changed-key': {
    rule: 'state',
    does: 'the hash keeps the first digest of a key that changes',
    change: [
      {
        file: keyed('key-table'),
        find: 'this.unhashed ??= entry;',
        replace: 'if (entry.changes === 1) this.unhashed ??= entry;',
      },
    ],
    detectors: [probe('keyedUnderFaults'), probe('keyedSnapshot')],
  },
  'snapshot-has-later-change': bug(
    'checkpoint',
    'a snapshot has the changes that a key gets while it is written',
    probe('keyedSnapshot'),
    {
      file: keyed('snapshot'),
      find: 'if (entry.position > this.#position) return;',
      replace: 'if (entry.position >= this.#position) return;',
    },
  ),
  'load-loses-alarm': bug(
    'timers',
    'a master finds only the alarms of the keys that have changed since its checkpoint was loaded',
    probe('alarmAfterLoad'),
    {
      file: keyed('alarm-queries'),
      find: 'alarms.push([entry.key, alarmOf(entry)]);',
      replace: 'if (entry.instanceId > 0) alarms.push([entry.key, alarmOf(entry)]);',
    },
  ),
  'move-loses-alarm': bug(
    'timers',
    'a master forgets an alarm that is due while its key is arriving',
    probe('alarmDuringMove'),
    {
      file: keyed('alarms'),
      find: '.changes === 0',
      replace: '.changes >= 0',
    },
  ),
} as const satisfies Readonly<Record<string, PlantedBug>>;
