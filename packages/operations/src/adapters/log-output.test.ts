import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { followFakeTimers } from '../../../../test/support/fake-timers.ts';

followFakeTimers();
const { LogOutput } = await import('./log-output.ts');

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** An output that takes `room` bytes. */
const outputOf = (how: string) => {
  const sink = { room: Infinity, text: '' };
  const output = new LogOutput(
    (lines, done) => {
      const bytes = Buffer.concat(lines.slice(0, 100)).subarray(0, sink.room);
      sink.room -= bytes.length;
      sink.text += bytes.toString('latin1');
      if (how === 'at once') done(bytes.length);
      else setTimeout(done, 1, bytes.length);
    },
    (count) => output.write(`dropped ${count}\n`),
  );
  return { sink, output };
};

test.each(['at once', 'later'])('a short stop loses nothing, and tears no line (%s)', (how) => {
  const { sink, output } = outputOf(how);
  sink.room = 6;
  for (const line of ['one\n', 'two\n', 'three\n']) output.write(line);
  jest.advanceTimersByTime(5_000);
  expect(sink.text).toBe('one\ntw');
  sink.room = Infinity;
  jest.advanceTimersByTime(100);
  expect([sink.text, jest.getTimerCount()]).toEqual(['one\ntwo\nthree\n', 0]);
});

test.each(['at once', 'later'])('lines beyond the bound are counted at their place (%s)', (how) => {
  const { sink, output } = outputOf(how);
  const line = `${'x'.repeat(1023)}\n`;
  sink.room = 0;
  for (let i = 0; i < 3000; i++) output.write(line);
  sink.room = 10 * line.length;
  jest.advanceTimersByTime(100);
  output.write('while it catches up\n');
  sink.room = Infinity;
  jest.advanceTimersByTime(200);
  output.write('after\n');
  expect(sink.text).toBe(`${line.repeat(1024)}dropped 1977\nafter\n`);
});
