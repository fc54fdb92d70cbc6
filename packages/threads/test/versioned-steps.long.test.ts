/** The steps of a `SqliteStateMachine` on a real node: on a thread, and in a restore. */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { until } from '@gaios/test-harness/sockets';
import { freePort } from '../../../test/support/ports.ts';
import { Node } from '../../node/src/index.ts';
import { DOUBLE, pricesWith } from '@gaios/test-harness/prices';

const module = new URL('prices-machine.ts', import.meta.url);
const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
const address = `127.0.0.1:${await freePort()}`;
const errors: string[] = [];
let node: Node | undefined;
let onMainThread: { close(): void } | undefined;
const close = async () => {
  await node?.close();
  onMainThread?.close();
};
afterEach(close);
afterAll(() => rmSync(root, { recursive: true, force: true }));

const run = async (folder: string, version: number, steps: unknown[], more = {}) => {
  await close();
  node = await Node.run({
    discover: [address],
    replicas: 1,
    secret: 'the secret of this cluster',
    dataDir: join(root, folder),
    timeoutMs: 60_000,
    threads: { module, count: 1, options: { version, steps } },
    logger: { log: (level, message) => void (level === 'error' && errors.push(message)) },
    ...more,
  });
};
/** Starting a thread from the sources is slow. */
const runHere = (folder: string, version: number, steps: unknown[], more = {}) => {
  const directory = join(root, folder, 'machines');
  const stateMachines = () => [(onMainThread = new (pricesWith(version, ...steps))({ directory }))];
  return run(folder, version, steps, { threads: undefined, stateMachines, ...more });
};
const add = (amount: number) => node.propose(0, Uint8Array.of(amount), 1);
const sum = async () => (await node.read(0, 1, undefined)).result;
const untilVersion2 = () => until('version 2', () => node.status().groups[0].versions?.[0]?.inForce === 2);

test('a step that changes rows is refused without a version, tried with one, and then runs once', async () => {
  await run('one', 1, []);
  await add(10);
  await expect(run('one', 1, [DOUBLE])).rejects.toMatchObject({ code: 'MACHINE_SCHEMA_FAILED' });
  await run('one', 2, [{ version: 2, step: `${DOUBLE}; SELECT typo` }]);
  await until('the trial', () => errors.some((each) => each.includes('held back')));
  expect(await sum()).toBe(10);
  await run('one', 2, [{ version: 2, step: DOUBLE }]);
  await untilVersion2();
  expect(await sum()).toBe(20);
  await add(1);
  expect(await sum()).toBe(21);
}, 120_000);

test.each([
  ['without', 1, DOUBLE],
  ['with', 2, { version: 2, step: DOUBLE }],
])(
  'a backup is restored by code whose new step changes rows, %s a version',
  async (name, version, step) => {
    const backups = { to: join(root, `backups ${name}`) };
    mkdirSync(backups.to);
    await runHere(`old ${name}`, 1, []);
    await add(10);
    await add(10);
    await runHere(`old ${name}`, 1, [], { backups });
    await until('a backup', () => node.status().backups?.last !== undefined);
    await runHere(`new ${name}`, version, [step], { backups: { ...backups, restore: true } });
    if (version === 2) await untilVersion2();
    await add(1);
    await runHere(`new ${name}`, version, [step]);
    expect(await sum()).toBe(41);
  },
  120_000,
);
