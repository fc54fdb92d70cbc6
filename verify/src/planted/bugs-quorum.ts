/**
 * Planted bugs in what acceptors promise and accept, and in what proposers count and propose (rules 1, 2, 3, 5, 7 and
 * 8; bootstrap).
 */

import { core, simulator, threeVoters, type PlantedBug } from './bug.ts';

export const quorumBugs = {
  'lowest-reported': {
    rule: '3',
    does: 'a new leader proposes the value of the lowest ballot that was reported',
    change: [
      {
        file: core('proposer/proposer'),
        find: '(!chosen && known.ballot >= ballot)',
        replace: '(!chosen && known.ballot <= ballot)',
      },
    ],
    detectors: [{ by: 'model', scenario: 'rivals' }],
  },
  'reported-ignored': {
    rule: '3',
    does: 'a new leader proposes values of its own although others were reported',
    change: [
      {
        file: core('proposer/pipeline'),
        find: 'if (recovered !== undefined) return { value: recovered.value, origins: [] };',
        replace: 'if (recovered?.chosen === true) return { value: recovered.value, origins: [] };',
      },
    ],
    detectors: [simulator],
  },
  'report-cut-short': {
    rule: '3',
    does: 'an acceptor reports only the first page of what it accepted, and claims that this was all',
    change: [
      {
        file: core('acceptor/acceptor'),
        find: "return answer('promised', page, next);",
        replace: "return answer('promised', page, 0 * next);",
      },
    ],
    // Many instances in flight, each of which fills a page.
    detectors: [
      threeVoters({
        tuning: { pageBytes: 1024, batchCount: 1, payloadBytesMax: 1024 },
        operationsPerSecond: 100,
        faults: { kinds: ['succession', 'isolateLeader', 'slowDisk', 'crash', 'loss'], everyMs: 300 },
      }),
    ],
  },
  'truncated-ignored': {
    rule: '3',
    does: 'a candidate treats an instance as free because an acceptor that knows more to be chosen reports nothing',
    change: [
      {
        file: core('acceptor/acceptor'),
        find: "if (message.from <= learner.chosenUpTo) return answer('chosen');",
        replace: '',
      },
      {
        file: core('acceptor/acceptor'),
        find: 'granted: message.from > learner.chosenUpTo && (',
        replace: 'granted: (',
      },
      {
        file: core('proposer/proposer'),
        find: "this.hearBallot(message.promised);\n    if (message.chosenUpTo > learner.chosenUpTo) return 'behind';",
        replace: 'this.hearBallot(message.promised);',
      },
      {
        file: core('proposer/proposer'),
        find: "(rule 3).\n    if (message.chosenUpTo > learner.chosenUpTo) return 'behind';",
        replace: '(rule 3).',
      },
    ],
    detectors: [{ by: 'transcript', name: 'truncated-acceptor' }],
  },
  'gap-not-filled': {
    rule: '3',
    does: 'a new leader does not fill the gaps below the reported values',
    change: [
      {
        file: core('proposer/pipeline'),
        find: 'const recovered = proposer.recovered.get(proposer.next);',
        replace:
          'while (proposer.next < proposer.recoveredUpTo && !proposer.recovered.has(proposer.next)) proposer.next++;\n    const recovered = proposer.recovered.get(proposer.next);',
      },
    ],
    detectors: [{ by: 'transcript', name: 'candidate-with-a-gap' }],
  },
  'own-value-in-gap': {
    rule: '3',
    does: 'a new leader fills gaps below the reported values with its own values instead of no-ops',
    change: [
      {
        file: core('proposer/pipeline'),
        find: 'if (proposer.next <= proposer.recoveredUpTo) return this.#noop();',
        replace: '',
      },
    ],
    detectors: [{ by: 'transcript', name: 'candidate-with-a-gap' }],
    sample: true,
  },
  'quorum-too-small': {
    rule: '5',
    does: 'a quorum may be one voter smaller than a majority',
    change: [
      {
        file: core('protocol/quorum'),
        find: 'return voted * 2 > all;',
        replace: 'return voted * 2 > all - 2;',
      },
    ],
    detectors: [simulator],
    sample: true,
  },
  'counted-twice': {
    rule: '5',
    does: 'a second vote of a node counts as the vote of another node',
    change: [
      {
        file: core('proposer/pipeline'),
        find: '      flight.acks.add(from.nodeId);',
        replace:
          '      const silent = configuration.members.find(({ nodeId }) => !flight.acks.has(nodeId))?.nodeId;\n      flight.acks.add(flight.acks.has(from.nodeId) ? (silent ?? 0) : from.nodeId);',
      },
    ],
    detectors: [{ by: 'transcript', name: 'repeated-acceptance' }],
  },
  'refusal-counted': {
    rule: '5',
    does: 'a leader counts a refused acceptance as a vote',
    change: [
      {
        file: core('handlers'),
        find: "if (message.verdict === 'accepted') pipeline.acceptReply(from, message);",
        replace: "if (message.verdict !== 'chosen') pipeline.acceptReply(from, message);",
      },
      {
        file: core('handlers'),
        find: "if (message.verdict === 'refused') leaderRole.outbid(from, message.promised);\n      leaderRole.conclude();",
        replace:
          "leaderRole.conclude();\n      if (message.verdict === 'refused') leaderRole.outbid(from, message.promised);",
      },
    ],
    detectors: [{ by: 'transcript', name: 'refused-acceptance' }],
  },
  'stale-votes-counted': {
    rule: '2',
    does: 'a leader counts acceptances at an older ballot of its own',
    change: [
      {
        file: core('leader'),
        find: 'message.ballot === proposer.ballot &&\n      message.proposer === this.#parts.self.storageId',
        replace: 'message.proposer === this.#parts.self.storageId',
      },
    ],
    detectors: [{ by: 'transcript', name: 'replies-of-an-old-ballot' }],
  },
  'stale-promises-counted': {
    rule: '2',
    does: 'a candidate counts promises for an older ballot of its own',
    change: [
      {
        file: core('proposer/proposer'),
        find: 'return message.ballot === this.#state.proposer.ballot && message.proposer === this.#self.storageId;',
        replace: 'return message.proposer === this.#self.storageId;',
      },
    ],
    detectors: [{ by: 'transcript', name: 'replies-of-an-old-ballot' }],
  },
  'lower-ballot-promised': {
    rule: '2',
    does: 'an acceptor promises a ballot below its promise',
    change: [
      {
        file: core('acceptor/acceptor'),
        find: "if (isBound || !this.#mayServe(message.ballot, from)) return answer('refused');",
        replace: '',
      },
    ],
    detectors: [simulator],
  },
  'lower-ballot-accepted': {
    rule: '2',
    does: 'an acceptor accepts at a ballot below its promise',
    change: [
      {
        file: core('acceptor/acceptor'),
        find: 'if (!this.#mayServe(message.ballot, from)) {',
        replace: 'if (message.ballot < 0) {',
      },
    ],
    detectors: [simulator],
  },
  'accepts-without-promise': {
    rule: '1',
    does: 'accepting at a ballot does not promise it',
    change: [
      {
        file: core('acceptor/acceptor'),
        find: 'this.promise(message.ballot, from.storageId);\n    let taken',
        replace: 'let taken',
      },
    ],
    detectors: [simulator],
  },
  'outbid-leader-goes-on': {
    rule: '5',
    does: 'a leader that has promised a higher ballot continues to lead',
    change: [
      {
        file: core('replica'),
        find: 'if (holdsBallot && acceptor.promised > proposer.ballot)',
        replace: 'if (holdsBallot && acceptor.promised > Infinity)',
      },
    ],
    detectors: [simulator],
  },
  'unbound-disk-votes': {
    rule: '7',
    does: 'the vote of a disk that is not bound to its node counts',
    change: [
      {
        file: core('protocol/quorum'),
        find: 'return isVoter && (isInitial(configuration) ? mayBootstrap : member.storageId === speaker.storageId);',
        replace: 'return isVoter;',
      },
      {
        file: core('acceptor/voter-status'),
        find: "this.#say('another disk is bound to this node');\n    return false;",
        replace: 'return true;',
      },
    ],
    detectors: [
      {
        by: 'laboratory',
        given: { steps: 1200, spares: [4], weights: { reconfigure: 1.5, wipe: 0.3 } },
      },
    ],
  },
  'chosen-accepted-anew': {
    rule: '8',
    does: 'an acceptor accepts for an instance that it knows to be chosen',
    change: [
      {
        file: core('acceptor/acceptor'),
        find: 'for (const entry of message.entries) if (entry.instanceId > chosenUpTo) open = appended(open, entry);',
        replace: 'for (const entry of message.entries) open = appended(open, entry);',
      },
    ],
    detectors: [{ by: 'laboratory', given: { steps: 900 } }],
  },
  'bootstrapped-by-majority': {
    rule: 'bootstrap',
    does: 'a majority of the initial voters is enough for instance 1',
    change: [
      {
        file: core('protocol/quorum'),
        find: 'if (isInitial(configuration)) return { isQuorum: (votes) => unanimous(members, votes) };',
        replace: 'if (isInitial(configuration)) return { isQuorum: (votes) => majority(members, votes) };',
      },
    ],
    detectors: [simulator],
  },
  'bootstrapped-by-any-disk': {
    rule: 'bootstrap',
    does: 'a majority bootstraps a group with disks that are not on record',
    change: [
      {
        file: core('protocol/quorum'),
        find: '(isInitial(configuration) ? mayBootstrap :',
        replace: '(isInitial(configuration) ? true :',
      },
      {
        file: core('proposer/pipeline'),
        find: 'bootstrapStorage(configuration, nodeId) ?? proposer.promises.get(nodeId)?.storageId',
        replace: 'proposer.promises.get(nodeId)?.storageId ?? bootstrapStorage(configuration, nodeId)',
      },
    ],
    detectors: [{ by: 'model', scenario: 'found-wiped' }],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;
