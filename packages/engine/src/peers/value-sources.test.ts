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
