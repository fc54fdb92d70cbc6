/** A cluster of the last release follows docs/upgrading.md under load, and each restart interrupts a spread of its slots. */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect } from '@jest/globals';
import { PAUSE_MS, Served } from '@gaios/test-harness/served';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { THIS_CHECKOUT, writeProject } from '@gaios/test-harness/shop';
import { directory } from '@gaios/test-harness/temporary-folder';
import { needs } from '../support/needs.ts';
import { until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

afterEach(() => ServerProcess.killAll());

const WORDS = Array.from({ length: 200 }, (_, at) => `word-${at}`);
const CALLERS = 4;
const SPREAD = ['slots', 'spread', '--groups', 4, '--pause', 60];

/**
 * Counts words, as the class in the manual of 0.12.0 does. While the file `slow` exists, each page takes so long that no spread
 * ends before its node is restarted.
 */
const SOURCE = `
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { SqliteStateMachine } from '@gaios/sm-sqlite';
import { slotOfKey } from 'gaios/engine';

export class Words extends SqliteStateMachine {
  static groups = 2;
  smId = 1;
  migrations = ['CREATE TABLE words (word TEXT PRIMARY KEY, count INTEGER NOT NULL, slot INTEGER NOT NULL) STRICT'];

  apply(db, value, { slot, move }) {
    const text = Buffer.from(value).toString();
    if (move === 'drop') return void db.run('DELETE FROM words WHERE slot = ?', slot);
    if (move === 'import') return void db.run('INSERT INTO words VALUES (?, ?, ?)', ...JSON.parse(text), slot);
    db.run('INSERT INTO words VALUES (?, 1, ?) ON CONFLICT DO UPDATE SET count = count + 1', text, slotOfKey(text, 2));
    return db.value('SELECT count FROM words WHERE word = ?', text);
  }

  query(word, { groupIdx }) {
    return this.read(groupIdx, (db) => db.value('SELECT count FROM words WHERE word = ?', word));
  }

  async exportSlot(slot, after = '', { groupIdx }) {
    const sql = 'SELECT word, count FROM words WHERE slot = ? AND word > ? ORDER BY word LIMIT 1';
    const [row] = this.read(groupIdx, (db) => db.all(sql, slot, after));
    if (row === undefined) return undefined;
    if (existsSync(new URL('../slow', import.meta.url))) await sleep(500);
    return { bytes: Buffer.from(JSON.stringify([row.word, row.count])), last: row.word };
  }
}

export const expose = [1];
`;

const codeOf = (name, checkout) => ({
  checkout,
  module: writeProject(join(directory, name), SOURCE, { checkout, usesReleases: false }),
});

const isMoving = ({ groups }) =>
  groups.some(({ movingSlots = [] }) => movingSlots.some(({ state }) => state === 'arriving'));

needs('git')(
  'a cluster of 0.12.0 goes back and then to this build in the middle of a spread, and every call is executed once',
  async () => {
    const release = codeOf('release', await buildRelease(COMMITS['0.12.0']));
    const upgraded = codeOf('upgraded', THIS_CHECKOUT);
    const served = await Served.in(join(directory, 'cluster'));
    await served.startAll(release);
    const client = await served.connect();
    const counts = new Map();
    const count = async (word) => {
      const expected = (counts.get(word) ?? 0) + 1;
      expect(await client.stateMachine(1, { key: word }).propose(Buffer.from(word))).toBe(expected);
      counts.set(word, expected);
    };
    await Promise.all(WORDS.map(count));

    const load = { calls: 0, failures: [], isOver: false };
    const call = async (first) => {
      for (let at = first; !load.isOver; at += CALLERS, load.calls++, await sleep(PAUSE_MS))
        await count(WORDS[at % WORDS.length]);
    };
    const callers = Array.from({ length: CALLERS }, (_, at) =>
      call(at).catch((error) => load.failures.push(error)),
    );
    const progress = async () => {
      const least = load.calls + 5 * CALLERS;
      await until('more words are counted', () => load.calls > least || load.failures.length > 0);
      expect(load.failures).toEqual([]);
    };

    try {
      writeFileSync(join(directory, 'slow'), '');
      // Node 3 keeps the way back open until the last restart. Each build directs a spread, and finishes moves of the other.
      for (const [nodeId, code] of [
        [1, upgraded],
        [2, upgraded],
        [1, release],
        [1, upgraded],
        [3, upgraded],
      ]) {
        const spread = served
          .admin([...SPREAD, '--concurrency', 1], [nodeId])
          .catch(({ message }) => message);
        await progress();
        await served.untilStatus('a slot is copied', isMoving, [nodeId]);
        await served.restart(nodeId, code);
        expect(await spread).toContain('Run the same command again');
      }
      rmSync(join(directory, 'slow'));
      await served.untilStatus('the switch', ({ groups }) =>
        groups.every((each) => each.clusterVersion === 3),
      );
      await served.admin(SPREAD);
      await progress();
      load.isOver = true;
      await Promise.all(callers);

      expect(load.failures).toEqual([]);
      for (const [word, expected] of counts)
        expect([word, await client.stateMachine(1, { key: word }).read(word)]).toEqual([word, expected]);
      const { groups, conflicts } = JSON.parse(await served.admin(['slots', 'show', '--json']));
      expect(conflicts).toEqual([]);
      expect(groups.map(({ slots }) => slots.length > 64)).toEqual([true, true, true, true]);
      await served.admin(['status', '--check']);
      expect(served.errors).toEqual([]);
    } finally {
      load.isOver = true;
      await client.close();
    }
  },
  900_000,
);
