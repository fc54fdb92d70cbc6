/** Planted bugs in the agreed time (docs/internals/protocol.md, "Agreed time"). */

import type { Fault, FaultKind } from '@gaios/testkit-base/internal';
import { engine, scheduled, type BySimulator, type Call, type PlantedBug } from './bug.ts';

const HOUR_MS = 3_600_000;

const wrongLeader = (voters: number): BySimulator => ({
  by: 'simulator',
  given: { voters, operationsPerSecond: 15, faults: { kinds: ['leaderWallJump'], everyMs: 1_500 } },
});

const fault = (
  kind: FaultKind,
  nodes: readonly number[],
  [atMs, untilMs]: [number, number],
  amount = 0,
): Fault => ({
  kind,
  nodes,
  atMs,
  durationMs: untilMs - atMs,
  amount,
});

/** A group that is quiet until `atMs`. Then each of these nodes writes once. */
const quietUntil = (
  atMs: number,
  nodeIds: readonly number[],
  schedule: readonly Fault[],
  given: BySimulator['given'] = {},
): BySimulator => ({
  ...scheduled(schedule, { simulatedMs: atMs + 3_000, tuning: {}, ...given }),
  calls: nodeIds.map((nodeId): Call => ({ kind: 'write', atMs, nodeId })),
});

/** The clock of node 1 is set back an hour, and node 3 is cut off. */
const behindAndAway = (setMs: number, cutMs: number): Fault[] => [
  fault('wallJump', [1], [setMs, 20_000], -HOUR_MS),
  fault('partition', [3], [cutMs, 20_000]),
];

const strict = { tuning: { maxClockSkewMs: 50 } };

export const timeBugs = {
  'stamp-unchecked': {
    rule: 'time',
    does: 'a leader stamps its own clock, however far it is from those of the voters',
    change: [
      { file: engine('peers/timestamps'), find: 'return estimate.timeMs;', replace: 'return own.wallMs;' },
    ],
    detectors: [wrongLeader(3)],
  },
  'half-confirm-a-clock': {
    rule: 'time',
    does: 'half of the voters are enough to put the time ahead',
    change: [{ file: engine('peers/peer-clocks'), find: 'return lead > 0;', replace: 'return lead >= 0;' }],
    detectors: [wrongLeader(2)],
  },
  'time-stands-still': {
    rule: 'time',
    does: 'a time that is ahead waits for the clocks',
    change: [
      {
        file: engine('peers/timestamps'),
        find: 'const SLOW_RATE = 9 / 10;',
        replace: 'const SLOW_RATE = 0;',
      },
    ],
    detectors: [wrongLeader(1)],
  },
  'stamp-from-log': {
    rule: 'time',
    does: "a new leader that has not heard a majority's clocks goes on from the time of the log",
    change: [
      {
        file: engine('peers/timestamps'),
        find: 'if (estimate === undefined) return undefined;',
        replace: 'if (estimate === undefined) return logMs;',
      },
    ],
    // The leader's first value comes right after all nodes were paused, when the clocks that it has heard are too old.
    detectors: [quietUntil(7_001, [1, 2, 3], [fault('pause', [1, 2, 3], [4_000, 7_000])])],
  },
  'earlier-clock-wins': {
    rule: 'time',
    does: 'of two clocks that disagree, the earlier one counts',
    change: [
      {
        file: engine('peers/cluster-clock'),
        find: 'timeMs: clamp(bestMs, possibleRange(sides, exactly(bestMs))),',
        replace: 'timeMs: possibleRange(sides, exactly(bestMs)).earliestMs,',
      },
    ],
    detectors: [quietUntil(6_000, [1, 2], behindAndAway(0, 3_000), strict)],
  },
  'set-clock-continues': {
    rule: 'time',
    does: 'a node continues the agreed reading by a wall clock that was set',
    change: [
      {
        file: engine('peers/cluster-clock'),
        find: '(wasSet ? passedMs : wallPassedMs)',
        replace: '(wasSet ? wallPassedMs : passedMs)',
      },
    ],
    detectors: [quietUntil(6_000, [1, 2], behindAndAway(5_000, 3_000), strict)],
  },
  'agreed-reading-not-passed-on': {
    rule: 'time',
    does: 'a node that has restarted does not learn the agreed reading from its peers',
    change: [
      {
        file: engine('peers/liveness'),
        find: 'sendable(own.wallMs), agreed);',
        replace: 'sendable(own.wallMs), agreed && undefined);',
      },
    ],
    detectors: [
      quietUntil(
        9_000,
        [1, 2],
        [
          fault('wallJump', [1], [0, 20_000], -4_000),
          fault('partition', [3], [3_000, 20_000]),
          fault('crash', [2], [5_000, 6_000], 1),
        ],
      ),
    ],
  },
  'heartbeat-takes-no-time': {
    rule: 'time',
    does: 'the clock in a heartbeat that was delayed counts as the present time',
    change: [
      {
        file: engine('peers/peer-clocks'),
        find: 'Math.max(0, atMs - answeredMs - echoAgeMs);',
        replace: 'Math.min(0, echoAgeMs);',
      },
    ],
    detectors: [quietUntil(4_000, [1, 2, 3], [fault('delay', [], [2_000, 7_000], 450)], strict)],
  },
  'stamp-after-sleep': {
    rule: 'time',
    does: 'a leader whose computer has just woken trusts the clocks that it heard before',
    change: [
      { file: engine('peers/timestamps'), find: 'if (liveness.hasSlept) return undefined;', replace: '' },
    ],
    detectors: [quietUntil(4_000, [1, 2, 3], [fault('suspend', [1, 2, 3], [2_000, 5_000])])],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;
