/**
 * Planted bugs in membership: whose votes count while members change, and what new, lost and old disks may do (rules 4,
 * 5 and 7).
 */

import { changeKinds } from '@gaios/testkit-base/internal';
import { core, engine, scheduled, type ByLaboratory, type BySimulator, type PlantedBug } from './bug.ts';

const configSm = (name: string): string => `packages/config-sm/src/${name}.ts`;

/** Members change all the time, and other faults make leaders change. */
const churn: BySimulator = {
  by: 'simulator',
  given: {
    mix: 'membership',
    voters: 3,
    learners: 0,
    groups: 1,
    simulatedMs: 4_000,
    operationsPerSecond: 20,
    faults: {
      kinds: [...changeKinds, 'crash', 'isolateLeader', 'succession', 'oneWay', 'pause'],
      everyMs: 60,
    },
  },
};

/**
 * Disks are rolled back while partitions occur. A value that was chosen by the rolled-back node and one other is lost
 * if the other node cannot be reached.
 */
const rolledBack: BySimulator = {
  by: 'simulator',
  given: {
    ...churn.given,
    simulatedMs: 8_000,
    operationsPerSecond: 100,
    faults: { kinds: ['rolledBack', 'rolledBack', 'partition'], everyMs: 250 },
  },
};

/** Node 4 starts, and is added to group 0 as a voter. */
const addition = { kind: 'addMember', atMs: 1_000, durationMs: 1_000, nodes: [1], amount: 7 } as const;

/** The machine of the new node executes slowly. */
const slowJoin = scheduled(
  [
    addition,
    ...[1_002, 1_010, 1_030].map(
      (atMs) => ({ kind: 'laggingMachine', atMs, durationMs: 900, nodes: [4], amount: 20 }) as const,
    ),
  ],
  { spares: 1 },
);

const lostDisks: ByLaboratory = {
  by: 'laboratory',
  given: { steps: 1200, spares: [4, 5], weights: { reconfigure: 1.5, campaign: 2, wipe: 0.3 } },
};

/** Shared by the two bugs about promises of new disks. */
const keepsBefore = {
  file: core('replica'),
  find: '    this.state.configuration = after;\n    this.state.configurationBallot = ballot;',
  replace:
    '    const before = this.state.configuration;\n    this.state.configuration = after;\n    this.state.configurationBallot = ballot;',
};

export const membershipBugs = {
  'wiped-node-proposes': {
    rule: '7',
    does: 'a node whose disk is not the one bound to it campaigns and proposes',
    change: [
      {
        file: core('replica'),
        find: 'stands && this.#voterStatus.mayVote && !this.#voterStatus.isEmptyInGroup;',
        replace: 'stands && !this.#voterStatus.isEmptyInGroup;',
      },
      {
        file: core('replica'),
        find: "else if (proposer.role === 'leader' && !this.#voterStatus.mayVote)\n      this.#leaderRole.stepDown('no voter any more');",
        replace: '',
      },
    ],
    detectors: [lostDisks],
  },
  'reply-to-former-disk': {
    rule: '7',
    does: 'a candidate counts replies that were meant for the former disk of its node',
    change: [
      {
        file: core('proposer/proposer'),
        find: 'return message.ballot === this.#state.proposer.ballot && message.proposer === this.#self.storageId;',
        replace: 'return message.ballot === this.#state.proposer.ballot;',
      },
      {
        file: core('leader'),
        find: 'message.ballot === proposer.ballot &&\n      message.proposer === this.#parts.self.storageId',
        replace: 'message.ballot === proposer.ballot',
      },
    ],
    detectors: [{ by: 'transcript', name: 'reply-to-a-former-disk' }],
  },
  'rebinding-leaves-promise-low': {
    rule: '7',
    does: 'a disk that replaces another one may promise below the ballot of its binding',
    change: [
      keepsBefore,
      {
        file: core('replica'),
        find: "    this.#acceptor.promise(ballot, '');",
        replace:
          "    const was = before.members.find(({ nodeId }) => nodeId === this.#options.self.nodeId)?.storageId ?? '';\n    if (was === '' || was === this.#options.self.storageId) this.#acceptor.promise(ballot, '');",
      },
    ],
    detectors: [lostDisks],
  },
  'new-disk-without-promise': {
    rule: '7',
    does: 'the disk of a new member may promise below the ballot of its binding',
    change: [
      keepsBefore,
      {
        file: core('replica'),
        find: "    this.#acceptor.promise(ballot, '');",
        replace:
          "    const was = before.members.find(({ nodeId }) => nodeId === this.#options.self.nodeId)?.storageId ?? '';\n    if (was !== '') this.#acceptor.promise(ballot, '');",
      },
    ],
    detectors: [lostDisks],
  },
  'former-disk-bound': {
    rule: '7',
    does: 'an old copy of a disk that has lost its binding is bound again, and votes',
    change: [
      {
        file: core('protocol/configuration'),
        find: 'return sidesAgree(members, outgoing) && !disksOf(members, outgoing).some((disk) => former.includes(disk));',
        replace: 'return sidesAgree(members, outgoing) && former.length >= 0;',
      },
      {
        file: configSm('duties'),
        find: 'formerDisks.includes(storageId);',
        replace: 'formerDisks.includes(`${storageId} `);',
      },
    ],
    detectors: [churn],
  },
  'rolled-back-disk-taken': {
    rule: '7',
    does: 'peers accept an old copy of a disk, which has forgotten votes and votes again',
    change: [
      {
        file: engine('identity/rollback-detector'),
        find: 'const seen = this.#keeper.disks.get(peer.storageId);\n    if (seen === undefined) return undefined;',
        replace:
          'const seen = this.#keeper.disks.get(peer.storageId);\n    if (seen === undefined || commits >= 0) return undefined;',
      },
      {
        file: engine('identity/own-disk'),
        find: 'seen.storageId === self.storageId &&',
        replace: "seen.storageId === '' &&",
      },
    ],
    detectors: [rolledBack],
  },
  'removal-reported-early': {
    rule: '4',
    does: 'a change is reported as done before a quorum of the new members has it',
    change: [
      {
        file: configSm('plan'),
        find: 'isMet(sidesOf(configuration), executedAt(configuration, facts));',
        replace: 'executedAt(configuration, facts).size >= 0;',
      },
    ],
    detectors: [churn],
  },
  'vote-before-execution': {
    rule: '7',
    does: 'a new member gets its vote when it has the log, although it has not executed its own addition',
    change: [
      {
        file: configSm('facts'),
        find: 'if (executedUpTo >= version) return known;',
        replace: 'if (executedUpTo >= 0) return known;',
      },
    ],
    detectors: [slowJoin],
  },
  'stranger-fetches-groups': {
    rule: '7',
    does: 'a new node fetches every initial group, also those of which it is not a member',
    change: [
      {
        file: engine('membership/membership'),
        find: 'return historyId === 0 && promised === 0;',
        replace: 'return historyId === 0 && promised < 0;',
      },
    ],
    detectors: [scheduled([addition], { spares: 1, groups: 2 })],
  },
  'counted-in-next-configuration': {
    rule: '4',
    does: 'a change of configuration is chosen by a quorum of the new members',
    change: [
      {
        file: core('proposer/pipeline'),
        find: 'if (flight === undefined || !quorumSystem(configuration).isQuorum(flight.acks)) return undefined;',
        replace:
          'const counted = proposer.changeAt === instanceId && !isInitial(configuration) ? (proposer.proposed ?? configuration) : configuration;\n    if (flight === undefined || !quorumSystem(counted).isQuorum(flight.acks)) return undefined;',
      },
    ],
    detectors: [lostDisks],
  },
  'joint-left-early': {
    rule: '4',
    does: 'a quorum of the new side is enough to leave a joint configuration',
    change: [
      {
        file: core('proposer/pipeline'),
        find: 'if (flight === undefined || !quorumSystem(configuration).isQuorum(flight.acks)) return undefined;',
        replace:
          'const next = configuration.outgoing === undefined ? undefined : proposer.proposed;\n    const counted = proposer.changeAt === instanceId && next?.outgoing === undefined ? (next ?? configuration) : configuration;\n    if (flight === undefined || !quorumSystem(counted).isQuorum(flight.acks)) return undefined;',
      },
    ],
    detectors: [lostDisks],
  },
  'removed-node-counted': {
    rule: '5',
    does: 'the vote of a removed node counts',
    change: [
      {
        file: core('protocol/quorum'),
        find: '  return voted * 2 > all;\n};\n\nconst unanimous',
        replace:
          '  const strangers = [...votes].filter((nodeId) => members.every((member) => member.nodeId !== nodeId));\n  return (voted + strangers.length) * 2 > all;\n};\n\nconst unanimous',
      },
      {
        file: core('protocol/quorum'),
        find: 'if (member === undefined) return false;',
        replace: 'if (member === undefined) return !isInitial(configuration);',
      },
      {
        file: core('proposer/replication'),
        find: 'for (const nodeId of votersOf(configuration)) {',
        replace: 'for (const nodeId of alive) {',
      },
    ],
    detectors: [lostDisks],
  },
  'learner-counted': {
    rule: '5',
    does: 'the vote of a learner counts',
    change: [
      {
        file: core('protocol/quorum'),
        find: "    if (role !== 'voter') continue;\n    all++;\n    if (votes.has(nodeId)) voted++;",
        replace: "    if (votes.has(nodeId)) voted++;\n    if (role === 'voter') all++;",
      },
      {
        file: core('protocol/quorum'),
        find: 'return isVoter && (isInitial(configuration)',
        replace: 'return (isVoter || !isInitial(configuration)) && (isInitial(configuration)',
      },
      {
        file: core('proposer/replication'),
        find: 'for (const nodeId of votersOf(configuration)) {',
        replace: 'for (const nodeId of alive) {',
      },
    ],
    detectors: [lostDisks],
  },
  'version-not-checked': {
    rule: '4',
    does: 'a membership change is applied to a version other than the one that it was made from',
    change: [
      {
        file: core('protocol/configuration'),
        find: 'if (!sameIncarnation || change.fromVersion !== current.version || !isSound(change, former)) return current;',
        replace:
          'if (!sameIncarnation || change.fromVersion > current.version || !isSound(change, former)) return current;',
      },
    ],
    detectors: [churn],
  },
  'two-without-joint': {
    rule: '4',
    does: 'several voters change at once, without a joint configuration',
    change: [
      {
        file: configSm('steps'),
        find: 'if (count === 1 && !dropped.includes(leader)) {',
        replace: 'if (!dropped.includes(leader)) {',
      },
      {
        file: configSm('steps'),
        find: 'if (!quorumsMeet(from, { members, ...(outgoing && { outgoing }) })) {',
        replace: 'if (!quorumsMeet(from, { members: from.members, ...(outgoing && { outgoing }) })) {',
      },
    ],
    detectors: [churn],
  },
  'unbound-executed': {
    rule: 'once',
    does: 'proposals of a disk that is no longer bound are executed',
    change: [
      {
        file: core('exactly-once/admission'),
        find: "if (boundStorage(configuration, nodeId) !== storageId) return 'unbound';",
        replace:
          "if (configuration.version === 0 && boundStorage(configuration, nodeId) !== storageId) return 'unbound';",
      },
    ],
    // Proposals of a node are still on their way when it is removed.
    detectors: [
      {
        by: 'simulator',
        given: {
          ...churn.given,
          voters: 4,
          simulatedMs: 1_500,
          operationsPerSecond: 200,
          faults: { kinds: ['removeMember', 'addMember', 'delay', 'slowDisk'], everyMs: 100 },
        },
      },
    ],
  },
  'step-under-way-unreported': {
    rule: 'outcome',
    does: 'a change that is interrupted does not report the step that it has proposed',
    change: [
      {
        file: configSm('changer'),
        find: 'unsure: [...this.#unseen, ...this.#undecided]',
        replace: 'unsure: [...this.#unseen]',
      },
    ],
    // The call times out while two of three disks hang.
    detectors: [
      scheduled(
        [
          { kind: 'hungDisk', atMs: 2_000, durationMs: 200, nodes: [2], amount: 0 },
          { kind: 'hungDisk', atMs: 2_000, durationMs: 200, nodes: [3], amount: 0 },
          { kind: 'addLearner', atMs: 2_001, durationMs: 100, nodes: [1], amount: 7 },
        ],
        { voters: 3, learners: 0, spares: 1, groups: 1, simulatedMs: 2_500, operationsPerSecond: 5 },
      ),
    ],
  },
  'new-members-refused': {
    rule: 'progress',
    does: 'a voter refuses the members that were added while it was down',
    change: [
      {
        file: engine('peers/admission'),
        find: 'return isOfThisCluster && ',
        replace: 'return sought !== undefined && isOfThisCluster && ',
      },
    ],
    // Node 5 replaces node 2 while node 3 is down.
    detectors: [
      scheduled(
        [
          { kind: 'stop', atMs: 300, durationMs: 1_200, nodes: [3], amount: 0 },
          { kind: 'changeMember', atMs: 600, durationMs: 1_000, nodes: [1], amount: 8 },
        ],
        { majority: true, spares: 2, simulatedMs: 1_200, operationsPerSecond: 5 },
      ),
    ],
  },
  'late-reports-ignored': {
    rule: '4',
    does: 'a leader that gathers promises again after a change ignores the reports of the new members',
    change: [
      {
        file: core('proposer/proposer'),
        find: 'for (const reported of message.accepted) this.#takeReport(reported);',
        replace:
          'if (!proposer.regathering) for (const reported of message.accepted) this.#takeReport(reported);',
      },
    ],
    detectors: [{ by: 'transcript', name: 'reports-of-new-members' }],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;
