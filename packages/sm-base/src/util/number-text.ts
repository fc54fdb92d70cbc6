/** Formats counts, and lists of groups or nodes, for human readers. */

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

const RANGES_LENGTH_MAX = 30;

/** The ranges of these groups, cut if they are long: `0,2,4,... (500 groups)`. */
export const shortRanges = (groupIdxs: readonly number[]): string => {
  const text = ranges(groupIdxs);
  if (text.length <= RANGES_LENGTH_MAX) return text;
  return `${text.slice(0, text.lastIndexOf(',', RANGES_LENGTH_MAX / 2))},... (${groupIdxs.length} groups)`;
};

/** Formats a count with its noun: `1 group`, or `2 groups`. */
export const counted = (count: number, noun: string, format: (count: number) => string = String): string =>
  `${format(count)} ${noun}${count === 1 ? '' : 's'}`;

/** Formats a list of groups: `group 3`, or `groups 0-3,7`. */
export const groupsText = (groupIdxs: readonly number[]): string =>
  `${groupIdxs.length === 1 ? 'group' : 'groups'} ${ranges(groupIdxs)}`;

/** Formats a list of nodes: `node 3`, or `nodes 1-2`. */
export const nodesText = (nodeIds: readonly number[]): string =>
  `${nodeIds.length === 1 ? 'node' : 'nodes'} ${ranges(nodeIds)}`;
