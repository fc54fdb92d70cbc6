import { describe, expect, test } from '@jest/globals';
import type { Identity } from '@gaios/sm-base';
import { countedMs, decodeNodeRecord, encodeNodeRecord, Support } from './index.ts';
import type { NodeRecord, PairMessage, PairSend, SupportEvent, SupportOptions } from './index.ts';

const D = 1000;
const ppm = 100_000;
const disk = (nodeId: number): string => nodeId.toString(16).padStart(32, '0');
const identity = (nodeId: number, boot = 1, storageId = disk(nodeId)): Identity => ({
  nodeId,
  storageId,
  boot,
});
const stored: NodeRecord = { longestMs: D, cleanBoot: 0 };

const make = (nodeId: number, more: Partial<SupportOptions> = {}): Support =>
  new Support({ self: identity(nodeId), durationMs: D, driftPpm: ppm, record: stored, startMs: 0, ...more });

const sent = (support: Support): readonly PairSend[] => support.take().sends;
const messageTo = (support: Support, to: number): PairMessage | undefined =>
  sent(support).find((send) => send.to === to)?.message;
const kinds = (events: readonly SupportEvent[]): string[] => events.map(({ kind }) => kind);

/** Node 1 (`l`) is supported by node 2 (`f`). The clock of node 2 is 500 ms ahead. */
class Pair {
  readonly l: Support;
  readonly f: Support;
  readonly #bootOfF: number;
  /** Events of `f` while it received the heartbeats. */
  readonly events: SupportEvent[] = [];
  lost = { toF: false, toL: false };

  constructor(l = make(1), f = make(2), bootOfF = 1) {
    this.l = l;
    this.f = f;
    this.#bootOfF = bootOfF;
  }

  /** `l` sends a heartbeat at `ms` on its clock. `f` receives it after `delayMs`, and answers. */
  beat(ms: number, delayMs = 1): void {
    this.l.beat([2], ms);
    const heartbeat = messageTo(this.l, 2);
    if (heartbeat === undefined || this.lost.toF) return;
    this.f.receive(identity(1), heartbeat, ms + 500 + delayMs);
    const { sends, events } = this.f.take();
    this.events.push(...events);
    const answer = sends[0]?.message;
    if (answer !== undefined && !this.lost.toL)
      this.l.receive(identity(2, this.#bootOfF), answer, ms + 2 * delayMs);
  }

  /** Establishes support with two heartbeats. The second shows that the answer to the first was received. */
  meet(ms = 0): void {
    this.beat(ms);
    this.beat(ms + 10);
  }
}

test('a duration is shortened by the drift of both clocks', () => {
  expect(countedMs(1000, 0)).toBe(1000);
  expect(countedMs(1100, 100_000)).toBeCloseTo(900);
});

describe('support', () => {
  test('counts at the supported node from just before the answered heartbeat was sent', () => {
    const pair = new Pair();
    pair.meet();
    pair.beat(100, 50);
    expect(pair.l.held(2)).toMatchObject({
      epoch: 1,
      boot: 1,
      sentMs: 100,
      untilMs: 100 + countedMs(D, ppm),
    });
    expect(pair.f.granted(identity(1))).toBe(1);
  });

  test('is shortened by the time that the clock may have missed', () => {
    const pair = new Pair(make(1, { slackMs: 50 }));
    pair.meet();
    expect(pair.l.held(2)?.untilMs).toBe(10 + countedMs(D, ppm) - 50);
  });

  test('counts at the supporting node from the arrival of the heartbeat', () => {
    const pair = new Pair();
    pair.meet();
    pair.beat(100, 50);
    pair.f.tick(650 + D - 0.5);
    expect(pair.f.granted(identity(1))).toBe(1);
    pair.f.tick(650 + D);
    expect(pair.f.granted(identity(1))).toBe(0);
    expect(pair.f.take().events).toContainEqual(
      expect.objectContaining({ kind: 'withdrawn', why: 'expired' }),
    );
  });

  test('is not granted before the peer has received an answer', () => {
    const pair = new Pair();
    pair.beat(0);
    expect(pair.f.granted(identity(1))).toBe(0);
    pair.beat(10);
    expect(pair.f.granted(identity(1))).toBe(1);
    expect(pair.f.granted(identity(1, 1, disk(9)))).toBe(0);
  });

  test('is not extended by older and repeated heartbeats', () => {
    const pair = new Pair();
    pair.meet();
    pair.l.beat([2], 20);
    const late = messageTo(pair.l, 2)!;
    pair.beat(30);
    pair.f.receive(identity(1), late, 600);
    expect(sent(pair.f)).toEqual([]);
    pair.f.receive(identity(1), late, 600);
    expect(pair.f.deadlineMs).toBe(531 + D);
  });

  test('is not changed by a late answer, or by an answer to a heartbeat that was never sent', () => {
    const pair = new Pair();
    pair.meet();
    pair.l.beat([2], 20);
    const first = messageTo(pair.l, 2)!;
    pair.f.receive(identity(1), first, 521);
    const slow = messageTo(pair.f, 1)!;
    pair.beat(100);
    const before = pair.l.held(2)?.untilMs;
    pair.l.receive(identity(2), slow, 300);
    expect(pair.l.held(2)?.untilMs).toBe(before);
    const made = { kind: 'HeartbeatAnswer', boot: 1, seq: 99, epoch: 1, durationMs: D } as const;
    pair.l.receive(identity(2), made, 300);
    expect(pair.l.held(2)?.untilMs).toBe(before);
  });

  test('is not extended by an answer to an earlier boot of this node', () => {
    const pair = new Pair();
    pair.meet();
    pair.l.beat([2], 5000);
    const before = pair.l.held(2)?.untilMs;
    const answer = { kind: 'HeartbeatAnswer', boot: 0, seq: 3, epoch: 1, durationMs: D } as const;
    pair.l.receive(identity(2), answer, 5001);
    expect(pair.l.held(2)?.untilMs).toBe(before);
  });

  test('starts a new epoch if a heartbeat arrives after it has expired', () => {
    const pair = new Pair();
    pair.meet();
    pair.beat(100);
    pair.l.beat([2], 200);
    const waited = messageTo(pair.l, 2)!;
    // This late heartbeat echoes the answer that was sent at 601.
    pair.f.receive(identity(1), waited, 601 + D);
    expect(kinds(pair.f.take().events)).toEqual(['withdrawn', 'granted']);
    expect(pair.f.granted(identity(1))).toBe(2);
  });

  test('ends at once when a later boot appears, and heartbeats of the older boot are ignored', () => {
    const pair = new Pair();
    pair.meet();
    pair.f.take();
    pair.f.receive(identity(1, 2), { kind: 'Heartbeat', seq: 1, echo: 0, supports: [], commits: 0 }, 520);
    expect(pair.f.take().events).toContainEqual(expect.objectContaining({ why: 'restarted' }));
    expect(pair.f.granted(identity(1))).toBe(0);
    pair.f.receive(identity(1, 1), { kind: 'Heartbeat', seq: 50, echo: 2, supports: [], commits: 0 }, 521);
    expect(sent(pair.f)).toEqual([]);
  });

  test('is not granted to another disk of the same node before the former support has expired', () => {
    const pair = new Pair();
    pair.meet();
    const other = identity(1, 1, disk(9));
    sent(pair.f);
    pair.f.receive(other, { kind: 'Heartbeat', seq: 1, echo: 0, supports: [], commits: 0 }, 600);
    expect(sent(pair.f)).toEqual([]);
    expect(pair.f.granted(identity(1))).toBe(1);
    pair.f.receive(other, { kind: 'Heartbeat', seq: 2, echo: 0, supports: [], commits: 0 }, 511 + D);
    expect(pair.f.granted(identity(1))).toBe(0);
    expect(sent(pair.f)).toMatchObject([{ message: { kind: 'HeartbeatAnswer', epoch: 0 } }]);
  });

  test('is neither kept nor granted over a link that works in only one direction', () => {
    const pair = new Pair();
    pair.meet();
    pair.lost.toL = true;
    for (let ms = 100; ms <= 5000; ms += 100) {
      pair.beat(ms);
      pair.f.tick(ms + 501);
      pair.events.push(...pair.f.take().events);
    }
    expect(pair.f.granted(identity(1))).toBe(0);
    expect(kinds(pair.events)).toEqual(['supports', 'granted', 'withdrawn']);
  });

  test('is not always extended, and then the answer tells how much time is left', () => {
    const pair = new Pair();
    pair.meet();
    pair.lost.toL = true;
    pair.beat(900);
    pair.lost.toL = false;
    // This heartbeat echoes an answer that was sent more than D ago.
    pair.beat(1050);
    expect(pair.f.deadlineMs).toBe(1401 + D);
    expect(pair.l.held(2)?.untilMs).toBeCloseTo(1050 + countedMs(1401 + D - 1551, ppm));
  });

  test('ignores an answer of an older epoch or boot', () => {
    const pair = new Pair();
    pair.meet();
    pair.l.beat([2], 20);
    const old = { kind: 'HeartbeatAnswer', boot: 1, seq: 3, epoch: 1, durationMs: D } as const;
    pair.l.receive(identity(2), { ...old, epoch: 4 }, 30);
    pair.l.receive(identity(2), old, 31);
    expect(pair.l.held(2)?.epoch).toBe(4);
    pair.l.receive(identity(2, 2), { ...old, epoch: 1 }, 32);
    expect(pair.l.held(2)).toMatchObject({ boot: 2, epoch: 1 });
    pair.l.receive(identity(2, 1), { ...old, epoch: 9 }, 33);
    expect(pair.l.held(2)).toMatchObject({ boot: 2, epoch: 1 });
  });

  test('emits `lapsed` once when it expires, and `held` when it is back', () => {
    const pair = new Pair();
    pair.meet();
    pair.l.take();
    pair.l.tick(10 + countedMs(D, ppm) - 1);
    expect(pair.l.take().events).toEqual([]);
    pair.l.tick(10 + countedMs(D, ppm));
    pair.l.tick(2000);
    expect(pair.l.take().events).toEqual([{ kind: 'lapsed', nodeId: 2 }]);
    pair.l.beat([2], 850);
    pair.l.receive(identity(2), { kind: 'HeartbeatAnswer', boot: 1, seq: 3, epoch: 1, durationMs: D }, 860);
    expect(pair.l.take().events).toEqual([{ kind: 'held', nodeId: 2 }]);
  });

  test('does not count after a suspension if its heartbeat was sent before', () => {
    const pair = new Pair();
    pair.meet();
    pair.l.beat([2], 20);
    sent(pair.l);
    pair.l.suspended();
    expect(pair.l.held(2)).toBeUndefined();
    pair.l.receive(identity(2), { kind: 'HeartbeatAnswer', boot: 1, seq: 3, epoch: 1, durationMs: D }, 30);
    expect(pair.l.held(2)).toBeUndefined();
    pair.beat(40);
    expect(pair.l.held(2)?.epoch).toBe(1);
  });

  test('of other nodes is known from their heartbeats', () => {
    const pair = new Pair();
    pair.meet();
    expect(pair.f.supports(1, 3, 520)).toBe(false);
    pair.f.receive(identity(1), { kind: 'Heartbeat', seq: 9, echo: 0, supports: [3], commits: 0 }, 530);
    expect(pair.f.take().events).toContainEqual({ kind: 'supports', nodeId: 1 });
    expect(pair.f.supports(1, 3, 530)).toBe(true);
    expect(pair.f.supports(1, 3, 531 + D)).toBeUndefined();
    expect(pair.f.supports(7, 3, 530)).toBeUndefined();
  });
});

describe('restart', () => {
  test('a new longest duration is on disk before it is granted', () => {
    const f = make(2, { record: { longestMs: D - 1, cleanBoot: 0 } });
    const { record } = f.take();
    expect(decodeNodeRecord(record!)).toEqual({ longestMs: D, cleanBoot: 0 });
    const pair = new Pair(make(1), f);
    pair.meet();
    pair.beat(20);
    expect(f.granted(identity(1))).toBe(0);
    f.persisted();
    pair.beat(30);
    expect(f.granted(identity(1))).toBe(1);
  });

  test('the wait is the stored duration, not the configured one', () => {
    expect(make(2, { startMs: 70, record: { longestMs: 5000, cleanBoot: 0 } }).restartUntilMs).toBe(5070);
    expect(make(2, { startMs: 70, record: { longestMs: 0, cleanBoot: 0 } }).restartUntilMs).toBe(70);
  });

  test('the longer wait is forgotten once it has passed, and not before', () => {
    const f = make(2, { startMs: 70, record: { longestMs: 5000, cleanBoot: 3 } });
    expect(f.deadlineMs).toBe(5070);
    f.tick(5069);
    expect(f.take().record).toBeUndefined();
    f.tick(5070);
    expect(decodeNodeRecord(f.take().record!)).toEqual({ longestMs: D, cleanBoot: 3 });
    f.persisted();
    expect(f.deadlineMs).toBe(Infinity);
    f.tick(6000);
    expect(f.take().record).toBeUndefined();
  });

  test('only the first start after a clean stop skips the wait', () => {
    const record = { longestMs: 5000, cleanBoot: 3 };
    expect(make(2, { self: identity(2, 4), record }).restartUntilMs).toBe(0);
    expect(make(2, { self: identity(2, 5), record }).restartUntilMs).toBe(5000);
  });
});

describe('a clean stop', () => {
  const dropped = (boot = 1) => ({ kind: 'SupportDropped', boot, epoch: 1 }) as const;
  /** Returns a pair in which node 2 supports node 1, from `ms` on node 1's clock on. */
  const supporting = (f: Support, ms: number, boot = 1): Pair => {
    const pair = new Pair(make(1), f, boot);
    pair.meet(ms);
    expect(f.granted(identity(1))).toBe(1);
    return pair;
  };

  test('waits until all support is dropped, and until this is on disk', () => {
    const pair = new Pair(
      make(1),
      make(2, { self: identity(2, 7), record: { longestMs: D, cleanBoot: 6 } }),
      7,
    );
    pair.meet();
    pair.f.take();
    pair.f.stop(520);
    const ask = messageTo(pair.f, 1)!;
    expect(ask).toEqual({ kind: 'DropSupport', epoch: 1 });
    pair.l.take();
    pair.l.receive(identity(2, 7), ask, 25);
    expect(pair.l.held(2)).toBeUndefined();
    const { sends, events } = pair.l.take();
    expect(kinds(events)).toEqual(['lapsed']);
    pair.f.receive(identity(1), sends.find(({ to }) => to === 2)!.message, 522);
    expect(pair.f.granted(identity(1))).toBe(0);
    const effects = pair.f.take();
    expect(decodeNodeRecord(effects.record!)).toEqual({ longestMs: D, cleanBoot: 7 });
    expect(kinds(effects.events)).toEqual(['withdrawn']);
    pair.f.persisted();
    expect(kinds(pair.f.take().events)).toEqual(['stoppedCleanly']);
  });

  test('an answer that arrives after `DropSupport` does not count', () => {
    const pair = new Pair();
    pair.meet();
    pair.l.beat([2], 20);
    pair.f.receive(identity(1), messageTo(pair.l, 2)!, 521);
    const answer = messageTo(pair.f, 1)!;
    pair.l.receive(identity(2), { kind: 'DropSupport', epoch: 1 }, 25);
    pair.l.receive(identity(2), answer, 26);
    expect(pair.l.held(2)).toBeUndefined();
  });

  test('grants and extends nothing, and repeats `DropSupport` with each heartbeat', () => {
    const pair = new Pair();
    pair.meet();
    pair.f.stop(520);
    pair.f.take();
    pair.beat(30);
    expect(pair.f.deadlineMs).toBe(0 + 511 + D);
    pair.f.beat([1], 600);
    expect(sent(pair.f).map(({ message }) => message.kind)).toEqual(['Heartbeat', 'DropSupport']);
    pair.f.tick(511 + D);
    expect(decodeNodeRecord(pair.f.take().record!)?.cleanBoot).toBe(1);
  });

  test('is not clean before the wait after its own start is over', () => {
    const { f } = supporting(make(2, { self: identity(2, 7), startMs: 100 }), -350, 7);
    f.stop(200);
    f.receive(identity(1), dropped(7), 201);
    expect(f.take().record).toBeUndefined();
    expect(f.deadlineMs).toBe(100 + D);
    f.tick(100 + D);
    expect(decodeNodeRecord(f.take().record!)?.cleanBoot).toBe(7);
  });

  test('is not complete when an earlier record becomes durable', () => {
    const { f } = supporting(make(2, { record: { longestMs: 5000, cleanBoot: 0 } }), 5500);
    f.tick(6200);
    expect(f.take().record).toBeDefined();
    f.stop(6210);
    f.receive(identity(1), dropped(), 6211);
    expect(f.take().record).toBeDefined();
    f.persisted();
    expect(f.take().events).toEqual([]);
    f.persisted();
    expect(kinds(f.take().events)).toEqual(['stoppedCleanly']);
  });

  test('writes nothing if nobody was supported, so that an old copy of a disk does not gain commits', () => {
    const f = make(2, { self: identity(2, 7), startMs: 100 });
    f.stop(200);
    const { record, events } = f.take();
    expect(record).toBeUndefined();
    expect(kinds(events)).toEqual(['stoppedCleanly']);
    expect(f.deadlineMs).toBe(Infinity);
  });

  test('ignores `SupportDropped` for another boot or epoch', () => {
    const pair = new Pair();
    pair.meet();
    pair.f.receive(identity(1), { kind: 'SupportDropped', boot: 2, epoch: 1 }, 520);
    pair.f.receive(identity(1), { kind: 'SupportDropped', boot: 1, epoch: 2 }, 520);
    expect(pair.f.granted(identity(1))).toBe(1);
  });
});

test('records can be encoded and decoded, and invalid bytes are refused', () => {
  const record = { longestMs: 1234.5, cleanBoot: 9 };
  expect(decodeNodeRecord(encodeNodeRecord(record))).toEqual(record);
  expect(decodeNodeRecord(new Uint8Array(0))).toEqual({ longestMs: 0, cleanBoot: 0 });
  expect(decodeNodeRecord(new Uint8Array(24))).toBeUndefined();
  expect(decodeNodeRecord(new Uint8Array(5))).toBeUndefined();
});
