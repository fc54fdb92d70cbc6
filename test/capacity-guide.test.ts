/** The backfill of docs/typed/running.md converts the rows of an earlier release, between commands and through a restart. */

import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { codeBlocks, root } from './install/project.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-capacity-guide-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const ROWS = 10_500;
const BEFORE = `import { StrictSqliteMachine } from 'gaios/sqlite';
export class Users extends StrictSqliteMachine {
  static smId = 1;
  migrations = ['CREATE TABLE users (id INTEGER PRIMARY KEY, email TEXT NOT NULL) STRICT'];
  fill = this.command(() => {
    for (let id = 1; id <= ${ROWS}; id++) this.database.run('INSERT INTO users VALUES (?, ?)', id, id + '@example.com');
  });
}`;

test('the backfill of the guide converts every row', async () => {
  const machines = join(folder, 'users.ts');
  symlinkSync(join(root, 'packages/node/node_modules'), join(folder, 'node_modules'));
  writeFileSync(machines, BEFORE);
  const cluster = await TestCluster.start({ machines, voters: 1 });
  const call = (name, ...argument) => {
    const handle = cluster.node(1).machine(1);
    return cluster.complete(handle[name](...argument));
  };
  await call('fill');
  writeFileSync(machines, codeBlocks('docs/typed/running.md', 'ts')[0]);
  await cluster.deploy(machines);
  await cluster.waitForRelease();
  expect(await call('remaining')).toBe(ROWS);

  await call('startBackfill');
  while ((await call('remaining')) === ROWS) await cluster.advance(10);
  await call('add', 'ann@example.org');
  expect(await call('remaining')).toBeGreaterThan(ROWS / 2);
  await cluster.restart(1);
  await cluster.advance(30_000);
  expect(await call('remaining')).toBe(0);
  await cluster.close();
});
