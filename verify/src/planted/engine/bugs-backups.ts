/** Planted bugs in the order across groups (verify/README.md, "Order across groups"). */

import { bug, engine, type ByBackups, type PlantedBug } from '../bug.ts';

/** The seed draws only the calls, the delays, and how far the clocks differ. */
const calm: ByBackups = {
  by: 'backups',
  given: {
    voters: 3,
    learners: 0,
    spares: 0,
    simulatedMs: 2_000,
    operationsPerSecond: 80,
    faults: false,
    tuning: { heartbeatIntervalMs: 50, electionTimeoutMs: 300 },
  },
};

export const backupBugs = {
  'only-the-source-holds': bug('backups', 'only the source waits at the marker of a backup', calm, {
    file: engine('checkpoints/moments'),
    find: '    alarm.in(holdMs);\n',
    replace: "    if (this.#own?.id === id) alarm.in(holdMs);\n    else endHold('release');\n",
  }),
  'seen-time-ignored': bug('time', 'a leader stamps its own clock, whatever the caller has seen', calm, {
    file: engine('peers/timestamps'),
    find: 'seenMs > this.#latestMs ? seenMs : checkedMs;',
    replace: 'Math.min(seenMs, checkedMs);',
  }),
} as const satisfies Readonly<Record<string, PlantedBug>>;
