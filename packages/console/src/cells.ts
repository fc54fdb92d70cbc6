/** The grid of groups as cells: what each stands for, and where it is. */

import type { Condition, Grid } from 'gaios/console-data';
import { counted } from './format.ts';

export interface Cell {
  readonly groupIdx: number;
  readonly condition: Condition;
  readonly master: number;
  readonly lag: number;
}

export interface Layout {
  /** From one cell to the next, in CSS pixels. */
  readonly pitch: number;
  readonly columns: number;
  readonly height: number;
}

/** How the grid and its legend show each condition. A group that simply serves has the colour of its master. */
export const LOOKS: Readonly<
  Record<Exclude<Condition, '+'>, { readonly colour: string; readonly label: string }>
> = {
  '!': { colour: 'lag', label: 'a member is stalled' },
  n: { colour: 'idle', label: 'being created' },
  '-': { colour: 'idle', label: 'not running here' },
  x: { colour: 'bad', label: 'not serving' },
  s: { colour: 'bad', label: 'stalled on all voters' },
  f: { colour: 'bad', label: 'disks full, commands refused' },
};

const PITCH_MAX = 52;
const PITCH_MIN = 4;
/** Cells shrink to stay within this height, until they are as small as they get. */
const HEIGHT = 320;

export const cellsOf = ({ ranges, conditions, masters, lags }: Grid): Cell[] =>
  ranges
    .flatMap(([first, count]) => Array.from({ length: count }, (_, at) => first + at))
    .map((groupIdx, at) => ({
      groupIdx,
      condition: conditions[at] as Condition,
      master: masters[at] ?? 0,
      lag: lags[at] ?? 0,
    }));

export const layoutOf = (count: number, width: number): Layout => {
  for (let pitch = PITCH_MAX; ; pitch--) {
    const columns = Math.max(1, Math.floor(width / pitch));
    const height = Math.ceil(count / columns) * pitch;
    if (height <= HEIGHT || pitch === PITCH_MIN) return { pitch, columns, height };
  }
};

export const hasTrouble = ({ condition, lag }: Cell): boolean =>
  (condition !== '+' && condition !== 'n') || lag > 0;

/** The position to which a key moves the cursor. Undefined: the key means nothing here. */
export const moved = (
  key: string,
  at: number,
  cells: readonly Cell[],
  columns: number,
): number | undefined => {
  if (key === 'n') {
    const next = cells.findIndex((cell, index) => index > at && hasTrouble(cell));
    const found = next < 0 ? cells.findIndex(hasTrouble) : next;
    return found < 0 ? at : found;
  }
  const targets: Readonly<Record<string, number>> = {
    ArrowLeft: at - 1,
    ArrowRight: at + 1,
    ArrowUp: at - columns,
    ArrowDown: at + columns,
    Home: 0,
    End: cells.length - 1,
  };
  const to = targets[key];
  return to === undefined || cells[to] !== undefined ? to : at;
};

export const describe = ({ groupIdx, condition, master, lag }: Cell): string => {
  if (condition === 's' || condition === 'n') return `Group ${groupIdx}: ${LOOKS[condition].label}`;
  const facts = [
    master === 0 ? 'no master' : condition === 'x' ? 'no quorum' : `master is node ${master}`,
    condition === '-' && 'not running on this node',
    (condition === '!' || condition === 'f') && LOOKS[condition].label,
    lag > 0 && `a member is ${counted(lag, 'instance')} behind`,
  ];
  return `Group ${groupIdx}: ${facts.filter(Boolean).join(', ')}`;
};
