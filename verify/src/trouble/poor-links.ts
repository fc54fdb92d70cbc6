/** A cause of trouble: links that pass the leader's heartbeats, but not its values. */

import { violated } from '@gaios/testkit-base/internal';
import type { TroubleRun } from './run.ts';

const KiB = 1024;

/** With these faults, the other voters would do better than node 1. With the rest, nobody would. */
const OF_THE_LEADER = [
  'throttled port',
  'wrong MTU',
  'wrong MTU of one link',
  'wrong MTU during a burst',
] as const;
export const linkFaults = [
  ...OF_THE_LEADER,
  'all ports throttled',
  'own values',
  'mostly own values',
  'wrong MTU of a follower',
] as const;

/** The directions in which a fault loses large packets. */
const LOSES: Partial<Record<PoorLinks['fault'], (from: number, to: number) => boolean>> = {
  'wrong MTU': (from) => from === 1,
  'wrong MTU during a burst': (from) => from === 1,
  'wrong MTU of one link': (from, to) => from === 1 && to === 2,
  'wrong MTU of a follower': (_, to) => to === 3,
};

export interface PoorLinks {
  readonly fault: (typeof linkFaults)[number];
  readonly voters: number;
  readonly groups: number;
  readonly electionTimeoutMs: number;
  /** Between the followers. The leader is nearer to each of them, so its answers come first in an election. */
  readonly roundTripMs: number;
  /** The rate of a throttled port. */
  readonly mbit: number;
  readonly valueBytes: number;
  /**
   * For this many election timeouts, all links stall during a burst. It is never drawn, because such a stall can move the
   * lead if it ends during the voters' first probe.
   */
  readonly stallTimeouts: number;
}

const PATIENT = { timeoutMs: 600_000 };
/** More than the consensus channel ever takes. */
const BULK_BYTES = 300 * KiB;
/** The offered load, as a multiple of the rate of a throttled port. */
const LOAD = 1.2;
/** A burst that lasts this long makes the leader ask its voters for a probe. */
const BURST = { timeouts: 4, roundTrips: 12 };
/** The leader watches its links, a voter probes, and the others elect. */
const FAIL_OVER = { timeouts: 8, roundTrips: 40, slackMs: 3_000 };

/** A stall that ends while the voters probe for a leader whose links are stuck. */
export const stallEverywhere: PoorLinks = {
  fault: 'all ports throttled',
  voters: 3,
  groups: 1,
  electionTimeoutMs: 1_000,
  roundTripMs: 2,
  mbit: 5,
  valueBytes: 30 * KiB,
  stallTimeouts: 4.5,
};

const drawPoorLinks = ({ random }: TroubleRun): PoorLinks => ({
  fault: random.pick(linkFaults),
  voters: random.pick([3, 3, 5]),
  groups: random.pick([1, 1, 4]),
  electionTimeoutMs: random.pick([250, 500, 1_000, 1_000]),
  roundTripMs: random.pick([2, 30, 100]),
  mbit: random.pick([5, 10, 20]),
  valueBytes: random.pick([30 * KiB, 100 * KiB, BULK_BYTES]),
  stallTimeouts: 0,
});

export const poorLinks = async (run: TroubleRun, given: Partial<PoorLinks> = {}): Promise<void> => {
  const plan = { ...drawPoorLinks(run), ...given };
  const hasBurst = plan.fault === 'wrong MTU during a burst' || plan.stallTimeouts > 0;
  // The large values of several groups would fill the throttled ports for longer than the checker waits.
  if (hasBurst) plan.groups = 1;
  const { fault, voters, groups, electionTimeoutMs, roundTripMs } = plan;
  run.tell(JSON.stringify(plan));
  run.tally.count(fault);
  const tuning = { electionTimeoutMs, heartbeatIntervalMs: electionTimeoutMs / 10 };
  await run.start({ voters, groupCount: groups, node: { tuning } });
  const { cluster, wires } = run;
  const [leader, others] = [cluster.node(1), cluster.nodeIds.slice(1)];
  cluster.network.setBehaviour({ delayMs: [roundTripMs / 2, roundTripMs / 2] });
  for (const other of others)
    cluster.network.setLink(1, other, { delayMs: [roundTripMs / 4, roundTripMs / 4] });
  const port = { bytesPerMs: plan.mbit * 125, queueMs: 20 };
  const loses = LOSES[fault];
  if (loses === undefined)
    for (const nodeId of fault === 'all ports throttled' ? cluster.nodeIds : [1])
      wires.ports.set(nodeId, port);
  await cluster.advance(10 * electionTimeoutMs);

  const checker = run.watch();
  const writer = cluster.node(fault.endsWith('own values') ? 1 : 2);
  const calls: Promise<unknown>[] = [];
  const write = (bytes: number): Promise<unknown> => {
    const call = writer.propose(calls.length % groups, Buffer.alloc(bytes, `${calls.length}`), 1, PATIENT);
    call.catch(() => {});
    calls.push(call);
    return call;
  };
  const everyMs = plan.valueBytes / (LOAD * port.bytesPerMs);
  const burstFor = async (forMs: number): Promise<void> => {
    const untilMs = run.nowMs + forMs;
    while (run.nowMs < untilMs) {
      void write(plan.valueBytes);
      await cluster.advance(everyMs * others.length);
    }
  };
  const loseLargePackets = (where: (from: number, to: number) => boolean): void => {
    for (const from of cluster.nodeIds)
      for (const to of cluster.nodeIds) if (where(from, to)) wires.losesLargePackets.add(`${from}>${to}`);
  };
  if (hasBurst) {
    // All ports are equally full, so the voters' probes fail at the rate that the leader has now.
    for (const nodeId of cluster.nodeIds) wires.ports.set(nodeId, port);
    await burstFor(BURST.timeouts * electionTimeoutMs + BURST.roundTrips * roundTripMs);
  }
  if (plan.stallTimeouts > 0) {
    // The voters' probes end first.
    await burstFor(2 * electionTimeoutMs);
    loseLargePackets(() => true);
    await burstFor(plan.stallTimeouts * electionTimeoutMs);
    wires.deliverLargePackets();
  }
  if (loses !== undefined) {
    // The link breaks while the followers have yet to hear that the last large values are chosen.
    const first = write(BULK_BYTES);
    for (let count = 1; count < 4 * groups; count++) void write(BULK_BYTES);
    await cluster.complete(first);
    loseLargePackets(loses);
    for (let count = 0; count < groups; count++) void write(BULK_BYTES);
  }
  const { timeouts, roundTrips, slackMs } = FAIL_OVER;
  const endMs = run.nowMs + timeouts * electionTimeoutMs + roundTrips * roundTripMs + slackMs;
  const named = new RegExp(`^the link to node \\d+ is ${loses === undefined ? 'full' : 'stuck'}`);
  let isNamed = false;
  while (run.nowMs < endMs) {
    void write(loses === undefined ? plan.valueBytes : 100);
    if (fault === 'mostly own values')
      calls.push(cluster.node(2).propose(0, Buffer.from(`${calls.length}`), 1, PATIENT));
    await cluster.advance(everyMs);
    isNamed ||= [leader, writer].some((node) => node.status().notices.some((line) => named.test(line)));
  }

  if (OF_THE_LEADER.some((each) => each === fault)) {
    checker.leadHasLeft(1);
    // The new leader's port must not limit how fast the backlog of the burst is worked off.
    if (fault === 'wrong MTU during a burst') wires.widenPorts();
    await checker.succeed('the writes under the new leaders', calls, 10 * roundTripMs + 1_000);
  } else checker.leadersStay();
  // A leader may have given up a full link between two looks at its status.
  if (!isNamed && fault !== 'throttled port') violated('trouble', 'the status does not name the poor links');

  wires.mend();
  await checker.succeed('all writes after the links are mended', calls, 40 * roundTripMs + 5_000);
  await run.until('all nodes have executed the same', () => cluster.hasConverged());
  await run.until('the status names no link', () => leader.status().notices.length === 0);
};
