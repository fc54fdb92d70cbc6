import { expect, test } from '@jest/globals';
import { EventEmitter } from 'eventemitter3';
import type { EngineEvents } from './types.ts';
import { Telemetry } from './telemetry.ts';

test('a peer whose messages are all refused does not fill the log; listeners and counters get each one', () => {
  const lines: unknown[] = [];
  const events = new EventEmitter<EngineEvents>();
  let heard = 0;
  let counted = 0;
  let nowMs = 0;
  events.on('messageRejected', () => heard++);
  const telemetry = new Telemetry(
    events,
    { monotonicMs: () => nowMs },
    { log: (_level, _message, facts) => void lines.push(facts) },
    { count: () => counted++, gauge() {}, observe() {} },
  );
  for (; nowMs < 20_000; nowMs++) telemetry.emit('messageRejected', { peer: 2, reason: `nonsense ${nowMs}` });
  telemetry.emit('messageRejected', { peer: 3, reason: 'once' });
  expect(lines).toEqual([
    { peer: 2, reason: 'nonsense 0' },
    { peer: 2, reason: 'nonsense 10000', unlogged: 9_999 },
    { peer: 3, reason: 'once' },
  ]);
  expect([heard, counted]).toEqual([20_001, 20_001]);
});
