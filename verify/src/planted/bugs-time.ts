/** Planted bugs in the agreed time (docs/internals/protocol.md, "Agreed time"). */

import { node, type BySimulator, type PlantedBug } from './bug.ts';

const wrongLeader = (voters: number): BySimulator => ({
  by: 'simulator',
  given: { voters, operationsPerSecond: 15, faults: { kinds: ['leaderWallJump'], everyMs: 1_500 } },
});

export const timeBugs = {
  'stamp-unchecked': {
    rule: 'time',
    does: 'a leader stamps its own clock, however far it is from those of the voters',
    change: [
      {
        file: node('peers/timestamps'),
        find: 'const checkedMs = isSkewed ? medianMs : own.wallMs;',
        replace: 'const checkedMs = own.wallMs;',
      },
    ],
    detectors: [wrongLeader(3)],
  },
  'upper-median': {
    rule: 'time',
    does: 'half of the voters are enough to put the time ahead',
    change: [
      { file: node('peers/peer-clocks'), find: 'sorted[(count - 1) >> 1]', replace: 'sorted[count >> 1]' },
    ],
    detectors: [wrongLeader(2)],
  },
  'time-stands-still': {
    rule: 'time',
    does: 'a time that is ahead waits for the clocks',
    change: [
      { file: node('peers/timestamps'), find: 'const SLOW_RATE = 9 / 10;', replace: 'const SLOW_RATE = 0;' },
    ],
    detectors: [wrongLeader(1)],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;
