/** Changes better-sqlite3 from 12 to 13 under SQL whose results differ between them: carelessly, and as docs/upgrading.md says. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { Served } from '@gaios/test-harness/served';
import { IMPORTS, writeProject } from '@gaios/test-harness/shop';
import { until } from '@gaios/test-harness/sockets';
import { needs } from '../support/needs.ts';
import { oldAndNewNode } from '../support/other-node.ts';

/** Only the SQLite of version 13 knows 'end of month'. The versions also lay out an R-tree differently. */
const SOURCE = `${IMPORTS}
export class Bills extends StrictSqliteMachine {
  static smId = 1;
  migrations = ['CREATE TABLE bills (text TEXT, due TEXT); CREATE VIRTUAL TABLE places USING rtree(id, x1, x2, y1, y2)'];
  add = this.command(unchecked(), (text) => this.database.get(
    "INSERT INTO bills VALUES (?, date('2024-02-03', 'end of month')) RETURNING hex(text) AS text, due", text.slice(0, 2)));
  cut = this.command(unchecked(), (text) => this.database.value('SELECT hex(?)', text.slice(0, 2)));
  place = this.command(() => {
    for (let n = 0; n < 300; n++) this.database.run('INSERT INTO places VALUES (NULL, ?, 1000, ?, 1000)', (n * 37) % 101, (n * 53) % 97);
  });
  all = this.view(() => [
    this.database.all('SELECT hex(text) AS text, due FROM bills ORDER BY rowid'),
    this.database.value('SELECT count(*) FROM places'),
  ]);
}`;
const TEXT = 'a\u{1F600}';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-sqlite-upgrade-'));
let served: Served | undefined;
const stopAll = (signal) =>
  Promise.all([...(served?.processes.values() ?? [])].map((each) => each.signal(signal)));
afterAll(async () => {
  await stopAll('SIGKILL');
  rmSync(scratch, { recursive: true, force: true });
});

needs('other-node')(
  'the steps of the manual lose no write, and a node with another SQLite is named',
  async () => {
    const module = writeProject(join(scratch, 'project'), SOURCE);
    const [from, to] = oldAndNewNode();
    const [old, next] = [from, to].map(({ path }) => ({ module, execPath: path }));
    const cluster = (served = await Served.in(join(scratch, 'cluster')));
    const withBills = async (act) => {
      const client = await cluster.connect();
      try {
        return await act(client.machine(1));
      } finally {
        await client.close();
      }
    };
    const acknowledged: unknown[] = [];
    const write = () =>
      withBills(async (bills) => {
        acknowledged.push(await bills.add(TEXT));
        await bills.place();
      });
    /** The checkpoint makes the replicas compare their whole states. */
    const expectAllWrites = async () => {
      await cluster.admin(['checkpoint', 'create']);
      expect(await withBills((bills) => bills.all())).toEqual([acknowledged, 300 * acknowledged.length]);
    };

    await cluster.startAll(old);
    await write();
    await cluster.admin(['checkpoint', 'create']);
    await cluster.admin(['ready', '--for-restart', '--wait', 120]);
    await stopAll('SIGTERM');
    await cluster.startAll(next);
    expect(await cluster.admin(['status'])).not.toContain('SQLite');
    await write();
    await expectAllWrites();
    expect(acknowledged).toEqual([null, '2024-02-29'].map((due) => ({ text: '61EFBFBD', due })));

    await cluster.restart(3, old);
    const versions = `SQLite ${to.sqliteVersion} on nodes 1-2; ${from.sqliteVersion} on node 3`;
    expect(await cluster.admin(['status'])).toContain(versions);
    expect(await withBills((bills) => bills.cut(TEXT))).toBe('61EFBFBD');
    await expectAllWrites();
    expect(cluster.errors).toEqual([]);

    // Whichever node takes the call, only the majority's result is acknowledged.
    const end = await withBills((bills) => bills.add(TEXT)).then(
      ({ due }) => due,
      ({ code }) => code,
    );
    expect(['2024-02-29', 'NOT_CONFIRMED']).toContain(end);
    const named = `different versions of SQLite, ${from.sqliteVersion} and ${to.sqliteVersion}`;
    await until('the fork is explained', () => cluster.errors.some((line) => line.includes(named)), {
      limitMs: 120_000,
    });
  },
  600_000,
);
