/**
 * Planted bugs in concluding that a value is chosen: from what, in which order, and in which configuration (rules 4 and
 * 5).
 */

import { core, scheduled, simulator, type ByLaboratory, type PlantedBug } from './bug.ts';

const changes: ByLaboratory = {
  by: 'laboratory',
  given: { steps: 1200, spares: [4, 5], weights: { reconfigure: 1.5, campaign: 2 } },
};

export const choiceBugs = {
  'concluded-out-of-order': {
    rule: '4',
    does: 'a leader concludes an instance before the instances below it',
    change: [
      {
        file: core('proposer/pipeline'),
        find: 'const instanceId = learner.chosenUpTo + 1;\n    const flight',
        replace:
          'const isNext = (id: number): boolean => quorumSystem(configuration).isQuorum(proposer.inflight.get(id)?.acks ?? new Set());\n    const instanceId = [...proposer.inflight.keys()].find(isNext) ?? learner.chosenUpTo + 1;\n    const flight',
      },
      {
        file: core('leader'),
        find: 'this.#parts.learner.conclude(this.#state.proposer.ballot, next.value);',
        replace:
          'this.#state.learner.chosenUpTo = next.instanceId - 1;\n      this.#parts.learner.conclude(this.#state.proposer.ballot, next.value);',
      },
    ],
    detectors: [{ by: 'laboratory', given: { steps: 900, order: 0.2, weights: { propose: 15 } } }],
  },
  'prepare-kept-across-change': {
    rule: '4',
    does: 'a leader continues after a change of configuration without promises of the new quorum (phxpaxos S1)',
    change: [
      {
        file: core('proposer/proposer'),
        find: 'if (this.#promisedByQuorum()) return true;\n    proposer.regathering',
        replace: 'if (proposer.ballot > 0) return true;\n    proposer.regathering',
      },
    ],
    detectors: [{ by: 'transcript', name: 'phxpaxos-s1' }],
  },
  'ballots-after-change': {
    rule: '4',
    does: 'after a change of configuration, a node uses a ballot below that of the change',
    change: [
      {
        file: core('replica'),
        find: "    this.#acceptor.promise(ballot, '');",
        replace: '',
      },
    ],
    detectors: [{ by: 'model', scenario: 'replace-two', depth: 13 }],
  },
  'proposes-beyond-change': {
    rule: '4',
    does: 'a leader proposes beyond a change of configuration that is not concluded',
    change: [
      {
        file: core('proposer/pipeline'),
        find: 'return proposer.regathering || proposer.transferTo !== 0 || proposer.changeAt !== 0;',
        replace: 'return proposer.regathering || proposer.transferTo !== 0;',
      },
    ],
    detectors: [changes],
  },
  'one-side-of-joint': {
    rule: '4',
    does: 'in a joint configuration a quorum of the new side is enough',
    change: [
      {
        file: core('protocol/quorum'),
        find: 'return { isQuorum: (votes) => majority(members, votes) && majority(outgoing, votes) };',
        replace: 'return { isQuorum: (votes) => majority(members, votes) };',
      },
    ],
    detectors: [changes],
  },
  'next-proves-choice': {
    rule: '5',
    does: 'a node treats an Accept for the next instance as proof that the previous one is chosen (phxpaxos S3)',
    change: [
      {
        file: core('handlers'),
        find: 'else out.send(from.nodeId, reply);\n      }\n      followerRole.learnFrom(from, message);\n    },\n    AcceptReply',
        replace:
          'else out.send(from.nodeId, reply);\n      }\n      const { leader } = state;\n      if (leader.ballot === message.ballot) leader.chosenUpTo = Math.max(leader.chosenUpTo, first - 1);\n      followerRole.learnFrom(from, message);\n    },\n    AcceptReply',
      },
    ],
    detectors: [simulator],
  },
  'chosen-at-another-ballot': {
    rule: '5',
    does: 'a node applies the chosenUpTo of the leader to values that were accepted at another ballot',
    change: [
      {
        file: core('learner/learner'),
        find: 'const byLeader = instanceId <= leader.chosenUpTo && held.ballot === leader.ballot;',
        replace: 'const byLeader = instanceId <= leader.chosenUpTo;',
      },
    ],
    detectors: [{ by: 'transcript', name: 'phxpaxos-s3' }],
  },
  'acceptance-proves-choice': {
    rule: '5',
    does: 'a node concludes what it has accepted itself',
    change: [
      {
        file: core('learner/learner'),
        find: 'if (!held.chosen && !byLeader) return;',
        replace: 'if (!held.chosen && !byLeader && held.ballot !== leader.ballot) return;',
      },
    ],
    detectors: [simulator],
  },
  'foreign-value-goes-on': {
    rule: '5',
    does: 'a leader continues to lead after it has learned a value that was chosen at another ballot',
    change: [
      {
        file: core('handlers'),
        find: "if (isForeign && (role === 'preparing' || role === 'leader')) {",
        replace: "if (isForeign && role === 'preparing') {",
      },
    ],
    detectors: [{ by: 'transcript', name: 'leader-learns-foreign-value' }],
  },
  'unchosen-served': {
    rule: '5',
    does: 'a node sends accepted values to nodes that ask for chosen ones',
    change: [
      {
        file: core('learner/learn-server'),
        find: 'const to = Math.min(chosenUpTo, stream.next + INSTANCES_PER_LOAD - 1);',
        replace: 'const to = stream.next + INSTANCES_PER_LOAD - 1;',
      },
    ],
    detectors: [simulator],
  },
  'checksum-not-extended': {
    rule: 'integrity',
    does: 'a replica starts the chained checksum anew with each value',
    change: [
      {
        file: core('learner/learner'),
        find: 'learner.checksum = this.#hooks.chain(learner.checksum, value);',
        replace: 'learner.checksum = this.#hooks.chain(0, value);',
      },
    ],
    detectors: [simulator],
    sample: true,
  },
  'checksum-not-chained': {
    rule: 'integrity',
    does: 'each checksum covers only one value, on all nodes',
    change: [
      {
        file: 'packages/engine/src/adapters/checksum.ts',
        find: 'crc32(value, checksum);',
        replace: 'crc32(value, 0 * checksum);',
      },
    ],
    detectors: [simulator],
  },
  'frame-not-checked': {
    rule: 'integrity',
    does: 'the transport accepts frames with a wrong checksum',
    change: [
      {
        file: 'packages/transport-ws/src/frames/frame.ts',
        find: 'crcOf(frame, body) !== frame.readUInt32BE(crcAt)',
        replace: 'crcOf(frame, body) === -1',
      },
    ],
    detectors: [
      scheduled([{ kind: 'corruption', atMs: 500, durationMs: 1_000, nodes: [1, 2], amount: 0.1 }]),
    ],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;
