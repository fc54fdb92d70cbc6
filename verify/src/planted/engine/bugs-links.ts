/** Bugs by which a narrow link turns one burst into lasting trouble. */

import type { Burst } from '../../trouble/burst.ts';
import { stallEverywhere, type PoorLinks } from '../../trouble/poor-links.ts';
import { bug, core, engine, probe, type PlantedBug } from '../bug.ts';

/** What the bug does not need is as plain as possible, and short. */
const plain = {
  groups: 4,
  mbit: 10,
  roundTripMs: 100,
  electionTimeoutMs: 1_000,
  busyMs: 4_000,
  writer: 1,
  hardship: 'none',
} as const;

const by = (given: Partial<Burst>, does: string, file: string, find: string, replace: string): PlantedBug =>
  bug(
    'trouble',
    does,
    { by: 'trouble', cause: 'burst', given: { ...plain, ...given } },
    { file, find, replace },
  );

const byPoorLinks = (
  given: Partial<PoorLinks>,
  does: string,
  file: string,
  find: string,
  replace: string,
): PlantedBug => bug('trouble', does, { by: 'trouble', cause: 'poorLinks', given }, { file, find, replace });

const KiB = 1024;
/** So long a queue that everything waits in one line. A detector travels as JSON, which has no Infinity. */
const ONE_LINE_MS = 60_000;
const link = engine('links/link');
const comparison = engine('links/link-comparison');
const roundTrips = engine('links/round-trips');
const sendWindow = engine('links/send-window');

export const linkBugs = {
  'small-values-before-heartbeats': by(
    { groups: 16, valueBytes: 4 * KiB, mbit: 2 },
    'any number of small values shares the connection of the heartbeats',
    sendWindow,
    'return this.#channels.consensus.inFlight + bytes <= (isShared ? BYTES_MIN : this.#consensusBytes);',
    'return true;',
  ),
  'bulk-without-a-window': by(
    { queueMs: ONE_LINE_MS },
    "large values fill the router's queue, in which heartbeats wait, too",
    sendWindow,
    'return bulk.inFlight < BYTES_MIN || ',
    'return true || ',
  ),
  'window-shorter-than-a-round-trip': by(
    { electionTimeoutMs: 250, roundTripMs: 160, mbit: 20 },
    'a short election timeout limits the window of a long link',
    sendWindow,
    'return GAIN * this.#baseMs + ',
    'return Math.min(GAIN * this.#baseMs, 0.45 * this.#limits.electionTimeoutMs) + ',
  ),
  'full-link-counts-as-lossy': by(
    { electionTimeoutMs: 250, mbit: 2, valueBytes: 200 * KiB, queueMs: ONE_LINE_MS },
    'a leader gives up because its own values delay the answers to its heartbeats',
    engine('links/link-quality'),
    ' && !this.#parts.isSendingBulk(nodeId)',
    ' && nodeId > 0',
  ),
  'busy-peer-counts-as-down': by(
    { hardship: 'narrows', queueMs: ONE_LINE_MS, mbit: 2, roundTripMs: 300 },
    'a peer whose heartbeats are late is down, although its data keeps arriving',
    engine('peers/liveness'),
    'this.support.prolong(from, peer.dataMs);',
    '',
  ),
  'leader-gives-up-on-a-congested-link': by(
    { hardship: 'narrows', queueMs: ONE_LINE_MS, mbit: 2, roundTripMs: 300 },
    'a leader steps down because the answers of its followers wait behind data',
    core('acceptor/lease'),
    'if (this.#areAnswersQueued) this.confirmed();',
    '',
  ),
  'values-repeated-under-way': by(
    {},
    'a value is sent again while its first copy is on its way',
    link,
    'if (spans.length === 0) return groupMessage;',
    'if (spans.length >= 0) return groupMessage;',
  ),
  'proposals-repeated-before-their-answer': by(
    { writer: 2, valueBytes: 4_096 * KiB },
    "a follower forwards a proposal again while the leader's Accept for it is on its way",
    link,
    'const isComing = isReceiving(',
    'const isComing = false && isReceiving(',
  ),
  'chosen-overtakes-its-values': by(
    { valueBytes: 200 * KiB, writer: 2 },
    'a follower hears what is chosen before it has the values, and asks for them',
    link,
    'if (values === 0) return this.#followsAccepts(groupMessage);',
    'if (values === 0) return false;',
  ),
  'groups-take-no-turns': by(
    { groups: 16, valueBytes: 1_024 * KiB, busyMs: 8_000 },
    'a write waits for the large values of all other groups',
    engine('links/lanes'),
    'lane.turnBytes = Math.min(item.bytes, TURN_BYTES);\n    lane.finish = start + lane.turnBytes;',
    'lane.turnBytes = item.bytes;\n    lane.finish = start;',
  ),
  'lost-fragment-stays-lost': by(
    { hardship: 'lossy', valueBytes: 4_096 * KiB },
    'one lost fragment makes a whole value be sent again',
    link,
    'if (isSkipped) {',
    'if (false) {',
  ),
  'pages-asked-for-under-way': by(
    { hardship: 'node returns', valueBytes: 1_024 * KiB, mbit: 2, busyMs: 8_000 },
    'a node that catches up asks again for a page that is on its way',
    core('learner/learner'),
    "this.#links.isReceiving(ask.peer, 'SendLearnValue')",
    'ask.peer < 0',
  ),
  'campaign-ends-before-its-reports': by(
    { hardship: 'leader dies', valueBytes: 1_024 * KiB, mbit: 2, busyMs: 8_000 },
    'a candidate gives up while the reports that it has asked for are on their way',
    core('proposer/proposer'),
    "this.#links.isReceiving(peer, 'PrepareReply')",
    'peer < 0',
  ),
  'leader-behind-full-links-stays': byPoorLinks(
    { fault: 'throttled port' },
    'a leader that cannot send its values keeps the lead, although the other voters could send them',
    comparison,
    'this.#links.poor.filter(',
    'this.#links.poor.filter((it) => it.isStuck).filter(',
  ),
  'equal-ports-move-the-lead': byPoorLinks(
    { fault: 'all ports throttled' },
    'a leader gives up in favour of voters whose links are no faster',
    comparison,
    'const FASTER = 1.5;',
    'const FASTER = 0.5;',
  ),
  'failed-probe-outlives-the-rate': byPoorLinks(
    {
      fault: 'wrong MTU during a burst',
      voters: 3,
      electionTimeoutMs: 2_000,
      roundTripMs: 30,
      mbit: 10,
      valueBytes: 100 * KiB,
    },
    'a leader whose links get stuck keeps the lead, because the voters have failed a probe at its earlier rate',
    comparison,
    'isStuck ? this.#resultsForStuck : this.#results',
    'isStuck ? this.#results : this.#results',
  ),
  'stall-everywhere-moves-the-lead': byPoorLinks(
    stallEverywhere,
    'a leader gives up because of a probe that has passed when a stall of all links ended',
    comparison,
    'const ANSWER_TIMEOUTS = 3;',
    'const ANSWER_TIMEOUTS = 0;',
  ),
  'own-values-move-the-lead': byPoorLinks(
    { fault: 'own values' },
    'a leader gives up, although its values would have to cross the same links to the next leader',
    comparison,
    'this.#remoteShare(link) > LARGE_SHARE',
    '!(this.#remoteShare(link) > LARGE_SHARE)',
  ),
  'few-remote-calls-move-the-lead': byPoorLinks(
    { fault: 'mostly own values' },
    'a leader gives up during an import of its own program, because another node makes small calls',
    engine('links/value-sources'),
    'this.#balance.value > OWN_WEIGHT',
    'this.#balance.value !== OWN_WEIGHT',
  ),
  'short-delay-moves-the-preferred-leader': bug(
    'trouble',
    'a few seconds of latency move the lead to a node with a lower priority',
    probe('preferredLeader'),
    { file: roundTrips, find: 'const LASTING_TIMEOUTS = 12;', replace: 'const LASTING_TIMEOUTS = 0;' },
  ),
  'preferred-leader-gets-used-to-a-delay': bug(
    'trouble',
    'a lasting delay counts as normal before the leader with the highest priority may give up',
    probe('preferredLeaderOnLongRoute'),
    { file: roundTrips, find: 'LASTING_TIMEOUTS + 10;', replace: '10;' },
  ),
  'idle-leader-misses-its-stuck-links': bug(
    'trouble',
    'a leader that no large value reaches keeps the lead',
    probe('leaderWithoutBulk'),
    { file: comparison, find: 'if (nodeIds.length === 0)', replace: 'if (nodeIds.length < 0)' },
  ),
  'released-ballot-followed-again': bug(
    'trouble',
    'a late Accept makes a node follow a leader that has given up',
    { by: 'model', scenario: 'rivals' },
    {
      file: core('follower'),
      find: 'if (ballot === leader.ballot && from.storageId === leader.releasedBy) return false;',
      replace: '',
    },
  ),
  'queue-in-the-network-goes-unseen': bug(
    'trouble',
    'a leader keeps the lead because its values wait in the network, and not in its lanes',
    probe('lateLeader'),
    { file: link, find: 'isWaiting: this.#isLate,', replace: 'isWaiting: false,' },
  ),
  'longer-routes-move-the-lead': bug(
    'trouble',
    'a leader gives up in favour of voters whose answers are just as late',
    probe('lateEverywhere'),
    { file: comparison, find: '.isOftenLate(nodeId)', replace: '.isOftenLate(-nodeId)' },
  ),
  'voter-stays-behind-a-stuck-link': byPoorLinks(
    { fault: 'wrong MTU of one link' },
    'a leader keeps the lead while all calls at one voter fail, although another leader would reach that voter',
    engine('group/leading/poor-links'),
    'this.#votersAmong(stuck).length > 0',
    'this.#votersAmong(stuck).length < 0',
  ),
  'unreachable-voter-moves-the-lead': byPoorLinks(
    { fault: 'wrong MTU of a follower', voters: 5 },
    'a leader gives up because of a voter that no other leader would reach either',
    engine('group/leading/poor-links'),
    'reached.includes(nodeId)',
    'first !== nodeId && reached.length > 0',
  ),
  'successor-waits-for-a-stuck-link': byPoorLinks(
    { fault: 'wrong MTU', roundTripMs: 30 },
    "the candidates wait to learn the log over the old leader's stuck links",
    engine('group/leading/poor-links'),
    '?.ballot === this.#leadership.view.ballot',
    '?.ballot === -1',
  ),
} satisfies Record<string, PlantedBug>;
