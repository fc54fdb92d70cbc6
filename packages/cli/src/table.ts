/** Text tables. Columns are as wide as their content, and aligned to the left, or to the right for numbers. */

import { printable } from '@gaios/sm-base';

export type Cell = string | number | undefined;

/** The text ends with a newline. */
export const table = (head: readonly string[], rows: readonly (readonly Cell[])[]): string => {
  const texts = rows.map((row) => head.map((_, at) => textOf(row[at])));
  const widths = head.map((name, at) => Math.max(name.length, ...texts.map((row) => (row[at] ?? '').length)));
  const isNumber = head.map(
    (_, at) => rows.length > 0 && rows.every((row) => typeof (row[at] ?? 0) === 'number'),
  );
  const line = (row: readonly string[]): string =>
    row
      .map((text, at) => (isNumber[at] ? text.padStart(widths[at] ?? 0) : text.padEnd(widths[at] ?? 0)))
      .join('  ')
      .trimEnd();
  return `${[head, ...texts].map(line).join('\n')}\n`;
};

const textOf = (cell: Cell): string => (cell === undefined ? '-' : printable(String(cell)));

/** Sorted numbers, with runs as ranges: `0-3,7`. */
export const ranges = (numbers: readonly number[]): string => {
  const parts: [from: number, to: number][] = [];
  for (const each of numbers.toSorted((a, b) => a - b)) {
    const last = parts.at(-1);
    if (last !== undefined && each <= last[1] + 1) last[1] = each;
    else parts.push([each, each]);
  }
  return parts.map(([from, to]) => (from === to ? `${from}` : `${from}-${to}`)).join(',');
};

/** The ranges of the groups of these items. */
export const groupRanges = (items: readonly { readonly groupIdx: number }[]): string =>
  ranges(items.map(({ groupIdx }) => groupIdx));

/** `group 3`, or `groups 0-3,7`. */
export const groupsText = (groupIdxs: readonly number[]): string =>
  `${groupIdxs.length === 1 ? 'group' : 'groups'} ${ranges(groupIdxs)}`;

/** `node 3`, or `nodes 1-2`. */
export const nodesText = (nodeIds: readonly number[]): string =>
  `${nodeIds.length === 1 ? 'node' : 'nodes'} ${ranges(nodeIds)}`;

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
