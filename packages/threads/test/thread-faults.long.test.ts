/** What one group can do to its thread, and what then becomes of the others. */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, test } from '@jest/globals';
import { freePort } from '../../../test/support/ports.ts';
import { Node, type NodeOptions } from '../../node/src/engine.ts';

const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));
const [module, helper, required, trap] = ['machine.mjs', 'helper.mjs', 'required.cjs', 'trap'].map((name) =>
  join(root, name),
);
const deploy = (version: number) => writeFileSync(helper, `export const version = ${version};`);
deploy(1);
writeFileSync(required, '');
writeFileSync(
  module,
  `import { existsSync, rmSync } from 'node:fs';
  import { setTimeout as sleep } from 'node:timers/promises';
  import { threadId } from 'node:worker_threads';
  import { version } from './helper.mjs';
  import './required.cjs';
  class StateMachine { getCheckpointInstanceId() {} }
  export class Counter extends StateMachine {
    smId = 1;
    count = 0;
    constructor({ options }) { super(); this.trap = options.trap; }
    async [Symbol.for('gaios.openGroup')](groupIdx) { await sleep(groupIdx === 2 ? 500 : 0); }
    async executeBatch(values) {
      const results = [];
      for (const value of values) results.push(await this.execute(value));
      return results;
    }
    async execute(value) {
      const command = Buffer.from(value).toString();
      if (command === 'poison') { void Promise.reject(new Error('poison')); await sleep(10_000); }
      if (command === 'trap' && existsSync(this.trap)) { rmSync(this.trap); throw new Error('once'); }
      return ++this.count;
    }
    async query(query) {
      if (query === 'exit') process.exit(1);
      if (query === 'loop') for (await sleep(10); ; );
      return { count: this.count, version, threadId };
    }
  }`,
);

const port = await freePort();
const logged: { message: string; groupIdx?: number; error?: Error }[] = [];
const run = (name: string, more: Partial<NodeOptions> = {}) =>
  Node.run({
    nodeId: 1,
    nodes: [{ nodeId: 1, address: `127.0.0.1:${port}` }],
    dataDir: join(root, name),
    groupCount: 3,
    timeoutMs: 60_000,
    threads: { module, count: 1, options: { trap } },
    logger: { log: (_level, message, facts) => logged.push({ message, ...facts }) },
    ...more,
  });
const stateOf = async (node: Node, groupIdx: number): Promise<Record<string, number>> => {
  for (;;) {
    const read = await node.read(groupIdx, 1, 'state').catch(() => sleep(50));
    if (read !== undefined) return read.result as Record<string, number>;
  }
};
const endsOf = (groupIdx: number) =>
  logged.filter((each) => each.message.startsWith('a thread has ended') && each.groupIdx === groupIdx).length;

test('a group that keeps ending its thread is named and kept apart, also at a start', async () => {
  const first = await run('poison');
  await first.propose(2, Buffer.from('add'), 1);
  first.propose(1, Buffer.from('poison'), 1).catch(() => {});
  while (endsOf(1) < 1) await sleep(20);
  const before = await stateOf(first, 2);
  while (endsOf(1) < 2) await sleep(20);
  expect([await stateOf(first, 2), endsOf(0), endsOf(2)]).toEqual([before, 0, 0]);
  expect(first.status().notices).toContainEqual(expect.stringMatching(/^group 1: .* runs apart/));
  await first.close();

  const second = await run('poison');
  expect(await stateOf(second, 2)).toMatchObject({ count: 1 });
  await second.close();
}, 120_000);

test('a new thread runs the first code, survives an error, and ends at handlerLimitMs', async () => {
  const node = await run('restarts', { handlerLimitMs: 1_000 });
  for (const command of ['add', 'trap']) await node.propose(0, Buffer.from(command), 1);
  deploy(2);
  // The first replay fails after its first operation, which must not count twice.
  writeFileSync(trap, '');
  await expect(node.read(1, 1, 'loop')).rejects.toThrow(/for group 1: .* handlerLimitMs/);
  expect(await stateOf(node, 0)).toMatchObject({ count: 2, version: 1 });
  expect(existsSync(trap)).toBe(false);

  await stateOf(node, 1);
  writeFileSync(required, '// changed');
  await expect(node.read(1, 1, 'exit')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  while (!logged.some(({ error }) => error?.message.includes('required.cjs has changed'))) await sleep(20);
  writeFileSync(required, '');
  expect(await stateOf(node, 1)).toMatchObject({ version: 1 });
  await node.close();
}, 120_000);

test('results that the node does not use stay on the thread, but a load still fails by false or -1', async () => {
  const start = (options?: object) =>
    run('talkative', {
      groupCount: 1,
      threads: { module: new URL('talkative-machines.ts', import.meta.url), count: 1, options },
    });
  const node = await start();
  try {
    for (const smId of [1, 2]) await node.propose(0, Uint8Array.of(), smId);
    await node.checkpoint(0);
  } finally {
    await node.close();
  }
  for (const [options, text] of [
    [{ failure: false }, 'state machine 1 returned false, which reports a failure'],
    [{ fileFailure: -1 }, 'state machine 2 returned -1, which reports a failure'],
  ] as const) {
    const stalled = await start(options);
    const failure: unknown = await stalled.read(0, 1).catch((error: unknown) => error);
    await stalled.close();
    expect(failure).toMatchObject({ message: expect.stringContaining(text) });
  }
  const again = await start();
  const reads = await Promise.allSettled([1, 2].map((smId) => again.read(0, smId)));
  await again.close();
  expect(reads).toMatchObject([{ value: { result: 1 } }, { value: { result: 1 } }]);
}, 120_000);
