/** An import makes a copy unless it is told otherwise, and one option makes that copy production. */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { closeAll, closesLater } from '@gaios/test-harness/alone';
import { gaios } from '@gaios/test-harness/command';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { directory } from '@gaios/test-harness/temporary-folder';
import { Node, StrictMachine, unchecked } from '../../../node/src/index.ts';

class Orders extends StrictMachine {
  static smId = 1;
  state = {};
  mail = this.effect(() => {});
  place = this.command(unchecked(), (order) => void this.mail.add(order));
}

const SLOW = { timeoutMs: 30_000 };
const at = (...names: string[]): string => join(directory, ...names);
let nodes;
/** What the nodes have done to the outside. */
let done: string[];
let warnings: string[];

beforeEach(async () => {
  [nodes, done, warnings] = [await localAddresses([1, 2]), [], []];
});
afterEach(async () => {
  await closeAll();
  jest.restoreAllMocks();
});

const run = async (dataDir: string, options = {}) => {
  const node = await Node.run({
    nodeId: 1,
    nodes: nodes.slice(0, 1),
    dataDir,
    synchronous: 'off',
    logger: { log: (level, message) => void (level === 'warn' && warnings.push(message)) },
    stateMachines: () => [new Orders()],
    backups: { to: at('backups'), logEveryMs: 100 },
    ...options,
  });
  closesLater(() => node.close());
  node.perform(Orders, 'mail', (order) => void done.push(order));
  node.whileMaster(() => void done.push('task'));
  return node;
};

const masterVersion = async (node: Node): Promise<number> => {
  await until('a master', () => node.isMaster(0));
  return node.getMasterWithVersion(0).version;
};

/** Makes a backup with a pending effect. Resolves with the last master version of production, which goes on for a while. */
const backUp = async (): Promise<number> => {
  const quiet = { performEffects: false, backups: undefined };
  const first = await run(at('production'), quiet);
  await first.machine(Orders).place('order', SLOW);
  await first.backup({ to: at('backup') });
  for (let count = 0; count < 10; count++) await first.machine(Orders).place('lost', SLOW);
  await first.close();
  const second = await run(at('production'), quiet);
  const version = await masterVersion(second);
  await second.close();
  warnings.length = 0;
  return version;
};

const restore = (out: string, ...flags: string[]) =>
  gaios([
    'checkpoint',
    'import',
    at('backup'),
    '--node',
    `1=${nodes[0].address}`,
    '--out',
    at(out),
    ...flags,
  ]);

const expectIdle = async (node: Node): Promise<void> => {
  await masterVersion(node);
  await sleep(1_500);
  expect([done, existsSync(at('backups'))]).toEqual([[], false]);
  expect(node.status().notices.join()).toContain('this cluster is a copy');
};

const expectAtWork = async (node: Node): Promise<void> => {
  const isAtWork = () => done.includes('order') && done.includes('task');
  await until('outside work and a backup', () => isAtWork() && node.status().backups.last !== undefined);
  expect(node.status().notices).toEqual([]);
};

test('an import that is told nothing is refused, and a copy names the option that promotes it', async () => {
  await backUp();
  expect(await restore('new')).toMatchObject({
    code: 2,
    err: expect.stringMatching(/--as production.*--as copy/),
  });
  expect(existsSync(at('new'))).toBe(false);
  const { copyId: promoteCopy } = JSON.parse((await restore('new', '--as', 'copy', '--json')).out);

  const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => {});
  let node = await run(at('new', 'node-1'), { logger: undefined, promoteCopy: promoteCopy + 1 });
  expect(emitWarning).toHaveBeenCalledWith(
    expect.stringContaining(`promoteCopy: ${promoteCopy}`),
    'GaiosWarning',
  );
  await expectIdle(node);
  await node.close();

  node = await run(at('new', 'node-1'), { promoteCopy });
  await expectAtWork(node);
  await node.close();
  expect((await run(at('new', 'node-1'))).status().notices).toEqual([]);
  expect(warnings).toEqual([]);
}, 60_000);

test('an empty node that joins a copy is one of the copy, also as its master', async () => {
  await backUp();
  expect(await restore('new', '--as', 'copy')).toMatchObject({ code: 0, err: '' });
  const options = { nodeId: 2, nodes: [nodes[0], { ...nodes[1], role: 'learner' }] };
  const second = await run(at('empty'), options);
  const first = await run(at('new', 'node-1'), { bootstrap: false });
  await first.addMember(0, 2, nodes[1].address, SLOW);
  await first.removeMember(0, 1, SLOW);
  await first.close();
  await expectIdle(second);
  await second.close();
  await expectIdle(await run(at('empty'), options));
}, 60_000);

test('`performEffects` turns on the effects of a copy, but not its backups', async () => {
  await backUp();
  await restore('new', '--as', 'copy');
  const node = await run(at('new', 'node-1'), { performEffects: true });
  await until('the effect', () => done.includes('order'));
  await sleep(1_000);
  await node.close();
  expect(readdirSync(directory)).not.toContain('backups');
}, 60_000);

test('an import as production goes on with the work, and repeats no version of a master', async () => {
  const versions = [await backUp()];
  for (const out of ['first', 'second']) {
    expect(await restore(out, '--as', 'production')).toMatchObject({ code: 0, err: '' });
    const node = await run(at(out, 'node-1'));
    await expectAtWork(node);
    versions.push(await masterVersion(node));
    expect(versions.at(-1)).toBeGreaterThan(versions.at(-2));
    const stale = node.propose(0, Uint8Array.of(), 0, { ifMasterVersion: versions.at(-2) });
    await expect(stale).rejects.toMatchObject({ code: 'MASTER_CHANGED' });
    await node.close();
  }
}, 60_000);

test('a repair must be told whether it makes a copy', async () => {
  await backUp();
  const repair = async (...flags: string[]) => {
    const plan = await gaios(['repair', 'plan', '--restored', '--json', at('production')]);
    return gaios(['repair', 'apply', '--plan-hash', JSON.parse(plan.out).hash, ...flags, at('production')]);
  };
  expect(await repair()).toMatchObject({ code: 2, err: expect.stringContaining('Add --as production') });
  expect(await repair('--as', 'copy')).toMatchObject({ code: 0 });
  const copy = await run(at('production'));
  await expectIdle(copy);
  await copy.close();
  expect((await repair('--as', 'production')).err).not.toContain('COPY');
  await expectAtWork(await run(at('production')));
}, 60_000);
