/**
 * Planted bugs in durability: votes that are sent or counted, and values that are executed, before they are on disk;
 * and restarts that forget something (rules 1, 2 and 6).
 */

import { core, engine, scheduled, simulator, type PlantedBug } from './bug.ts';

export const durabilityBugs = {
  'vote-before-write': {
    rule: '1',
    does: 'an acceptor replies before its promise or acceptance is durable',
    change: [
      {
        file: core('state/effect-buffer'),
        find: 'this.#push(to, message, this.latestWrite);',
        replace: 'this.#push(to, message, 0);',
      },
    ],
    detectors: [simulator],
    sample: true,
  },
  'own-vote-before-write': {
    rule: '1',
    does: 'a leader counts its own acceptance before that is durable',
    change: [
      {
        file: core('proposer/pipeline'),
        find: 'this.#out.vote(self.nodeId, this.#acceptor.accept(self, message));',
        replace: 'this.#out.send(self.nodeId, this.#acceptor.accept(self, message));',
      },
    ],
    detectors: [simulator],
  },
  'shared-vote-before-write': {
    rule: '1',
    does: 'a follower answers for many groups before their acceptances are durable',
    change: [
      {
        file: engine('driver/coalescing'),
        find: 'if (accepted.length > 0) commits.whenDurable(() => this.#answer(from, accepted, groups));',
        replace: 'if (accepted.length > 0) this.#answer(from, accepted, groups);',
      },
    ],
    detectors: [simulator],
  },
  'shared-own-vote-before-write': {
    rule: '1',
    does: 'a leader of many groups counts its own acceptances before they are durable',
    change: [
      {
        file: engine('driver/coalescing'),
        find: 'commits.whenDurable(() => this.#voted(',
        replace: 'queueMicrotask(() => this.#voted(',
      },
    ],
    // The leader's disk is slower than a follower's, so that follower learns what is chosen before the leader has it.
    detectors: [
      scheduled([{ kind: 'slowDisk', atMs: 500, durationMs: 1_400, nodes: [1], amount: 100 }], {
        groups: 3,
        operationsPerSecond: 50,
        tuning: {},
      }),
    ],
  },
  'promise-not-written': {
    rule: '1',
    does: 'a promise is made in memory only',
    change: [
      {
        file: core('acceptor/acceptor'),
        find: 'acceptor.promisedTo = to;\n    this.#out.meta(true);',
        replace: 'acceptor.promisedTo = to;',
      },
    ],
    detectors: [simulator],
  },
  'promise-lowered': {
    rule: '1',
    does: 'a learned value sets the promise to its ballot (phxpaxos S2)',
    change: [
      {
        file: core('learner/learner'),
        find: 'acceptor.accepted.set(instanceId, { ballot, value, chosen: true, writeSeq });',
        replace:
          'acceptor.accepted.set(instanceId, { ballot, value, chosen: true, writeSeq });\n    acceptor.promised = ballot;\n    this.#out.meta(true);',
      },
    ],
    detectors: [simulator],
  },
  'promise-forgotten': {
    rule: '1',
    does: 'a node restarts without its stored promise',
    change: [
      {
        file: core('state/state'),
        find: 'promised: raised ? ballot : promised,',
        replace: 'promised: raised ? ballot : 0,',
      },
    ],
    detectors: [simulator],
  },
  'acceptances-forgotten': {
    rule: '1',
    does: 'a node restarts without what it has accepted but does not know to be chosen',
    change: [
      {
        file: engine('recovery/stored-state'),
        find: 'tail: await readTail(storage, row)',
        replace: 'tail: (await readTail(storage, row)).slice(0, 0)',
      },
    ],
    detectors: [simulator],
  },
  'commit-awaited-by-nobody': {
    rule: '1',
    does: 'the runtime treats writes as durable when their commit begins',
    change: [
      {
        file: engine('driver/group-commit'),
        find: '    this.#underWay.push(commit);',
        replace:
          '    for (const { group, seq } of gathered) group.persisted(seq);\n    this.#underWay.push(commit);',
      },
    ],
    detectors: [simulator],
  },
  'declined-commit-counts': {
    rule: '1',
    does: 'the runtime treats writes as durable although the storage has declined to commit them on the spot',
    change: [
      {
        file: engine('driver/group-commit'),
        find: 'storage.commitNow?.(writes, nodeRecord) === true',
        replace: 'storage.commitNow?.(writes, nodeRecord) !== undefined',
      },
    ],
    detectors: [simulator],
  },
  'commit-failure-ignored': {
    rule: '1',
    does: 'the runtime treats a failed commit as successful',
    change: [
      {
        file: engine('driver/group-commit'),
        find: '(error: unknown) => this.#fail(error)',
        replace: 'this.#committed',
      },
    ],
    detectors: [scheduled([{ kind: 'failingDisk', atMs: 500, durationMs: 1_000, nodes: [2], amount: 0 }])],
  },
  'last-commit-ends-first': {
    rule: '1',
    does: 'when the first of several commits ends, the runtime treats the last one as durable',
    change: [
      {
        file: engine('driver/group-commit'),
        find: 'this.#underWay.shift()',
        replace: 'this.#underWay.pop()',
      },
    ],
    // Only a slow disk has several commits under way.
    detectors: [
      scheduled([
        { kind: 'slowDisk', atMs: 500, durationMs: 1_000, nodes: [2], amount: 50 },
        { kind: 'slowDisk', atMs: 500, durationMs: 1_000, nodes: [3], amount: 50 },
      ]),
    ],
  },
  'prepare-before-promise': {
    rule: '2',
    does: 'a candidate asks for promises before its own is durable',
    change: [
      {
        file: core('proposer/proposer'),
        find: "this.#out.vote(nodeId, { kind: 'Prepare', ...message });",
        replace: "this.#out.send(nodeId, { kind: 'Prepare', ...message });",
      },
    ],
    detectors: [simulator],
  },
  'ballot-reused': {
    rule: '2',
    does: 'after a restart a proposer uses the ballot that it promised itself before',
    change: [
      {
        file: core('proposer/proposer'),
        find: "proposer.role = 'preparing';\n    proposer.ballot = ballotAbove(this.#self.nodeId, acceptor.promised, proposer.highestSeen);",
        replace:
          "proposer.role = 'preparing';\n    const isOwn = acceptor.promisedTo === this.#self.storageId && this.#state.leader.ballot < acceptor.promised;\n    proposer.ballot = isOwn ? acceptor.promised : ballotAbove(this.#self.nodeId, acceptor.promised, proposer.highestSeen);",
      },
    ],
    detectors: [{ by: 'transcript', name: 'replies-of-an-old-ballot' }],
  },
  'execution-before-disk': {
    rule: '6',
    does: 'machines execute a chosen value before it is on the disk of their node',
    change: [
      {
        file: core('state/effect-buffer'),
        find: 'this.#chosenAfter = Math.max(this.#chosenAfter, write);',
        replace: 'this.#chosenAfter = Math.min(this.#chosenAfter, write);',
      },
    ],
    detectors: [simulator],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;
