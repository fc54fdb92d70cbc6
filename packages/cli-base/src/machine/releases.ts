/** What `gaios status` and `gaios machine list` say about releases. */

import type { ReleaseSummary } from '@gaios/operations/internal';
import { table, timeText } from '../table.ts';

/** Begins with an empty line. Of the releases that no machine runs, it shows only those among the newest `rowsMax`. */
export const releasesText = (summary: ReleaseSummary | undefined, rowsMax = Infinity): string => {
  if (summary === undefined) return '';
  const rows = summary.history
    .filter(({ state }, index) => index < rowsMax || state !== '')
    .map(({ number, hash, label, atMs, state }) => [number, hash, label, timeText(atMs), state]);
  const remarks = summary.remarks.map(({ text, remedy }) => {
    if (remedy === undefined || text.includes(`\`${remedy.command}\``)) return `${text}\n`;
    const { purpose, command, alsoAsks } = remedy;
    return `${text} ${purpose}: \`${command}\`${alsoAsks ? `, with --admin for ${alsoAsks}, too` : ''}.\n`;
  });
  const history = rows.length === 0 ? '' : table(['release', 'hash', 'label', 'since', 'state'], rows);
  return `\n${history}${remarks.join('')}`;
};
