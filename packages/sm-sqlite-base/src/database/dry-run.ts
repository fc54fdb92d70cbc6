/**
 * Finds out how much room an operation needs, by running it in a transaction that is rolled back. Each page that it changes
 * goes to the write-ahead log first, and so does each page that it frees. So even a DELETE needs as much room as its rows.
 */

import { isLackOfRoom } from '../base/errors.ts';
import type { MachineDatabase } from '../base/machine-database.ts';
import { PAGE_BYTES } from '../base/settings.ts';
import type { DatabaseFile } from './database-file.ts';
import type { OpenDatabase } from './statements.ts';

/** With so small a cache, SQLite writes nearly all changed pages before the commit. */
const CACHE_PAGES = 32;
/** Only after a change of the schema does a rollback drop the statistics that ANALYZE has loaded. */
export const FORGETS_STATISTICS = 'CREATE TEMP TABLE gaios_trial (id); DROP TABLE temp.gaios_trial';

/** Infinity if the disk has filled up. An operation that fails counts with what it has written. No batch may be waiting. */
export const bytesToExecute = (
  file: DatabaseFile,
  writes: OpenDatabase,
  operation: (database: MachineDatabase) => void,
): number => {
  const { raw } = file;
  const { cache, transactions } = writes;
  const [cacheSize, pages] = [Number(raw.pragma('cache_size', { simple: true })), file.count('page_count')];
  let newBytes = 0;
  const body = (): never => {
    raw.exec(FORGETS_STATISTICS);
    writes.step(operation);
    // New pages are in the write-ahead log and in the file at once.
    newBytes = Math.max(0, file.count('page_count') - pages) * PAGE_BYTES;
    throw new Error('the dry run has ended');
  };
  // Afterwards, the write-ahead log holds nothing but what readers need, and what the dry run writes.
  file.tryToMove();
  file.dropUncommitted();
  raw.pragma(`cache_size = ${CACHE_PAGES}`);
  try {
    cache.learnFrom(() => transactions.run(transactions.position, body, () => false));
  } catch (error) {
    if (isLackOfRoom(error)) newBytes = Infinity;
  }
  raw.pragma(`cache_size = ${cacheSize}`);
  return file.dropUncommitted() + newBytes;
};
