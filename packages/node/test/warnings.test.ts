/** A node without a logger reports lasting trouble as warnings of its process. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { Node, StateMachine } from 'gaios';
import { freePort } from '../../../test/support/ports.ts';
import { warnOfNotices } from '../src/process-warnings.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { until } from '@gaios/test-harness/sockets';

afterEach(async () => {
  jest.useRealTimers();
  await closeAll();
  jest.restoreAllMocks();
});

const warnings = () => {
  const emitted = [];
  jest
    .spyOn(process, 'emitWarning')
    .mockImplementation((text: string, name: string) => emitted.push(`${name}: ${text}`));
  return emitted;
};

/** Returns a function that starts a node of this cluster on a new folder. */
const clusterOf = async (nodeIds) => {
  const nodes = await Promise.all(
    nodeIds.map(async (nodeId) => ({ nodeId, address: `127.0.0.1:${await freePort()}` })),
  );
  return async (nodeId, more = {}) => {
    const dataDir = mkdtempSync(join(tmpdir(), 'gaios-warnings-'));
    closesLater(() => rmSync(dataDir, { recursive: true, force: true }));
    const node = await Node.run({ nodeId, nodes, dataDir, synchronous: 'off', ...more });
    closesLater(() => node.close());
    return node;
  };
};

test('a notice causes one warning if it lasts, however its figures change', () => {
  jest.useFakeTimers();
  const emitted = warnings();
  const checks = [['passing', '90 MiB left'], ['80 MiB left'], ['7.5 MiB left', 'a\nb'], ['a\nb']];
  const setTimer = (delayMs, fire) => {
    const timer = setTimeout(() => fire(), delayMs);
    return { cancel: () => clearTimeout(timer) };
  };
  const stop = warnOfNotices({ setTimer }, () => checks.shift() ?? []);
  jest.advanceTimersByTime(60_000);
  stop();
  expect(emitted).toEqual(['GaiosWarning: 80 MiB left', String.raw`GaiosWarning: a\nb`]);
  expect(jest.getTimerCount()).toBe(0);
});

test('two voters get a warning, which goes to the logger if there is one', async () => {
  const emitted = warnings();
  const logged = [];
  const start = await clusterOf([1, 2]);
  await start(1);
  await start(2, { logger: { log: (level, message) => logged.push(`${level}: ${message}`) } });
  expect(emitted).toEqual([expect.stringMatching(/^GaiosWarning: this cluster has two voters/)]);
  expect(logged).toContainEqual(expect.stringMatching(/^warn: this cluster has two voters/));
});

class Thrower extends StateMachine {
  smId = 1;
  execute(value) {
    throw new Error(`cannot parse ${Buffer.from(value).toString()}`);
  }
}

test.each([
  ['is printed once, with its stack and escaped', undefined, 1],
  ['goes only to the logger, if there is one', { log: () => {} }, 0],
])('what execute throws %s', async (_, logger, count) => {
  const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const node = await runAlone({ groupCount: 2, logger, stateMachines: () => [new Thrower()] });
  let attempts = 0;
  node.on('stalled', () => attempts++);
  for (const groupIdx of [0, 1])
    node.propose(groupIdx, Buffer.from('ann\x1b[2J'), 1, { timeoutMs: 1_000 }).catch(() => {});
  await until('several attempts', () => attempts >= 5);
  const detail = expect.stringMatching(/^ {2}Error: cannot parse ann\\\w+\[2J\n +at .*warnings\.test/);
  const warning = [expect.stringMatching(/^group \d cannot execute/), { type: 'GaiosWarning', detail }];
  expect(emitWarning.mock.calls.filter(([, options]) => options.detail)).toEqual(
    count === 0 ? [] : [warning],
  );
  expect(JSON.stringify(node.status())).not.toContain('cannot parse');
});

test('a cluster that has lost two of three disks says so', async () => {
  const emitted = warnings();
  const start = await clusterOf([1, 2, 3]);
  const nodes = await Promise.all([1, 2, 3].map((nodeId) => start(nodeId)));
  await Promise.all(nodes.map((node) => node.readBarrier(0, { timeoutMs: 60_000 })));
  await Promise.all(nodes.slice(1).map((node) => node.close()));
  await Promise.all([2, 3].map((nodeId) => start(nodeId)));
  const isTold = () => emitted.some((each) => each.includes('too many of its voters run on new disks'));
  for (let polls = 0; polls < 600 && !isTold(); polls++)
    await new Promise((resolve) => setTimeout(resolve, 100));
  expect(isTold()).toBe(true);
}, 180_000);
