import { expect, jest, test } from '@jest/globals';
import { TimeLimit } from '../../adapters/time-limit.ts';
import { LimitedBatches } from './limited-batches.ts';
import { Stopped, UserCode } from './user-code.ts';

const SCHEMA = { groupIdx: 0, smId: 1, kind: 'schema', name: 'add' } as const;

test('after a peer has gone down, calls share a time limit, and only the one that hangs fails', async () => {
  const limits = jest.spyOn(TimeLimit.prototype, 'run');
  const clock = { monotonicMs: () => 0, defer: setImmediate };
  const code = new UserCode({ clock, isRealTime: true, telemetry: { log() {} } }, { isReleased: true });
  const check = (input: number) =>
    code.batched(SCHEMA, () =>
      code.run(SCHEMA, () => {
        if (input === 2) throw new RangeError('invalid');
        if (input === 4) for (;;);
        return input;
      }),
    );
  expect(check(1)).toBe(1);
  // This peer was stopped or killed, and did not hang.
  code.peerDown(2, 100);
  expect(check(1)).toBe(1);
  code.peerDown(2, Infinity);
  const ends = await Promise.allSettled(
    Array.from({ length: 1000 }, (_, input) => Promise.resolve(check(input))),
  );
  const failed = ends.flatMap((end, input) =>
    end.status === 'rejected' ? [[input, end.reason.constructor]] : [],
  );
  expect(failed).toEqual([
    [2, RangeError],
    [4, Stopped],
  ]);
  expect(ends[999]).toEqual({ status: 'fulfilled', value: 999 });
  expect(limits.mock.calls.length).toBeLessThan(5);
  limits.mockRestore();
});

test('calls that together take longer than the limit each get nearly all of it', async () => {
  const LIMIT_MS = 500;
  let [nowMs, endMs, limits] = [0, 0, 0];
  const batches = new LimitedBatches({ monotonicMs: () => nowMs });
  const limit = (body: () => void): void => {
    endMs = nowMs + LIMIT_MS;
    limits++;
    body();
  };
  const costs = [...Array.from({ length: 1000 }, () => 1), 480, 480];
  const spare = await Promise.all(
    costs.map((ms) => batches.add('schema', () => endMs - (nowMs += ms), limit, setImmediate)),
  );
  expect(Math.min(...spare)).toBe(20);
  expect(limits).toBe(102);
});
