/** `StrictSqliteMachine` in a cluster. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { TestCluster } from '@gaios/testkit/cluster';
import { afterAll, expect, test } from '@jest/globals';
import { unchecked } from '../../../node/src/index.ts';

class Notes extends StrictSqliteMachine<{ event: string }> {
  static readonly smId = 1;
  migrations = ['CREATE TABLE notes (text TEXT NOT NULL)'];
  add = this.command(unchecked<string>(), (text, at) => {
    const id = this.database.run('INSERT INTO notes VALUES (?)', text).lastInsertRowid;
    this.expire.set(text, at.nowMs + 5_000, id);
    this.emit(`added ${text}`);
    return Number(id);
  });
  texts = this.view(() => this.database.all('SELECT text FROM notes').map(({ text }) => text));
  cheat = this.view(() => this.database.run('DELETE FROM notes'));
  expire = this.timer((id: number | bigint) => {
    this.database.run('DELETE FROM notes WHERE rowid = ?', id);
    this.notify.add(Number(id));
  });
  notify = this.effect<number>();
}

const root = mkdtempSync(join(tmpdir(), 'gaios-sqlite-machine-'));
afterAll(() => rmSync(root, { recursive: true }));

test.each([false, true])(
  'timers, events and effects outlast a restart of all nodes; safeIntegers %s',
  async (safeIntegers) => {
    const cluster = await TestCluster.start({
      stateMachines: (_, nodeId) => [
        new Notes({ directory: join(root, `${safeIntegers}${nodeId}`), safeIntegers }),
      ],
    });
    const notes = () => cluster.node(1).machine(Notes);
    const events = notes().watch();
    expect(await cluster.complete(Promise.all([notes().add('a'), notes().add('\ud800')]))).toEqual([1, 2]);
    const { cursor } = (await cluster.complete(events.next())).value;
    await expect(cluster.complete(notes().cheat())).rejects.toMatchObject({ code: 'MACHINE_QUERY_FAILED' });

    await cluster.close();
    await cluster.startAll();
    const performed = [];
    for (const node of cluster.nodes) node.perform(Notes, 'notify', (id) => performed.push(id));
    expect(await cluster.complete(notes().texts())).toHaveLength(2);
    expect((await cluster.complete(notes().watch({ after: cursor }).next())).value.event).toBe(
      'added \ud800',
    );
    await cluster.advance(6_000);
    expect(await cluster.complete(notes().texts())).toEqual([]);
    expect(performed).toEqual([1, 2]);
    expect(cluster.node(2).status().groups[0].machines).toMatchObject([{ timers: 0, events: 2, effects: 0 }]);
    await cluster.close();
  },
);
