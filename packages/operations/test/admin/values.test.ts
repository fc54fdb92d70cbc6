/** What a state machine throws may quote a value, which monitoring must not see. */

import { afterEach, expect, test } from '@jest/globals';
import { GaiosError, InvariantViolation, SnapshotStateMachine } from '../../../node/src/index.ts';
import { closeAll, runAlone } from '@gaios/test-harness/alone';
import { until } from '@gaios/test-harness/sockets';

const VALUE = 'ann@example.org';
const PATHS = [
  '/status',
  '/ready',
  '/ready?forTraffic=1',
  '/ready?forRestart=1',
  '/metrics',
  '/master',
  '/membership',
  '/placement',
  '/console/health',
  '/console/overview',
  '/console/events',
  '/console/groups',
];
afterEach(closeAll);

class Totals extends SnapshotStateMachine {
  smId = 1;
  execute(value) {
    return value.length > 1 && BigInt(Buffer.from(value).toString());
  }
  beginSnapshot() {
    throw new Error(`cannot save ${VALUE}`);
  }
  loadSnapshot() {}
}

const start = async (make = () => new Totals()) => {
  const lines = [];
  const logger = { log: (_level, message, facts) => lines.push(`${message} ${facts.error?.message}`) };
  const node = await runAlone({ logger, stateMachines: () => [make()] });
  const shown = async () => {
    const answers = PATHS.map(async (path) => (await fetch(`http://${node.adminAddress}${path}`)).text());
    return [...(await Promise.all(answers)), JSON.stringify([node.status(), node.readiness()])].join('\n');
  };
  return { node, lines, shown };
};

test('the error of a stall is in the log, and in no status', async () => {
  const { node, lines, shown } = await start();
  await node.propose(0, Buffer.from(VALUE), 1, { timeoutMs: 300 }).catch(() => {});
  await until('the stall', () => node.status().groups[0].state === 'stalled');
  const text = await shown();
  expect(text).toMatch(/cannot execute instance \d+ \(attempt \d+\): see the node's log/);
  expect(text).not.toContain(VALUE);
  expect(lines.join()).toContain(VALUE);
});

test('the error of a checkpoint reaches its caller, and no status', async () => {
  const { node, shown } = await start();
  await node.propose(0, Uint8Array.of(1), 1);
  await expect(node.checkpoint(0)).rejects.toThrow(VALUE);
  const text = await shown();
  expect(text).toContain("made no checkpoint: see the node's log");
  expect(text).not.toContain(VALUE);
});

const ERRORS = [
  ['a GaiosError', () => new GaiosError('UNAVAILABLE', `cannot save ${VALUE}`)],
  ['a GaiosError about damage', () => new GaiosError('STORAGE_DAMAGED', `cannot save ${VALUE}`)],
  ['a GaiosError with an unknown code', () => new GaiosError(VALUE, 'no')],
  ['an InvariantViolation', () => new InvariantViolation('saved', { user: VALUE })],
  [
    'an error of SQLite',
    () => Object.assign(new Error(`insert ${VALUE}: disk is full`), { code: 'SQLITE_FULL' }),
  ],
];

test.each(ERRORS)('%s that a machine throws reaches no status', async (_, error) => {
  class Thrower extends Totals {
    execute(value) {
      if (value.length > 1) throw error();
    }
    beginSnapshot() {
      throw error();
    }
  }
  const { node, shown } = await start(() => new Thrower());
  await node.propose(0, Uint8Array.of(1), 1);
  await expect(node.checkpoint(0)).rejects.toMatchObject({ code: 'CHECKPOINT_FAILED' });
  await node.propose(0, Buffer.from(VALUE), 1, { timeoutMs: 100 }).catch(() => {});
  await until('the stall', () => node.status().groups[0].state === 'stalled');
  const text = await shown();
  expect(text).toMatch(/cannot execute instance \d+ \(attempt \d+\): .*see the node's log/);
  expect(text).not.toContain(VALUE);
});
