import { describe, expect, test } from '@jest/globals';
import { EventEmitter } from 'eventemitter3';
import type { Identity, PeerStatus, Transport } from '@gaios/sm-base';
import { decodeNodeRecord, type NodeRecord, type PairMessage, type PairMessageOf } from '@gaios/master';
import { decodePayload } from '@gaios/proto';
import { VirtualClock } from '@gaios/testkit';
import type { EngineEvents } from '../api/types.ts';
import { Deadlines } from '../util/deadlines.ts';
import { PeerLiveness } from './liveness.ts';
import { SlowDisks } from './slow-disks.ts';
import { Telemetry } from '../api/telemetry.ts';

const limits = {
  heartbeatIntervalMs: 100,
  electionTimeoutMs: 1000,
  maxClockDriftPpm: 1000,
  maxClockSkewMs: 1000,
};
const self: Identity = { nodeId: 1, storageId: 'a'.repeat(32), boot: 3 };
const peer: Identity = { nodeId: 2, storageId: 'b'.repeat(32), boot: 1 };

interface Rig {
  readonly clock: VirtualClock & { uptimeMs?(): number };
  readonly liveness: PeerLiveness;
  /** The callbacks that `PeerLiveness` called. */
  readonly said: string[];
  readonly sent: PairMessage[];
  readonly records: Uint8Array[];
  readonly events: EventEmitter<EngineEvents>;
  readonly writing: { sinceMs: number | undefined };
  readonly sleep: { ms: number };
}

/** `pauseMs`: time that passes between any two clock readings during construction. */
const setUp = (record: NodeRecord = { longestMs: 1000, cleanBoot: 2 }, pauseMs = 0): Rig => {
  const sleep = { ms: 0 };
  const virtual = new VirtualClock();
  const read = virtual.monotonicMs.bind(virtual);
  let [isStarting, pausedMs] = [true, 0];
  const monotonicMs = (): number => {
    const nowMs = read() + pausedMs;
    if (isStarting) pausedMs += pauseMs;
    return nowMs;
  };
  const clock = Object.assign(virtual, { monotonicMs, uptimeMs: () => monotonicMs() + sleep.ms });
  const said: string[] = [];
  const sent: PairMessage[] = [];
  const records: Uint8Array[] = [];
  const writing: { sinceMs: number | undefined } = { sinceMs: undefined };
  const transport: Transport = {
    start: () => Promise.resolve(),
    send: () => {},
    sendUrgent: (_to, payload) => {
      const decoded = decodePayload(payload);
      if (decoded.kind === 'pair') sent.push(decoded.message);
    },
    setPeers: () => {},
    peers: (): PeerStatus[] => [],
    close: () => Promise.resolve(),
  };
  const events = new EventEmitter<EngineEvents>();
  const liveness = new PeerLiveness({
    self,
    clock,
    deadlines: new Deadlines(clock),
    transport,
    telemetry: new Telemetry(events, clock),
    limits,
    absences: { announcedStop: () => {}, down: () => false },
    tick: () => {},
    record,
    store: (bytes, done) => {
      records.push(bytes);
      clock.defer(done);
    },
    commits: () => 0,
    heartbeat: () => {},
    isSendingBulk: () => false,
    voters: () => [1, 2].map((nodeId) => ({ nodeId, role: 'voter' })),
    writes: {
      lastMs: 0,
      get underWaySinceMs() {
        return writing.sinceMs;
      },
      get writeMs() {
        return clock.monotonicMs() - (writing.sinceMs ?? clock.monotonicMs());
      },
    },
    // This node is a learner, so the peer is a quorum by itself.
    configurations: () => [{ version: 1, members: [{ ...peer, role: 'voter' }] } as never],
    up: ({ nodeId }) => said.push(`up ${nodeId}`),
    down: (nodeId) => said.push(`down ${nodeId}`),
    supportChanged: (nodeId) => said.push(`support of ${nodeId}`),
    supportersChanged: () => said.push('supporters'),
  });
  isStarting = false;
  liveness.setPeers([2]);
  liveness.start();
  return { clock, liveness, said, sent, records, events, writing, sleep };
};

const heartbeat = (seq: number, echo: number): PairMessage => ({
  kind: 'Heartbeat',
  seq,
  echo,
  supports: [],
  commits: 0,
});
const beats = ({ sent }: Rig): PairMessageOf<'Heartbeat'>[] =>
  sent.filter((message): message is PairMessageOf<'Heartbeat'> => message.kind === 'Heartbeat');
const ups = ({ said }: Rig): string[] => said.filter((word) => /up \d|down/.test(word));

/** Lets the peer acknowledge the answer to its first heartbeat. */
const meet = ({ liveness }: Rig, from = peer): void => {
  liveness.connected(from);
  liveness.received(from, heartbeat(1, 0));
  liveness.received(from, heartbeat(2, 1));
};

describe('a peer', () => {
  test('is up once it shows that it hears this node, and down when it is not heard for the duration', async () => {
    const rig = setUp();
    rig.liveness.connected(peer);
    rig.liveness.received(peer, heartbeat(1, 0));
    expect(ups(rig)).toEqual([]);
    rig.liveness.received(peer, heartbeat(2, 1));
    expect(ups(rig)).toEqual(['up 2']);
    await rig.clock.advance(999);
    expect(rig.liveness.support.granted(peer)).toBe(1);
    await rig.clock.advance(2);
    expect(rig.liveness.support.granted(peer)).toBe(0);
    expect(ups(rig)).toEqual(['up 2', 'down 2']);
    expect(rig.liveness.isUp(2)).toBe(false);
  });

  test('gets a heartbeat once an interval while it is connected', async () => {
    const rig = setUp();
    await rig.clock.advance(500);
    expect(beats(rig)).toEqual([]);
    rig.liveness.connected(peer);
    await rig.clock.advance(1000);
    expect(beats(rig)).toHaveLength(11);
    const seqs = beats(rig).map(({ seq }) => seq);
    expect(seqs).toEqual(seqs.toSorted((a, b) => a - b));
  });

  test('gets an acknowledgement of its first answer at once', () => {
    const rig = setUp();
    rig.liveness.connected(peer);
    const answer = { kind: 'HeartbeatAnswer', boot: 3, seq: 1, epoch: 0, durationMs: 0 } as const;
    rig.liveness.received(peer, answer);
    expect(beats(rig).map(({ echo }) => echo)).toEqual([0, 1]);
    rig.liveness.received(peer, { ...answer, seq: 2 });
    expect(beats(rig)).toHaveLength(2);
  });

  test('whose connection breaks is down at once, but supported until the support expires', () => {
    const rig = setUp();
    meet(rig);
    rig.liveness.disconnected(2, 'gone');
    expect(ups(rig)).toEqual(['up 2', 'down 2']);
    expect(rig.liveness.support.granted(peer)).toBe(1);
    // A late heartbeat of the previous connection.
    rig.liveness.received(peer, heartbeat(3, 1));
    expect(ups(rig)).toHaveLength(2);
    rig.liveness.connected(peer);
    rig.liveness.received(peer, heartbeat(4, 1));
    expect(ups(rig)).toEqual(['up 2', 'down 2', 'up 2']);
    expect(rig.liveness.support.granted(peer)).toBe(1);
  });

  test('counts as another peer after a restart', () => {
    const rig = setUp();
    meet(rig);
    rig.liveness.connected({ ...peer, boot: 2 });
    expect(ups(rig)).toEqual(['up 2', 'down 2']);
    rig.liveness.received(peer, heartbeat(8, 2));
    expect(ups(rig)).toHaveLength(2);
  });

  test('causes a callback when its support begins or expires', async () => {
    const rig = setUp();
    meet(rig);
    rig.liveness.received(peer, { kind: 'HeartbeatAnswer', boot: 3, seq: 1, epoch: 7, durationMs: 1000 });
    expect(rig.liveness.support.held(2)?.epoch).toBe(7);
    expect(rig.said.at(-1)).toBe('support of 2');
    const before = rig.said.length;
    await rig.clock.advance(1000);
    expect(rig.said.slice(before)).toContain('support of 2');
  });
});

test('sends no heartbeats while its disk is slow and the others do without it, nor after a storage error', async () => {
  const rig = setUp();
  meet(rig);
  let seq = 2;
  /** Lets half a second pass, in which the peer stays up. Returns how many heartbeats it got. */
  const pass = async (peerWriteMs?: number): Promise<number> => {
    const before = beats(rig).length;
    rig.liveness.received(peer, heartbeat(seq + 1, seq++));
    if (peerWriteMs !== undefined) rig.liveness.disks.heard(2, peerWriteMs);
    await rig.clock.advance(500);
    return beats(rig).length - before;
  };
  rig.writing.sinceMs = rig.clock.monotonicMs();
  expect([await pass(), await pass()]).toEqual([5, 0]);
  expect(await pass(1000)).toBe(5);
  expect(await pass(300)).toBe(0);
  rig.writing.sinceMs = undefined;
  expect(await pass()).toBe(5);
  // The peer's slow write ends first, and the peer is then idle. That does not make its disk a fast one.
  rig.writing.sinceMs = rig.clock.monotonicMs();
  expect([await pass(1000), await pass(), await pass(), await pass()]).toEqual([5, 5, 5, 5]);
  rig.writing.sinceMs = rig.clock.monotonicMs();
  expect([await pass(), await pass()]).toEqual([5, 0]);
  rig.writing.sinceMs = undefined;
  rig.liveness.silence();
  expect(await pass()).toBe(0);
});

test('keeps telling a slow peer that its own disk is fast again, but not just because it is idle', async () => {
  const [clock, writes] = [new VirtualClock(), { underWaySinceMs: undefined, writeMs: 0, lastMs: 0 }];
  const disks = new SlowDisks({ nodeId: 1, clock, limits, writes } as never);
  const reportsAt = (writeMs: number, lastMs: number) => {
    Object.assign(writes, { writeMs, lastMs });
    return [2, 3].map((nodeId) => disks.reportFor(nodeId) ?? 'nothing');
  };
  disks.heard(2, 500);
  expect(reportsAt(3000, 3000)).toEqual([3000, 3000]);
  expect(reportsAt(0, 3000)).toEqual(['nothing', 'nothing']);
  expect(reportsAt(0, 2)).toEqual([2, 'nothing']);
  expect(reportsAt(0, 2)).toEqual([2, 'nothing']);
  await clock.advance(1000);
  expect(reportsAt(0, 2)).toEqual(['nothing', 'nothing']);
});

test('after a pause of this process, waiting messages are received before support is withdrawn', () => {
  const rig = setUp();
  const paused: number[] = [];
  rig.events.on('paused', ({ durationMs }) => paused.push(durationMs));
  meet(rig);
  // For ten seconds, no timer fired and no message was received.
  const wokenMs = rig.clock.monotonicMs() + 10_000;
  rig.liveness.onDue(wokenMs);
  expect(paused).toEqual([10_000]);
  expect(rig.liveness.graceUntilMs).toBe(wokenMs + 100);
  expect(ups(rig)).toEqual(['up 2']);
});

test('after the computer slept, no support counts until it is renewed', () => {
  const rig = setUp();
  meet(rig);
  rig.liveness.received(peer, { kind: 'HeartbeatAnswer', boot: 3, seq: 1, epoch: 7, durationMs: 1000 });
  rig.sleep.ms = 40;
  rig.liveness.leaseReading();
  expect(rig.liveness.support.held(2)).toBeDefined();
  expect(rig.liveness.hasSlept).toBe(false);
  rig.sleep.ms = 500;
  expect(rig.liveness.hasSlept).toBe(true);
  expect(rig.liveness.leaseReading()).toBe(rig.clock.monotonicMs());
  expect(rig.liveness.support.held(2)).toBeUndefined();
  expect(rig.liveness.hasSlept).toBe(false);
});

test('a pause during the start does not hide a sleep', () => {
  const rig = setUp(undefined, 400);
  rig.sleep.ms = 300;
  expect(rig.liveness.hasSlept).toBe(true);
});

test('support longer than ever before is stored before it is granted', async () => {
  const rig = setUp({ longestMs: 0, cleanBoot: 0 });
  expect(decodeNodeRecord(rig.records[0] ?? new Uint8Array(1))?.longestMs).toBe(1000);
  meet(rig);
  expect(rig.liveness.support.granted(peer)).toBe(0);
  await rig.clock.advance(10);
  rig.liveness.received(peer, heartbeat(3, 2));
  expect(rig.liveness.support.granted(peer)).toBe(1);
});

test('a clean stop waits until the peers no longer rely on support', async () => {
  const rig = setUp();
  meet(rig);
  const reasons: string[] = [];
  rig.events.on('peerDown', ({ reason }) => reasons.push(reason));
  let isStopped = false;
  const stopped = rig.liveness.stopCleanly();
  void stopped.finally(() => {
    isStopped = true;
  });
  expect(rig.sent.at(-1)).toEqual({ kind: 'DropSupport', epoch: 1 });
  await rig.clock.advance(50);
  expect(isStopped).toBe(false);
  rig.liveness.received(peer, { kind: 'SupportDropped', boot: 3, epoch: 1 });
  await rig.clock.advance(1);
  expect(isStopped).toBe(true);
  expect(reasons).toEqual(['this node is stopping']);
  expect(decodeNodeRecord(rig.records.at(-1) ?? new Uint8Array(1))?.cleanBoot).toBe(3);
});

test("heartbeats carry the wall clock, and a peer's counts until the computer sleeps", () => {
  const rig = setUp();
  meet(rig);
  expect(beats(rig).at(-1)?.wallMs).toBe(rig.clock.wallMs());
  rig.liveness.received(peer, { kind: 'Heartbeat', seq: 3, echo: 1, supports: [], commits: 0, wallMs: 5 });
  const own = { nowMs: rig.clock.monotonicMs() + 2, wallMs: 100 };
  expect(rig.liveness.clocks.aheadMs(2, own)).toBe(-93);
  rig.sleep.ms = 500;
  rig.liveness.leaseReading();
  expect(rig.liveness.clocks.aheadMs(2, own)).toBeUndefined();
});

test('heartbeats carry the agreed reading until the computer sleeps, and the age of their echo', async () => {
  const rig = setUp();
  meet(rig);
  expect(beats(rig).at(-1)?.agreedMs).toBeUndefined();
  rig.liveness.received(peer, { ...heartbeat(3, 2), wallMs: rig.clock.wallMs() });
  await rig.clock.advance(30);
  rig.liveness.received(peer, { kind: 'HeartbeatAnswer', boot: 3, seq: 1, epoch: 7, durationMs: 1000 });
  await rig.clock.advance(70);
  expect(beats(rig).at(-1)).toMatchObject({ agreedMs: rig.clock.wallMs(), echo: 1, echoAgeMs: 70 });
  rig.sleep.ms = 500;
  rig.liveness.connected(peer);
  expect(beats(rig).at(-1)?.agreedMs).toBeUndefined();
  await rig.clock.advance(100);
  expect(beats(rig).at(-1)?.agreedMs).toBeUndefined();
});

test('the clock in a heartbeat that was overtaken does not count', () => {
  const rig = setUp();
  meet(rig);
  rig.liveness.received(peer, { ...heartbeat(4, 2), wallMs: 500 });
  rig.liveness.received(peer, { ...heartbeat(3, 2), wallMs: 400 });
  expect(rig.liveness.clocks.aheadMs(2, { nowMs: rig.clock.monotonicMs(), wallMs: 0 })).toBe(500);
});
