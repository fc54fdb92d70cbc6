import { expect, test } from '@jest/globals';
import { BYTES_MIN, SendWindow } from './send-window.ts';

/** A sender that always has data, on a link with one queue. */
class Rig {
  readonly window: SendWindow;
  link: { bytesPerMs: number; roundTripMs: number };
  nowMs = 0;
  #busyUntilMs = 0;
  #lastId = 0;
  readonly #acks: { id: number; bytes: number; sentMs: number; atMs: number }[] = [];

  constructor(electionTimeoutMs: number, bytesPerMs: number, roundTripMs: number) {
    this.window = new SendWindow({ electionTimeoutMs });
    this.link = { bytesPerMs, roundTripMs };
    this.window.heartbeatAnswered(roundTripMs, 0);
  }

  /** Returns the share of the link's rate that was used, and the longest wait in its queue. */
  run(forMs: number, payloadBytes?: number): { used: number; queueMs: number } {
    const [{ window, link }, fromMs] = [this, this.nowMs];
    let [delivered, queueMs] = [0, 0];
    while (this.nowMs < fromMs + forMs) {
      while (window.hasRoom) {
        const [id, bytes] = [++this.#lastId, payloadBytes ?? window.segmentBytes];
        window.sent('bulk', bytes, this.nowMs);
        window.requested('bulk', id, this.nowMs, () => {});
        this.#busyUntilMs = Math.max(this.#busyUntilMs, this.nowMs) + bytes / link.bytesPerMs;
        this.#acks.push({ id, bytes, sentMs: this.nowMs, atMs: this.#busyUntilMs + link.roundTripMs });
      }
      const ack = this.#acks.shift()!;
      this.nowMs = Math.max(this.nowMs, ack.atMs);
      window.acknowledged(ack.id, this.nowMs);
      delivered += ack.bytes;
      queueMs = Math.max(queueMs, this.nowMs - ack.sentMs - link.roundTripMs);
    }
    return { used: delivered / (this.nowMs - fromMs) / link.bytesPerMs, queueMs };
  }

  drain(): void {
    for (const { id, atMs } of this.#acks.splice(0)) this.window.acknowledged(id, (this.nowMs = atMs));
  }
}

const links = [250, 500, 1_000].flatMap((timeoutMs) =>
  [1, 30, 160, 600].flatMap((roundTripMs) =>
    [250, 1_250, 12_500].map((rate) => [timeoutMs, rate, roundTripMs] as const),
  ),
);

test.each(links)(
  'timeout %d ms, %d bytes a ms, round trip %d ms: the link is busy, and its queue short',
  (timeoutMs, rate, roundTripMs) => {
    const rig = new Rig(timeoutMs, rate, roundTripMs);
    rig.run(20 * roundTripMs + 2_000);
    const { used, queueMs } = rig.run(20_000);
    expect(used).toBeGreaterThan(0.95);
    expect(rig.window.bytes).toBeGreaterThanOrEqual(1.49 * rate * roundTripMs);
    expect(queueMs).toBeLessThan(0.75 * roundTripMs + 0.15 * timeoutMs + (2 * BYTES_MIN) / rate);
  },
);

test('follows a route that becomes longer under load', () => {
  const rig = new Rig(250, 1_250, 2);
  rig.run(2_000);
  rig.link.roundTripMs = 160;
  rig.run(5_000);
  expect(rig.run(5_000).used).toBeGreaterThan(0.95);
});

test('shrinks when the link becomes narrower', () => {
  const rig = new Rig(1_000, 12_500, 30);
  rig.run(2_000);
  rig.link.bytesPerMs = 1_250;
  rig.run(5_000);
  expect(rig.run(5_000).queueMs).toBeLessThan(200);
});

test('does not take the time of a large payload for the length of the route', () => {
  const rig = new Rig(1_000, 250, 30);
  expect(rig.run(30_000, 200_000).queueMs).toBeLessThanOrEqual(801);
});

test('starts small again after a pause, and on a route that has changed while it was idle', () => {
  for (const [idleMs, roundTripMs, isKept] of [
    [2_000, 1, true],
    [11_000, 1, false],
    [2_000, 200, false],
  ] as const) {
    const rig = new Rig(1_000, 12_500, 1);
    rig.run(2_000);
    rig.drain();
    rig.window.heartbeatAnswered(roundTripMs, rig.nowMs + idleMs);
    rig.window.expire(rig.nowMs + idleMs);
    expect([rig.window.bytes > BYTES_MIN, rig.window.admits(2 * BYTES_MIN, false)]).toEqual([isKept, isKept]);
  }
});

test('a full channel leaves the other channel its smallest window', () => {
  const window = new SendWindow({ electionTimeoutMs: 1_000 });
  window.sent('consensus', BYTES_MIN, 0);
  expect([window.admits(1, false), window.hasRoom]).toEqual([false, true]);
  window.sent('bulk', BYTES_MIN, 0);
  window.requested('consensus', 1, 0, () => {});
  expect(window.hasRoom).toBe(false);
  window.acknowledged(1, 500);
  expect(window.admits(BYTES_MIN, true)).toBe(true);
});

test.each([
  [1, true],
  [100, false],
])(
  'at a round trip of %d ms, the consensus channel takes more than TCP sends at first: %s',
  (ms, takesMore) => {
    const window = new SendWindow({ electionTimeoutMs: 1_000 });
    window.heartbeatAnswered(ms, 0);
    expect(window.admits(10 * 1_400, false)).toBe(takesMore);
    while (!window.needsAck('consensus')) window.sent('consensus', 1_000, 0);
    // Small values still pass while the acknowledgement is on its way.
    expect(window.admits(4_000, false)).toBe(true);
  },
);

test('an acknowledgement settles the requests before it as skipped, and counts only once', () => {
  const window = new SendWindow({ electionTimeoutMs: 1_000 });
  const settled: [number, boolean][] = [];
  for (const id of [1, 2, 3]) {
    window.sent('bulk', 100, 0);
    window.requested('bulk', id, 0, (isSkipped) => settled.push([id, isSkipped]));
  }
  for (const id of [2, 2, 1]) window.acknowledged(id, 10);
  expect(settled).toEqual([
    [1, true],
    [2, false],
  ]);
  expect(window.deliveredBytes).toBe(200);
});

test('a stall outlasts a connection that has lost its values, and ends with a delivery or a rest', () => {
  const window = new SendWindow({ electionTimeoutMs: 3_000 });
  const send = (ids, nowMs) => {
    for (const id of ids) {
      window.sent('bulk', 100, nowMs);
      window.requested('bulk', id, nowMs, () => {});
    }
  };
  send([1, 2], 1_000);
  window.acknowledged(2, 9_000);
  send([3, 4, 5], 9_000);
  expect(window.stalledMs(11_000)).toBe(10_000);
  window.acknowledged(3, 11_000);
  expect(window.stalledMs(11_500)).toBe(500);
  window.acknowledged(5, 19_000);
  send([6], 30_000);
  expect(window.stalledMs(30_100)).toBe(100);
});
