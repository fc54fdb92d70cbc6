import { expect, test } from '@jest/globals';
import { ValueSources } from './value-sources.ts';

test('an import counts for as long as it is under way, and fades after its end', () => {
  const sources = new ValueSources(1_000);
  const trickle = (fromMs, untilMs) => {
    for (let nowMs = fromMs; nowMs < untilMs; nowMs += 100) sources.remoteArrived(1_000, nowMs);
    return sources.favoursAnotherLeader(0);
  };
  sources.ownBegan(5_000_000);
  expect(trickle(0, 60_000)).toBe(false);
  sources.ownEnded(5_000_000, 60_000);
  expect(trickle(60_000, 62_000)).toBe(false);
  expect(trickle(62_000, 80_000)).toBe(true);
});

test('a small call of the own program does not outweigh the load of remote callers', () => {
  const sources = new ValueSources(1_000);
  sources.ownBegan(1_000);
  sources.remoteArrived(100_000, 1);
  expect(sources.favoursAnotherLeader(0)).toBe(true);
});

test('the remote rate follows a steady load, and one large value raises it little', () => {
  const [steady, single] = [new ValueSources(1_000), new ValueSources(1_000)];
  for (let nowMs = 0; nowMs < 20_000; nowMs += 100) steady.remoteArrived(10_000, nowMs);
  single.remoteArrived(100_000, 20_000);
  expect(steady.remoteBytesPerMs(20_000)).toBeGreaterThan(80);
  expect(single.remoteBytesPerMs(20_000)).toBeLessThan(50);
  expect(steady.remoteBytesPerMs(40_000)).toBeLessThan(10);
});
