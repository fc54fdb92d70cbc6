/** The examination on random schemas and data. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import fc from 'fast-check';

import { programs } from '../../../../test/support/random-sql.ts';
import { share } from '../../../../test/support/share.ts';
import { examineTypedDatabase } from '../src/typed-database.ts';
import { createOwnTable } from '../../../sm-sqlite-base/src/database/schema.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-examine-'));
const path = join(folder, 'state.db');
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the leaves of the indexes, except for primary keys that hold their table's rows. */
const create = (program: readonly string[]): number[] => {
  rmSync(path, { force: true });
  const database = new Database(path).exec('PRAGMA journal_mode = wal; PRAGMA synchronous = off');
  createOwnTable(database, { groupIdx: 0, smId: 1 });
  for (const statement of program) {
    try {
      database.transaction(() => database.exec(statement))();
    } catch {}
  }
  const leaves = database
    .prepare(
      "SELECT pageno FROM dbstat JOIN sqlite_schema USING (name) WHERE type = 'index' AND pagetype = 'leaf' AND ncell > 0",
    )
    .pluck()
    .all();
  database.close();
  return leaves;
};

test('no program makes a database look damaged, or hides a flipped bit in an index', async () => {
  const property = fc.asyncProperty(programs, fc.nat(), async (program, choice) => {
    const leaves = create(program);
    expect(await examineTypedDatabase(path)).toBeUndefined();
    if (leaves.length === 0) return;
    const bytes = readFileSync(path);
    const page = (leaves[choice % leaves.length] - 1) * 4096;
    const cell = page + bytes.readUInt16BE(page + 8);
    // The last byte of the first entry belongs to its row id or primary key.
    if (bytes[cell] >= 128) return;
    bytes[cell + bytes[cell]] ^= 0x10;
    writeFileSync(path, bytes);
    expect(await examineTypedDatabase(path)).toEqual(expect.any(String));
  });
  await fc.assert(property, { numRuns: share(60, 1_000), ...share({ seed: 1 }, {}), endOnFailure: true });
}, 900_000);
