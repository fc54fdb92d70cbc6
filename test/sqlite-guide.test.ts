/** The class of docs/typed/sqlite.md runs, and takes the page's migrations and members in a second release. */

import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { codeBlocks, root } from './install/project.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-sqlite-guide-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('the snippets of the guide do what it says', async () => {
  const [notes, ...members] = codeBlocks('docs/typed/sqlite.md', 'ts');
  const machines = join(folder, 'notes.ts');
  symlinkSync(join(root, 'packages/node/node_modules'), join(folder, 'node_modules'));
  writeFileSync(machines, notes);
  const cluster = await TestCluster.start({ machines, voters: 1 });
  const call = (name: string, ...argument: unknown[]) => {
    const handle = cluster.node(1).machine(1);
    return cluster.complete(handle[name](...argument));
  };

  expect([await call('join', 'ann'), await call('join', 'ann')]).toMatchObject(['ann', { code: 'TAKEN' }]);
  expect(await call('add', { author: 'ann', text: 'buy milk' })).toBe(1);
  await expect(call('add', { author: 'bob', text: 'x' })).rejects.toMatchObject({ code: 'COMMAND_FAILED' });

  const steps = codeBlocks('docs/typed/sqlite.md', 'sql').map((sql) => JSON.stringify(sql));
  writeFileSync(
    machines,
    notes.replace('\n  ];\n', () => `${steps.join()}];\n${members.join('')}`),
  );
  await cluster.deploy(machines);
  await cluster.waitForRelease();
  expect(await call('list')).toEqual([{ text: 'buy milk' }]);
  await call('add', { author: 'ann', text: 'buy tea' });
  expect(await call('find', 'buy')).toEqual([{ text: 'buy milk' }, { text: 'buy tea' }]);
  expect(await call('find', 'tea" OR "milk')).toEqual([]);
  expect(await call('ranking')).toEqual([{ author: 'ann', notes: 2n }]);
  await call('leave', 'ann');
  expect([await call('list'), await call('find', 'buy')]).toEqual([[], []]);
  await cluster.close();
});
