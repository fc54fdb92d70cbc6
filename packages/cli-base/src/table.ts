/** Text tables. Columns are as wide as their content, and aligned to the left, or to the right for numbers. */

import { printable } from '@gaios/sm-base';
import { ranges } from '@gaios/operations/client/internal';

export {
  counted,
  groupsText,
  nodesText,
  ranges,
  shortRanges,
  timeText,
} from '@gaios/operations/client/internal';

/** `null` is the NULL of SQL. */
export type Cell = string | number | bigint | null | undefined;

/** The text ends with a newline. */
export const table = (head: readonly string[], rows: readonly (readonly Cell[])[]): string => {
  const texts = rows.map((row) => head.map((_, at) => textOf(row[at])));
  const names = head.map(printable);
  const widths = names.map((name, at) =>
    texts.reduce((width, row) => Math.max(width, (row[at] ?? '').length), name.length),
  );
  const isNumber = head.map((_, at) => rows.length > 0 && rows.every((row) => typeof row[at] !== 'string'));
  const line = (row: readonly string[]): string =>
    row
      .map((text, at) => (isNumber[at] ? text.padStart(widths[at] ?? 0) : text.padEnd(widths[at] ?? 0)))
      .join('  ')
      .trimEnd();
  return `${[names, ...texts].map(line).join('\n')}\n`;
};

const textOf = (cell: Cell): string =>
  cell === undefined ? '-' : cell === null ? 'NULL' : printable(String(cell));

/** The ranges of the groups of these items. */
export const groupRanges = (items: readonly { readonly groupIdx: number }[]): string =>
  ranges(items.map(({ groupIdx }) => groupIdx));
