/**
 * Planted bugs in support, fortification and leases (docs/internals/protocol.md, "Leases"). Each breaks one rule in one
 * place. The attack on leases finds them, usually with the nemesis that is directed against that rule
 * (leases/nemeses.ts).
 */

import { engine, core, leases, master, probe, scheduled, type PlantedBug } from './bug.ts';

export const leaseBugs = {
  'lossy-leader-stays': {
    rule: 'master',
    does: 'a leader that loses a quarter of its packets keeps the lead',
    change: [{ file: engine('links/link-loss'), find: 'if (run > 0) link.silent++;', replace: '' }],
    detectors: [probe('lossyLeader')],
  },
  'lossy-links-move-the-lead': {
    rule: 'master',
    does: 'the lead goes round when all links lose packets',
    change: [{ file: engine('links/link-loss'), find: ' && silent <= STEADY_UP_TO', replace: '' }],
    detectors: [probe('lossEverywhere')],
  },
  'lagging-leader-stays': {
    rule: 'master',
    does: 'a leader whose machines lag keeps the lead, although another voter is current',
    change: [
      {
        file: engine('leadership/machine-lag'),
        find: 'group.outrunBy(from, repeated.has(groupIdx));',
        replace: 'continue;',
      },
    ],
    detectors: [
      scheduled([{ kind: 'laggingMachine', atMs: 500, durationMs: 6_000, nodes: [1], amount: 100 }], {
        simulatedMs: 6_500,
        operationsPerSecond: 50,
        tuning: { executeLagMs: 500 },
      }),
    ],
  },
  'own-ballot-while-bound': {
    rule: 'lease',
    does: 'a node that is bound to a leader campaigns itself',
    change: [
      {
        file: core('replica'),
        find: '    if (bond !== 0 && stands) this.#followerRole.askForWord(bond);',
        replace: '    if (bond < 0) this.#followerRole.askForWord(bond);',
      },
      {
        file: core('handlers'),
        find: "const bond = outcome === 'quorum' ? lease.bondAgainst(self) : 0;",
        replace: 'const bond = 0 as number;',
      },
      {
        file: core('acceptor/lease'),
        find: 'if (fortified !== undefined) return isOf(fortified, candidate)',
        replace:
          'if (candidate.nodeId === this.#options.self.nodeId) return 0;\n    if (fortified !== undefined) return isOf(fortified, candidate)',
      },
    ],
    detectors: [leases()],
  },
  'bond-not-kept': {
    rule: 'lease',
    does: 'a voter that has fortified a leader still makes promises to other nodes',
    change: [
      {
        file: core('acceptor/lease'),
        find: 'return isOf(fortified, candidate) ? 0 : fortified.ballot;',
        replace: 'return 0;',
      },
    ],
    detectors: [leases()],
  },
  'bond-ends-at-a-higher-word': {
    rule: 'lease',
    does: 'a bound node follows a leader at a higher ballot, whatever configuration that leader is in',
    change: [
      {
        file: core('follower'),
        find: 'if (bond !== 0 && ballot >= bond) {',
        replace: 'if (bond !== 0 && ballot < 0) {',
      },
    ],
    detectors: [leases('oldConfiguration')],
  },
  'epoch-volatile': {
    rule: 'lease',
    does: 'an epoch does not include the boot, so that support granted before a restart counts after it',
    change: [
      {
        file: core('acceptor/lease'),
        find: 'answered.storageId === held.storageId && answered.boot === held.boot && answered.epoch === held.epoch;',
        replace: 'answered.storageId === held.storageId && answered.epoch === held.epoch;',
      },
    ],
    detectors: [leases('reborn')],
  },
  'withdrawal-keeps-epoch': {
    rule: 'lease',
    does: 'support that was withdrawn and granted again continues the old epoch',
    change: [
      {
        file: master('grants'),
        find: 'if (isNew) grant.epoch = ++this.#lastEpoch;',
        replace: 'if (isNew) grant.epoch = grant.nodeId;',
      },
    ],
    detectors: [leases('renewal')],
  },
  'counted-from-the-answer': {
    rule: 'lease',
    does: 'the duration of support is counted from the receipt of the answer',
    change: [
      {
        file: master('support'),
        find: 'if (message.boot === this.#options.self.boot) this.#holdings.answer(from, message, readingMs);',
        replace:
          'this.#holdings.sending(message.seq, readingMs);\n      if (message.boot === this.#options.self.boot) this.#holdings.answer(from, message, readingMs);',
      },
    ],
    detectors: [leases('slowAnswers')],
  },
  'counted-from-a-later-heartbeat': {
    rule: 'lease',
    does: 'the duration of support is counted from the last heartbeat, even if an earlier one was answered',
    change: [
      {
        file: master('holdings'),
        find: 'const untilMs = sentMs + countedMs(durationMs, this.#driftPpm) - this.#slackMs;',
        replace:
          'const untilMs = Math.max(...this.#sent.values()) + countedMs(durationMs, this.#driftPpm) - this.#slackMs;',
      },
    ],
    detectors: [leases('slowAnswers')],
  },
  'drift-not-applied': {
    rule: 'lease',
    does: 'the supported node counts on the full duration that was granted, without a margin for drift',
    change: [
      {
        file: master('drift'),
        find: 'return (durationMs * (1 - rho)) / (1 + rho);',
        replace: 'return durationMs + 0 * rho;',
      },
    ],
    detectors: [leases('expiry')],
  },
  'drift-applied-once': {
    rule: 'lease',
    does: 'the drift bound is applied to only one of the two clocks',
    change: [
      {
        file: master('drift'),
        find: 'return (durationMs * (1 - rho)) / (1 + rho);',
        replace: 'return durationMs * (1 - rho);',
      },
    ],
    detectors: [leases('expiry')],
  },
  'no-wait-after-a-restart': {
    rule: 'lease',
    does: 'a node makes promises immediately after a restart',
    change: [
      {
        file: master('support'),
        find: 'wasClean ? startMs : startMs + record.longestMs',
        replace: 'startMs + (wasClean ? 0 : 0)',
      },
    ],
    detectors: [leases('restart')],
  },
  'wait-of-the-configured-duration': {
    rule: 'lease',
    does: 'a restarted node waits for the duration that it would grant now, not for the longest that it granted',
    change: [
      {
        file: master('support'),
        find: 'wasClean ? startMs : startMs + record.longestMs',
        replace: 'wasClean ? startMs : startMs + durationMs',
      },
    ],
    detectors: [leases('restart')],
  },
  'clean-stop-without-asking': {
    rule: 'lease',
    does: 'a node that stops cleanly does not wait until nobody counts on its support',
    change: [
      {
        file: master('support'),
        find: "if (this.#stopping !== 'dropping' || this.#grants.supported.length > 0) return;",
        replace: "if (this.#stopping !== 'dropping') return;",
      },
    ],
    detectors: [leases('cleanStop')],
  },
  'clean-stop-within-the-wait': {
    rule: 'lease',
    does: 'a stop during the wait after an unclean start counts as clean',
    change: [
      {
        file: master('support'),
        find: 'if (readingMs < this.restartUntilMs) return;',
        replace: 'if (readingMs < 0) return;',
      },
    ],
    detectors: [leases('cleanStopWithinWait')],
  },
  'dropped-support-counted': {
    rule: 'lease',
    does: 'an answer counts although its support was dropped while it was under way',
    change: [
      {
        file: master('holdings'),
        find: 'if (epoch === 0 || this.#wasDropped(from, epoch)) return;',
        replace: 'if (epoch === 0) return;',
      },
    ],
    detectors: [leases('lateAnswers')],
  },
  'release-outlives-fortification': {
    rule: 'lease',
    does: 'the release of a ballot also frees members that have fortified a later one',
    change: [
      {
        file: core('acceptor/lease'),
        find: 'if (fortified?.nodeId !== ballotNode(ballot) || ballot < fortified.ballot) return;',
        replace: 'if (fortified?.nodeId !== ballotNode(ballot)) return;',
      },
    ],
    detectors: [leases('lateRelease')],
  },
  'release-for-a-later-promise': {
    rule: 'lease',
    does: 'the release of a ballot also ends the wait after a restart for a later ballot',
    change: [
      {
        file: core('acceptor/lease'),
        find: 'if (ballot === acceptor.promised && isTold(acceptor.promisedTo)) lease.released = ballot;',
        replace:
          'if (ballotNode(ballot) === ballotNode(acceptor.promised)) lease.released = acceptor.promised;',
      },
    ],
    detectors: [leases('lateReleaseAfterRestart')],
  },
  'old-configuration-only': {
    rule: 'lease',
    does: 'a lease does not need a quorum of the proposed configuration',
    change: [
      {
        file: core('acceptor/lease'),
        find: 'return proposer.proposed === undefined ? [configuration] : [configuration, proposer.proposed];',
        replace: 'return [configuration, ...(proposer.proposed === undefined ? [] : [])];',
      },
    ],
    detectors: [leases('rebinding')],
  },
  'lease-before-ready': {
    rule: 'lease',
    does: 'a new leader serves lease reads before it has got anything chosen',
    change: [
      {
        file: core('replica'),
        find: 'return this.#pipeline.isReady && this.#lease.isHeld(readingMs) ? chosenUpTo : 0;',
        replace: 'return this.#lease.isHeld(readingMs) ? chosenUpTo : 0;',
      },
      {
        file: core('acceptor/lease'),
        find: 'if (proposer.next <= proposer.recoveredUpTo) return false;',
        replace: '',
      },
    ],
    detectors: [leases()],
  },
  'cached-reading': {
    rule: 'lease',
    does: 'the lease is checked with the clock reading of the last turn',
    change: [
      {
        file: core('replica'),
        find: 'holdsLease(readingMs: number): boolean {\n    return this.#lease.isHeld(readingMs);',
        replace:
          'holdsLease(readingMs: number): boolean {\n    return this.#lease.isHeld(Math.min(readingMs, this.state.nowMs));',
      },
    ],
    detectors: [leases()],
  },
  'fortified-at-promise': {
    rule: 'lease',
    does: 'a candidate is fortified as soon as it receives a promise',
    change: [
      {
        file: core('handlers'),
        find: "      if (reply.verdict === 'promised') out.vote(from.nodeId, reply);\n      else out.send(from.nodeId, reply);\n      if (reply",
        replace:
          "      if (reply.verdict === 'promised') {\n        out.vote(from.nodeId, reply);\n        if (lease.fortify(from, message.ballot)) lease.answer(from, message.ballot);\n      } else out.send(from.nodeId, reply);\n      if (reply",
      },
    ],
    detectors: [leases('candidateDies')],
  },
  'never-releases': {
    rule: 'lease',
    does: 'a leader that steps down does not release its ballot',
    change: [
      {
        file: core('acceptor/lease'),
        find: '    if (!this.isOn || ballot === 0) return undefined;\n    lease.unreleased = 0;',
        replace: '    if (ballot !== -1) return undefined;\n    lease.unreleased = 0;',
      },
    ],
    detectors: [leases('dropped')],
  },
  'forlorn-leader-stays': {
    rule: 'lease',
    does: 'a leader without a lease or a quorum never steps down',
    change: [
      {
        file: core('replica'),
        find: "if (this.#lease.isForlorn()) this.#leaderRole.stepDown('no lease, and no quorum confirmed the ballot');",
        replace: '',
      },
    ],
    detectors: [leases('forlorn')],
  },
  'one-way-link-keeps-support': {
    rule: 'lease',
    does: 'a node that hears nobody is still supported',
    change: [
      {
        file: master('grants'),
        find: 'if (this.#open && readingMs - grant.heardMs <= this.#durationMs) this.#extend(grant, readingMs);',
        replace: 'if (this.#open) this.#extend(grant, readingMs);',
      },
    ],
    detectors: [leases('oneWay')],
  },
  'answer-of-another-boot': {
    rule: 'lease',
    does: 'an answer to a heartbeat of an earlier process counts',
    change: [
      {
        file: master('support'),
        find: 'if (message.boot === this.#options.self.boot) this.#holdings.answer(from, message, readingMs);',
        replace: 'this.#holdings.answer(from, message, readingMs);',
      },
    ],
    detectors: [leases('oldAnswers')],
  },
  'release-ends-with-a-new-leader': {
    rule: 'progress',
    does: 'a former leader stops repeating its Release when it follows the new one',
    change: [
      {
        file: core('acceptor/lease'),
        find: '? this.#others().filter((nodeId) => waiting.has(nodeId) && alive.has(nodeId))',
        replace: '? [...alive].slice(0, 0)',
      },
    ],
    detectors: [{ by: 'transcript', name: 'bug-new-leader-out-of-reach' }, probe('cutOffFromNewLeader')],
  },
  'chosen-not-repeated': {
    rule: 'lease',
    does: 'in a quiet group, the leader announces only once what is chosen',
    change: [
      {
        file: core('proposer/replication'),
        find: 'if (!this.#isTold(nodeId)) this.#sendSuccess(nodeId);',
        replace: '',
      },
    ],
    detectors: [leases('quiet')],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;

export type LeaseBug = keyof typeof leaseBugs;

/** Planted bugs in the record of who holds the lease, the master (docs/master.md). */
export const masterBugs = {
  'stray-record-taken': {
    rule: 'master',
    does: 'the record of a deposed leader counts even if it comes after that of its successor',
    change: [
      {
        file: master('master-state-machine'),
        find: 'if (before !== undefined && record.ballot <= before.ballot) return false;',
        replace: '',
      },
    ],
    detectors: [{ by: 'masters', check: 'inOrder' }],
  },
  'record-kept-for-another-ballot': {
    rule: 'master',
    does: 'a leader proposes the record of its first reign again at a later ballot',
    change: [
      {
        file: engine('group/replica-options'),
        find: 'payload: encodeMasterRecord(record)',
        replace: 'payload: ((lease as { kept?: Uint8Array }).kept ??= encodeMasterRecord(record))',
      },
    ],
    detectors: [{ by: 'masters', check: 'again' }],
  },
} as const satisfies Readonly<Record<string, PlantedBug>>;
