/** All groups of the node at a glance. They are drawn on a canvas, since 10,000 elements would make the page slow. */

import type { Grid, NodeRow } from 'gaios/console-data';
import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { cellsOf, describe, hasTrouble, layoutOf, LOOKS, moved, type Cell, type Layout } from './cells.ts';
import { whole } from './format.ts';
import { useTheme, useWidth, type Theme } from './hooks.ts';
import { colourOf, openGroup, Swatch } from './parts.tsx';

const KEYS = 'Arrow keys move, N finds the next group in trouble, Enter opens.';
/** Smaller cells have no room for their index. */
const LABEL_PITCH = 30;

const open = (groupIdx: number | undefined): void => {
  if (groupIdx !== undefined) openGroup(groupIdx);
};

const hasModifier = ({ altKey, ctrlKey, metaKey }: KeyboardEvent): boolean => altKey || ctrlKey || metaKey;

export const Groups = (props: {
  grid: Grid;
  nodes: readonly NodeRow[];
  opened: number | undefined;
}): VNode => {
  const { grid, nodes, opened } = props;
  const canvas = useRef<HTMLCanvasElement>(null);
  const width = useWidth(canvas);
  const theme = useTheme();
  const cells = useMemo(() => cellsOf(grid), [grid]);
  const layout = layoutOf(cells.length, width);
  const openedAt = cells.findIndex(({ groupIdx }) => groupIdx === opened);
  /** The cell under the pointer, or at which the keys have arrived. */
  const [cursor, setCursor] = useState(-1);
  const pointed = cells[cursor];

  useLayoutEffect(() => {
    if (canvas.current !== null && width > 0)
      draw(canvas.current, { cells, nodes, layout, width, theme, marked: [openedAt, cursor] });
  }, [cells, nodes, width, theme, openedAt, cursor]);

  // In the grid, `N` only moves the cursor. Anywhere else, it opens that group.
  useEffect(() => {
    const pressed = (event: KeyboardEvent): void => {
      const isForOthers =
        event.defaultPrevented || event.target instanceof HTMLInputElement || hasModifier(event);
      if (isForOthers || event.key.toLowerCase() !== 'n') return;
      // The first group is open by default, and has not been found yet.
      const next = cells[moved('n', location.hash === '' ? -1 : openedAt, cells, layout.columns) ?? -1];
      if (next !== undefined && hasTrouble(next)) open(next.groupIdx);
    };
    addEventListener('keydown', pressed);
    return () => removeEventListener('keydown', pressed);
  });

  const under = ({ offsetX, offsetY }: MouseEvent): number => {
    const column = Math.floor(offsetX / layout.pitch);
    return column < layout.columns ? Math.floor(offsetY / layout.pitch) * layout.columns + column : -1;
  };
  const press = (event: KeyboardEvent): void => {
    if (hasModifier(event)) return;
    const at = pointed === undefined ? Math.max(0, openedAt) : cursor;
    const to = moved(event.key === 'N' ? 'n' : event.key, at, cells, layout.columns);
    if (to !== undefined) setCursor(to);
    else if (event.key === 'Enter' || event.key === ' ') open(cells[at]?.groupIdx);
    else return;
    event.preventDefault();
  };

  return (
    <section class="card" aria-label="Groups">
      <div class="heading">
        <h2>
          Groups <span class="muted">{whole(cells.length)}</span>
        </h2>
        <Legend cells={cells} nodes={nodes} />
        <form
          class="go"
          onSubmit={(event) => {
            event.preventDefault();
            open(event.currentTarget.querySelector('input')?.valueAsNumber);
          }}
        >
          <input type="number" min={0} max={65_535} required aria-label="Go to group" placeholder="Go to" />
        </form>
      </div>
      <canvas
        ref={canvas}
        class="grid"
        style={{ height: `${width > 0 ? layout.height : 0}px` }}
        tabIndex={0}
        role="application"
        aria-label={`Grid of groups. ${KEYS}`}
        onKeyDown={press}
        onBlur={() => setCursor(-1)}
        onMouseMove={(event) => setCursor(under(event))}
        onMouseLeave={() => setCursor(-1)}
        onClick={(event) => open(cells[under(event)]?.groupIdx)}
      />
      <p class="small muted" aria-live="polite">
        {pointed === undefined ? `Each group has the colour of its master. ${KEYS}` : describe(pointed)}
      </p>
    </section>
  );
};

const Legend = ({ cells, nodes }: { cells: readonly Cell[]; nodes: readonly NodeRow[] }): VNode => {
  const count = (is: (cell: Cell) => boolean): number => cells.filter(is).length;
  const rows: [colour: string, label: string, count: number][] = [
    ...nodes.map(({ nodeId, masterOf }): [string, string, number] => [
      colourOf(nodes, nodeId),
      `node ${nodeId}`,
      masterOf,
    ]),
    ['lag', 'a member lags', count(({ lag }) => lag > 0)],
    ...Object.entries(LOOKS).map(([condition, { colour, label }]): [string, string, number] => [
      colour,
      label,
      count((cell) => cell.condition === condition),
    ]),
  ];
  return (
    <ul class="legend">
      {rows
        .filter((row) => row[2] > 0)
        .map(([colour, label, groups]) => (
          <li>
            <Swatch colour={colour} />
            {label}: <b>{whole(groups)}</b>
          </li>
        ))}
    </ul>
  );
};

interface Picture {
  readonly cells: readonly Cell[];
  readonly nodes: readonly NodeRow[];
  readonly layout: Layout;
  readonly width: number;
  readonly theme: Theme;
  /** The positions of the cells that get a frame. */
  readonly marked: readonly number[];
}

const draw = (canvas: HTMLCanvasElement, { cells, nodes, layout, width, theme, marked }: Picture): void => {
  const { pitch, columns, height } = layout;
  canvas.width = Math.round(width * devicePixelRatio);
  canvas.height = Math.round(height * devicePixelRatio);
  const context = canvas.getContext('2d');
  if (context === null) return;
  context.scale(devicePixelRatio, devicePixelRatio);
  context.font = `600 ${Math.min(14, pitch / 2.8)}px ${theme('sans')}`;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  const isLarge = pitch >= LABEL_PITCH;
  const gap = isLarge ? 6 : Math.ceil(pitch / 10);
  const side = pitch - gap;
  const cornerOf = (at: number): [number, number] => [
    (at % columns) * pitch + Math.floor(gap / 2),
    Math.floor(at / columns) * pitch + Math.floor(gap / 2),
  ];
  const fill = (colour: string, [x, y]: [number, number], share = 1): void => {
    const part = Math.ceil(side * share);
    context.fillStyle = theme(colour);
    if (!isLarge) return context.fillRect(x, y + side - part, side, part);
    context.beginPath();
    context.roundRect(x, y + side - part, side, part, share === 1 ? 6 : [0, 0, 6, 6]);
    context.fill();
  };
  // Among thousands of small cells, one in trouble stands out only if the others are pale.
  const paleness = !isLarge && cells.some(hasTrouble) ? 0.35 : 1;
  for (const [at, cell] of cells.entries()) {
    const { groupIdx, condition, master, lag } = cell;
    context.globalAlpha = hasTrouble(cell) ? 1 : paleness;
    const corner = cornerOf(at);
    fill(condition === '+' ? colourOf(nodes, master) : LOOKS[condition].colour, corner);
    // The bar grows with the digits of the lag. In a large cell it leaves the index readable. In a small one it
    // would hide a graver condition.
    if (lag > 0 && (isLarge || condition === '+' || condition === '-'))
      fill('lag', corner, Math.min(1, 0.5 + Math.log10(lag) / 8) * (isLarge ? 0.35 : 1));
    if (!isLarge) continue;
    context.fillStyle = theme('on-node');
    context.fillText(String(groupIdx), corner[0] + side / 2, corner[1] + side / 2 + 1, side - 2);
  }
  context.globalAlpha = 1;
  context.strokeStyle = theme('text');
  context.lineWidth = 2;
  const margin = isLarge ? 2 : 1;
  for (const [x, y] of marked.filter((at) => cells[at] !== undefined).map(cornerOf)) {
    context.beginPath();
    context.roundRect(x - margin, y - margin, side + 2 * margin, side + 2 * margin, isLarge ? 8 : 1);
    context.stroke();
  }
};
