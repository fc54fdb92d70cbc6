/** A skip under a release. The other rules of skips have probes in verify/src/skips. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';

const folder = mkdtempSync(join(tmpdir(), 'gaios-skips-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** `walk` runs SQL at each level, so the stack may also end within a call of the database. */
const moduleWith = (name: string, end: string): string => {
  const path = join(folder, `${name}.mjs`);
  writeFileSync(
    path,
    `import { unchecked } from 'gaios';
    import { StrictSqliteMachine } from 'gaios/sqlite';
    export class Steps extends StrictSqliteMachine {
      static smId = 1;
      migrations = ['CREATE TABLE steps (size REAL)'];
      #walk = (left) => (${end} ? 0 : this.database.value('SELECT 1') + this.#walk(left - 1));
      walk = this.command(unchecked(), (size) => {
        this.database.run('INSERT INTO steps VALUES (?)', size);
        return this.#walk(size);
      });
      sizes = this.view(() => this.database.all('SELECT size FROM steps').map(({ size }) => size));
    }`,
  );
  return path;
};

test('an overflow stays given up after a restart, and a refusal ends with the next release', async () => {
  const cluster = await TestCluster.start({
    machines: moduleWith('first', 'left === 0'),
    node: { development: false },
  });
  const walk = (size) => cluster.complete(cluster.node(1).machine(1).walk(size));
  const all = (state) =>
    cluster.until(state, () => cluster.nodes.every((node) => node.status().groups[0].state === state));
  try {
    await cluster.waitForRelease();
    expect(await walk(2)).toBe(2);
    await expect(walk(0.5)).rejects.toMatchObject({ outcome: 'unknown' });
    await all('stalled');
    await cluster.restart(2, 'kept');
    await all('stalled');
    expect(cluster.node(2).status().groups[0]).toMatchObject({
      givenUp: [{ machine: 'Steps', name: 'walk', text: expect.not.stringContaining('Maximum call stack') }],
      stall: { advice: expect.stringContaining('--refuse') },
    });
    const skipped = await cluster.complete(cluster.node(3).machineAdmin(1).skip({ refuse: true }));
    expect(skipped).toMatchObject({ outcome: 'skipped', risks: [] });
    await all('running');
    await expect(walk(3)).rejects.toMatchObject({ code: 'COMMAND_FAILED' });
    await cluster.deploy(moduleWith('second', 'left <= 0'));
    await cluster.waitForRelease();
    expect(await walk(0.5)).toBe(1);
    for (const node of cluster.nodes)
      expect(await cluster.complete(node.machine(1).sizes())).toEqual([2, 0.5]);
  } finally {
    await cluster.close();
  }
}, 120_000);
