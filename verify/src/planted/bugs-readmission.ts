/** Planted bugs in the return of a replica to a disk that has left its group (invariants M3, M5, M8 and M9). */

import type { Fault } from '@gaios/testkit-base/internal';
import { core, engine, type ByModel, type BySimulator, type PlantedBug } from './bug.ts';

const configSm = (name: string): string => `packages/config-sm/src/${name}.ts`;

const model = (scenario: ByModel['scenario']): ByModel => ({ by: 'model', scenario });

const fault = (
  kind: Fault['kind'],
  atMs: number,
  durationMs: number,
  nodes: number[],
  amount = 0,
): Fault => ({
  kind,
  atMs,
  durationMs,
  nodes,
  amount,
});

/** Two busy groups, whose logs are learned in many pages. */
const scheduled = (...schedule: readonly Fault[]): BySimulator => ({
  by: 'simulator',
  given: {
    moves: true,
    voters: 3,
    learners: 0,
    groups: 2,
    simulatedMs: 2_200,
    operationsPerSecond: 150,
    durable: 0,
    tuning: { heartbeatIntervalMs: 30, electionTimeoutMs: 150, pageBytes: 1024, learnWindowBytes: 1024 },
    faults: false,
  },
  schedule,
});

/** Node 3 leaves group 1, and is asked back. */
const leaves = fault('move', 900, 1_000, [1, 2], 1);
const returns = fault('move', 1_400, 1_000, [1, 2, 3], 1);

/** Node 3 returns over slow links, so it learns the log from about 1,550 to 2,050 ms. */
const returning = (...faults: readonly Fault[]): BySimulator =>
  scheduled(
    leaves,
    returns,
    fault('delay', 1_400, 800, [1, 3], 60),
    fault('delay', 1_400, 800, [2, 3], 60),
    ...faults,
  );

/** Makes node 2 the leader of group 0, and node 1 the leader of group 1. */
const leadersApart = [
  fault('move', 100, 1_000, [2], 0),
  fault('move', 100, 1_000, [1], 1),
  fault('move', 400, 1_000, [1, 2, 3], 1),
];

/** What node 1 has sent to the deleted replica reaches the new one. With a clock that drifts, reads need a quorum. */
const lateMessages = returning(
  ...leadersApart,
  fault('clogging', 850, 950, [1, 3]),
  fault('driftBeyond', 2_190, 1, [2], 1),
);

const slowDiskOf2 = fault('slowDisk', 800, 1_400, [2], 100);

export const readmissionBugs = {
  'removal-reported-early': {
    rule: '4',
    does: 'the directory hears of a removal as soon as the leader has concluded it',
    change: [
      {
        file: engine('membership/membership'),
        find: 'this.#hasStored(nodeId, configuration)).length',
        replace: 'nodeId > 0).length',
      },
    ],
    detectors: [scheduled(slowDiskOf2, leaves)],
  },
  'removal-executed-early': {
    rule: '6',
    does: 'a replica executes a removal before it has stored that the removal is chosen',
    change: [
      {
        file: core('replica'),
        find: 'if (removes) this.#out',
        replace: 'if (removes && write < 0) this.#out',
      },
    ],
    detectors: [scheduled(slowDiskOf2, fault('move', 900, 1_000, [2], 1))],
  },
  'any-change-readmits': {
    rule: '7',
    does: 'a change binds a former disk without naming it in `readmits`',
    change: [
      {
        file: core('protocol/configuration'),
        find: '.filter((disk) => disk !== change.readmits);',
        replace: '.filter((disk) => !disksOf(members).includes(disk));',
      },
    ],
    detectors: [model('return-unasked')],
  },
  'returns-as-old-member': {
    rule: '7',
    does: 'the node does not tell an empty replica at which version it joins',
    change: [
      {
        file: engine('directory/reconciler'),
        find: 'const empty = version === 0 ? NOTHING',
        replace: 'const empty = version >= 0 ? NOTHING',
      },
    ],
    detectors: [returning()],
  },
  'joining-forgotten': {
    rule: '7',
    does: 'after a restart, a returning replica takes the place of the deleted one',
    change: [
      {
        file: core('protocol/configuration'),
        find: '...(isId(joinsAt?.gid) && isId(joinsAt.version) ? { joinsAt } : {}),',
        replace: '...(joinsAt?.version === 0 ? { joinsAt } : {}),',
      },
    ],
    detectors: [returning(fault('crash', 1_750, 1, [3], 1)), model('return-voted')],
  },
  'joining-votes': {
    rule: '7',
    does: 'a returning replica promises and accepts in a configuration from before it left',
    change: [
      {
        file: core('acceptor/voter-status'),
        find: '    if (this.isJoining) return false;\n    const { configuration } = this.#state;',
        replace: '    const { configuration } = this.#state;',
      },
    ],
    detectors: [lateMessages, model('return-voted')],
  },
  'joining-stands': {
    rule: '7',
    does: 'a returning replica campaigns in a configuration from before it left',
    change: [
      {
        file: core('acceptor/voter-status'),
        find: '    if (this.isJoining) return false;\n    return mayVote(',
        replace: '    return mayVote(',
      },
    ],
    detectors: [returning(fault('isolateLeader', 1_620, 500, [1]))],
  },
  'joining-fortifies': {
    rule: 'lease',
    does: 'a returning replica fortifies a leader, and proposes, in a configuration from before it left',
    change: [
      {
        file: core('acceptor/voter-status'),
        find: '    if (this.isJoining) return false;\n    return boundStorage(',
        replace: '    return boundStorage(',
      },
    ],
    detectors: [returning()],
  },
  'joining-confirms': {
    rule: 'reads',
    does: 'a returning replica confirms a leader with the promise of an empty disk',
    change: [{ file: core('handlers'), find: '      if (voterStatus.isJoining) return;\n', replace: '' }],
    detectors: [lateMessages],
  },
  'ballot-kept-at-readmission': {
    rule: 'lease',
    does: 'a leader goes on counting what a deleted replica has promised and fortified',
    change: [
      {
        file: core('leader'),
        find: 'if (hasReadmitted(before, this.#state.configuration))',
        replace: 'if (hasReadmitted(before, before))',
      },
    ],
    detectors: [returning(), model('return')],
  },
  'readmitted-early': {
    rule: '7',
    does: 'a disk is readmitted while news of its removal can still make it delete its replica',
    change: [
      {
        file: configSm('steps'),
        find: 'executedUpTo >= from.version)',
        replace: 'executedUpTo >= 0)',
      },
    ],
    detectors: [returning(fault('crash', 200, 1_400, [3], 1)), model('return')],
  },
  'bound-early': {
    rule: '7',
    does: 'a new disk is bound while an old entry of the directory can still make it delete its replica',
    change: [
      {
        file: configSm('duties'),
        find: '?? 0) < configuration.version) continue;',
        replace: '?? 0) < 0) continue;',
      },
    ],
    detectors: [returning(fault('wipedDisk', 1_450, 1, [3]))],
  },
  'replaced-disk-readmitted': {
    rule: 'once',
    does: 'a move readmits a disk that another one has replaced',
    change: [
      {
        file: configSm('steps'),
        find: 'allowed.includes(storageId) &&',
        replace: 'allowed.length > 0 &&',
      },
    ],
    detectors: [
      // Node 3 gets a new disk, becomes a learner of group 1, and is to vote again while it runs on the old disk.
      scheduled(
        fault('wipedDisk', 300, 1, [3]),
        fault('demote', 900, 1_000, [1], 2),
        fault('formerDisk', 1_200, 1_000, [3]),
        returns,
      ),
    ],
  },
  'numbers-begin-again': {
    rule: 'outcome',
    does: 'a returning replica numbers its proposals like the deleted one, so they count as repeats',
    change: [
      {
        file: engine('directory/reconciler'),
        find: '    this.#numbers.set(groupIdx, group.view.numbers);\n',
        replace: '',
      },
    ],
    detectors: [returning()],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;
