/** Planted bugs in reads that miss something (docs/requests.md, "What a read sees"), and in keeping groups apart. */

import { core, engine, scheduled, services, simulator, threeVoters, type PlantedBug } from './bug.ts';

/** A busy group. Faults isolate, pause and slow down its leader. */
const leased = { voters: 3, learners: 0, groups: 1, simulatedMs: 6_000, operationsPerSecond: 200 } as const;
/** Support, and therefore leases, expire soon. */
const quick = { heartbeatIntervalMs: 20, electionTimeoutMs: 110, maxPending: 10_000 } as const;

/**
 * Node 1 is paused, and if it led, a successor acknowledges writes meanwhile. It is also cut off, so that it does not
 * hear of the successor before it handles the reads that have waited for it.
 */
const pausedLeader = scheduled([
  { kind: 'partition', atMs: 500, durationMs: 1_400, nodes: [1], amount: 1 },
  { kind: 'pause', atMs: 500, durationMs: 1_200, nodes: [1], amount: 0 },
]);

export const readBugs = {
  'nearby-read-goes-back': {
    rule: 'reads',
    does: 'a replica answers a read from nearby before it has what the handle has written or seen',
    change: [
      {
        file: services('machines/nearby'),
        find: 'if (executor.executedUpTo < instanceId) {',
        replace: 'if (false) {',
      },
    ],
    detectors: [{ by: 'bytes', given: { voters: 3, learners: 0, groups: 1 } }],
  },
  'empty-member-refuses-reads': {
    rule: 'reads',
    does: 'an empty replica refuses reads, although no peer has said that its node is not a member',
    change: [
      {
        file: engine('group/group'),
        find: '|| this.membership.without !== undefined\n',
        replace:
          '|| (forProposal ? this.membership.without !== undefined : this.membership.awaitsAddition)\n',
      },
    ],
    detectors: [
      scheduled([{ kind: 'partition', atMs: 0, durationMs: 1_000, nodes: [1], amount: 1 }], { groups: 2 }),
    ],
  },
  'removed-node-reads': {
    rule: 'reads',
    does: 'a node that was removed answers reads that need no other node',
    change: [
      {
        file: engine('requests/reads'),
        find: "if (group.membership.hasLeft) return this.fail(read, this.#error('NOT_A_MEMBER', {}));",
        replace: '',
      },
    ],
    detectors: [
      threeVoters({
        spares: 1,
        simulatedMs: 2_000,
        operationsPerSecond: 100,
        faults: { kinds: ['removeMember'], everyMs: 300 },
      }),
    ],
  },
  'read-unconfirmed': {
    rule: 'reads',
    does: 'a leader serves a read without confirming that it still leads',
    change: [
      {
        file: core('requests/read-index'),
        find: 'if (!this.#isQuorum(round.acks)) {',
        replace: 'if (round.index < 0) {',
      },
    ],
    detectors: [{ by: 'transcript', name: 'bug-read-confirmed-by-others' }],
  },
  'read-confirmed-by-unbound-disk': {
    rule: 'reads',
    does: 'a disk that only a proposed change binds confirms a read in place of the disk that it replaces',
    change: [
      {
        file: core('requests/read-index'),
        find: 'if (mayVote(configuration, ack)) votes.add(ack.nodeId);',
        replace: 'if (this.#configurations().some((each) => mayVote(each, ack))) votes.add(ack.nodeId);',
      },
    ],
    detectors: [
      { by: 'model', scenario: 'read-wiped' },
      { by: 'transcript', name: 'bug-read-confirmed-by-new-disk' },
    ],
  },
  'read-ignores-askers-promise': {
    rule: 'reads',
    does: 'the node that asks for a read index counts in the quorum, although it has promised a higher ballot',
    change: [
      {
        file: core('requests/read-index'),
        find: 'if (promised <= this.#state.proposer.ballot && ',
        replace: 'if (promised < Infinity && ',
      },
    ],
    detectors: [
      { by: 'model', scenario: 'read-removed' },
      { by: 'transcript', name: 'read-asker-has-promised-more' },
    ],
  },
  'read-counts-any-asker': {
    rule: 'reads',
    does: 'the node that asks for a read index counts in the quorum, whatever disk it has',
    change: [
      {
        file: core('requests/read-index'),
        find: 'this.#isQuorum([via, ...acks])',
        replace:
          'this.#isQuorum([...this.#state.configuration.members.filter(({ nodeId }) => nodeId === via.nodeId), ...acks])',
      },
    ],
    detectors: [{ by: 'model', scenario: 'read-wiped' }],
  },
  'read-before-execution': {
    rule: 'reads',
    does: 'a read is answered before the node has executed up to its index',
    change: [
      {
        file: engine('requests/reads'),
        find: 'if (group.executor.executedUpTo >= instanceId) this.#query(read);',
        replace: 'if (instanceId > 0) this.#query(read);',
      },
    ],
    detectors: [simulator],
    sample: true,
  },
  'read-before-own-instance': {
    rule: 'reads',
    does: 'a new leader serves reads before an instance of its own reign is executed',
    change: [
      {
        file: core('proposer/pipeline'),
        find: "return proposer.role === 'leader' && proposer.readyAt > 0 && executedUpTo >= proposer.readyAt;",
        replace: "return proposer.role === 'leader' && executedUpTo >= 0;",
      },
    ],
    detectors: [{ by: 'transcript', name: 'bug-read-before-own-instance' }],
  },
  'read-within-instance': {
    rule: 'reads',
    does: 'a query runs between two operations of one instance',
    change: [
      {
        file: engine('execution/executor'),
        find: 'if (this.#next === 0 && this.#queries.waiting > 0)',
        replace: 'if (this.#queries.waiting > 0)',
      },
    ],
    detectors: [
      {
        by: 'simulator',
        // Only one operation is executed per turn, so that reads arrive while an instance is half executed.
        given: {
          faults: false,
          simulatedMs: 8_000,
          operationsPerSecond: 200,
          tuning: { executeSliceCount: 1 },
        },
      },
    ],
  },
  'read-names-too-little': {
    rule: 'reads',
    does: 'a read names the last instance that its node has executed, although the state of its machine is ahead',
    change: [
      {
        file: engine('execution/executor'),
        find: 'const instanceId = Math.max(this.#executedUpTo, this.#records.of(smId).containsUpTo);',
        replace: 'const instanceId = this.#executedUpTo;',
      },
    ],
    detectors: [
      threeVoters({
        simulatedMs: 5_000,
        durable: 1,
        operationsPerSecond: 80,
        faults: {
          kinds: ['crash', 'crashAtCommit', 'restartTwice', 'powerLoss', 'slowDisk'],
          everyMs: 300,
        },
      }),
    ],
  },
  'read-joins-a-round': {
    rule: 'reads',
    does: 'a read that arrives during a round of confirmation shares its index',
    change: [
      {
        file: core('requests/read-index'),
        find: '    reader.waiting = appended(reader.waiting, readId);',
        replace:
          '    const { round } = reader;\n    if (round === undefined) reader.waiting = appended(reader.waiting, readId);\n    else (round.local as number[]).push(readId);',
      },
    ],
    detectors: [{ by: 'transcript', name: 'bug-read-round-too-early' }],
  },
  'read-takes-an-earlier-answer': {
    rule: 'reads',
    does: "the leader's answer also serves reads that arrived after the request",
    change: [
      {
        file: core('requests/read-index'),
        find: 'if (readId < requestId) this.#out.read(',
        replace: 'this.#out.read(',
      },
    ],
    detectors: [{ by: 'transcript', name: 'reads-overlap' }],
  },
  'lease-read-before-execution': {
    rule: 'reads',
    does: 'a lease read is answered before its node has executed everything that it knows to be chosen',
    change: [
      {
        file: engine('requests/reads'),
        find: 'else this.#serveAt(read, index);',
        replace: 'else this.#query(read);',
      },
    ],
    // The followers are a quorum, so the leader knows of chosen values long before its disk has them.
    detectors: [scheduled([{ kind: 'slowDisk', atMs: 500, durationMs: 1_400, nodes: [1], amount: 50 }])],
  },
  'lease-read-before-own-instance': {
    rule: 'reads',
    does: 'a new leader serves lease reads before an instance of its own reign is executed',
    change: [
      {
        file: core('replica'),
        find: 'return this.#pipeline.isReady && this.#lease.isHeld(readingMs) ? chosenUpTo : 0;',
        replace: 'return this.#lease.isHeld(readingMs) ? chosenUpTo : 0;',
      },
    ],
    // The followers have not heard what node 1 got chosen last, and their disks take long over the first instance of
    // its successor.
    detectors: [
      {
        ...scheduled(
          [
            { kind: 'isolateLeader', atMs: 700, durationMs: 1_200, nodes: [0], amount: 1 },
            { kind: 'slowDisk', atMs: 700, durationMs: 1_200, nodes: [2], amount: 40 },
            { kind: 'slowDisk', atMs: 700, durationMs: 1_200, nodes: [3], amount: 40 },
          ],
          { tuning: { ...quick, announceDelayMs: 50 } },
        ),
        calls: [
          { kind: 'write', atMs: 695, nodeId: 1 },
          ...Array.from(
            { length: 100 },
            (_, i) => ({ kind: 'lease', atMs: 800 + 3 * i, nodeId: 2 + (i % 2) }) as const,
          ),
        ],
      },
    ],
  },
  'lease-looked-at-early': {
    rule: 'reads',
    does: 'the lease is checked with a clock reading from before the read arrived',
    change: [
      {
        file: engine('group/group'),
        find: 'this.#inTurn = true;',
        replace:
          'this.#inTurn = true;\n    Object.assign(this, { lookedMs: this.#shared.clock.monotonicMs() });',
      },
      {
        file: engine('requests/reads'),
        find: 'replica.leaseIndex(liveness.leaseReading())',
        replace:
          'replica.leaseIndex(Math.min(liveness.leaseReading(), (this.#parts.group as unknown as { lookedMs: number }).lookedMs))',
      },
    ],
    // The group must have no turn between the pause and the read, since that would renew the reading. So it is idle,
    // and no earlier call waits for node 1.
    detectors: [
      {
        ...pausedLeader,
        calls: [
          { kind: 'write', atMs: 1_200, nodeId: 2 },
          { kind: 'lease', atMs: 1_500, nodeId: 1 },
        ],
      },
    ],
  },
  'lease-through-sleep': {
    rule: 'reads',
    does: 'a machine that slept serves reads by the lease that it held before',
    change: [
      {
        file: engine('peers/liveness'),
        find: 'leaseReading(): number {\n    this.#noticeSleep();',
        replace: 'leaseReading(): number {',
      },
    ],
    detectors: [
      {
        by: 'simulator',
        given: { ...leased, tuning: quick, faults: { kinds: ['suspend'], everyMs: 400 } },
      },
    ],
  },
  'bounded-by-the-answer': {
    rule: 'reads',
    does: 'the age of an index is counted from its answer, not from its request',
    change: [
      {
        file: engine('requests/reads'),
        find: 'this.#last = { index: instanceId, asked: round.asked };',
        replace: 'this.#last = { index: instanceId, asked: this.#parts.leaseClock.moment() };',
      },
    ],
    // The answers to node 2 take long, while the others go on writing.
    detectors: [
      scheduled(
        [
          { kind: 'delay', atMs: 300, durationMs: 1_600, nodes: [1, 2], amount: 300 },
          { kind: 'delay', atMs: 300, durationMs: 1_600, nodes: [3, 2], amount: 300 },
        ],
        { tuning: {} },
      ),
    ],
  },
  'bounded-without-age': {
    rule: 'reads',
    does: 'a bounded read is served at the last known index, however old it is',
    change: [
      {
        file: engine('requests/reads'),
        find: 'if (ageMs > ms * (1 - limits.maxClockDriftPpm / 1_000_000)) return false;',
        replace: 'if (ageMs * ms < 0 * limits.maxClockDriftPpm) return false;',
      },
    ],
    detectors: [simulator],
    sample: true,
  },
  'bounded-through-sleep': {
    rule: 'reads',
    does: 'the age of an index does not include the time that the machine slept',
    change: [
      {
        file: engine('requests/reads'),
        find: 'return uptimeMs - asked.uptimeMs - ageMs <= SLEEP_SLACK_MS;',
        replace: 'return uptimeMs >= asked.uptimeMs - SLEEP_SLACK_MS;',
      },
    ],
    detectors: [{ by: 'simulator', given: { ...leased, faults: { kinds: ['suspend'], everyMs: 300 } } }],
  },
  'session-does-not-wait': {
    rule: 'reads',
    does: 'a session read is answered before the node has executed what the session saw',
    change: [
      {
        file: engine('requests/reads'),
        find: 'return this.#serveAt(read, seen);',
        replace: 'return this.#query(read);',
      },
    ],
    detectors: [simulator],
  },
  'session-of-another-life': {
    rule: 'reads',
    does: 'a session read is answered by another incarnation of the group',
    change: [
      {
        file: engine('api/consistency'),
        find: 'if (group.historyId === 0 || gid === group.historyId) return;',
        replace: 'if (group.historyId >= 0 || gid === group.historyId) return;',
      },
      {
        file: engine('requests/reads'),
        find: 'if (read.historyId !== 0 && read.historyId !== group.view.historyId)',
        replace: 'if (read.historyId < 0)',
      },
    ],
    detectors: [simulator],
  },
  'hung-disk-lends-life': {
    rule: 'progress',
    does: 'a node whose disk hangs continues to send heartbeats',
    change: [
      {
        file: engine('peers/liveness'),
        find: 'if (connected.length === 0 || !this.isBeating) return;',
        replace: 'if (connected.length === 0 || this.#silent) return;',
      },
    ],
    detectors: [
      {
        by: 'simulator',
        given: {
          ...leased,
          operationsPerSecond: 5,
          simulatedMs: 20_000,
          tuning: quick,
          faults: { kinds: ['hangLeader'], everyMs: 3_000 },
        },
      },
    ],
  },
  'wrong-group': {
    rule: 'groups',
    does: 'a group accepts messages that belong to another group',
    change: [
      {
        file: core('replica'),
        find: 'const isForeign = historyId !== 0 && mine !== 0 && historyId !== mine;',
        replace: 'const isForeign = historyId < 0 && historyId !== mine;',
      },
    ],
    detectors: [
      scheduled([{ kind: 'straying', atMs: 200, durationMs: 1_700, nodes: [1, 2, 3], amount: 0.3 }], {
        groups: 2,
        operationsPerSecond: 60,
      }),
      simulator,
    ],
  },
  'reading-of-the-clock-kept': {
    rule: 'reads',
    does: 'one clock reading is used for reads that arrive after it',
    change: [
      {
        file: engine('peers/lease-clock'),
        find: 'this.#readingMs ??= this.#read();',
        replace: 'this.#readingMs = (this as { keptMs?: number }).keptMs ??= this.#read();',
      },
    ],
    detectors: [pausedLeader],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;
