/** `gaios machine upgrade` against running nodes that use releases. */

import { afterEach, expect, test } from '@jest/globals';
import { packRelease } from '@gaios/releases/internal';
import { LiveNodes } from '@gaios/test-harness/live-nodes';

const counter = (more: string): Uint8Array =>
  packRelease({
    code: `exports.Counter = class Counter extends require('gaios').StrictMachine {
      static smId = 1;
      state = { total: 0 };
      add = this.command(() => ++this.state.total);
      ${more}
    };`,
  });

let live: LiveNodes;
afterEach(() => live.close());

test('an operator ends a hold, goes ahead without a node, and confirms the way back', async () => {
  const [before, after] = [counter(''), counter('static migrations = { same: (old) => old };')];
  let machines = before;
  const options = () => ({ machines, stateMachines: () => [], holdUpgrades: true, timeoutMs: 30_000 });
  live = await LiveNodes.start({ ids: [1, 2, 3], groupCount: 2, options });
  const upgrade = (...flags: string[]) => live.run(['machine', 'upgrade', ...flags]);
  const deploy = async (next: Uint8Array): Promise<void> => {
    machines = next;
    for (const id of [1, 2]) await live.restart(id);
    for (const id of [1, 2]) for (const groupIdx of [0, 1]) await live.node(id).readBarrier(groupIdx);
  };
  for (const groupIdx of [0, 1]) await live.node(1).machineAdmin(1, { groupIdx }).upgrade();

  await deploy(after);
  expect(await upgrade()).toMatchObject({
    code: 1,
    out: expect.stringContaining('until it is running on node 3'),
  });
  expect(await upgrade('--group', '1')).toMatchObject({
    code: 2,
    err: expect.stringContaining('leave out --group'),
  });
  await live.stop(3);
  for (const groupIdx of [0, 1]) await live.node(1).readBarrier(groupIdx);
  expect(await upgrade('--without', '3')).toMatchObject({
    code: 0,
    out: 'Counter: version 2 is in force in groups 0-1.\n',
  });

  await deploy(before);
  expect(await upgrade('--without', '3')).toMatchObject({
    code: 1,
    out: expect.stringContaining('--confirm'),
  });
  expect(await upgrade('--without', '3', '--confirm')).toMatchObject({
    code: 0,
    out: 'Counter: version 3 is in force in groups 0-1.\n',
  });
}, 120_000);
