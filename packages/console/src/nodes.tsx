/** The nodes and their links, as a ring and as a table. */

import type { Overview } from 'gaios/console-data';
import type { VNode } from 'preact';
import { whole } from './format.ts';
import { colourOf, Swatch } from './parts.tsx';

const WIDTH = 316;
const RADIUS = 76;
/** The ring is wider than high, as the card is. */
const STRETCH = 1.2;

export const Nodes = (overview: Overview): VNode => {
  const { nodes, nodeId: self } = overview;
  return (
    <section class="card" aria-label="Nodes">
      <h2>Nodes</h2>
      <Ring {...overview} />
      <table>
        <thead>
          <tr>
            <th>Node</th>
            <th>Address and state</th>
            <th class="number">Master of</th>
          </tr>
        </thead>
        <tbody>
          {nodes.map(({ nodeId, address, state, reason, isLearner, isDiskFull, masterOf }) => (
            <tr key={nodeId}>
              <td>
                <Swatch colour={colourOf(nodes, nodeId)} />
                {nodeId}
              </td>
              <td class="wide">
                {address}
                <p class={state === 'up' && !isDiskFull ? 'small muted' : 'small error'}>
                  {[state, isDiskFull && 'disk full', isLearner && 'learner', nodeId === self && 'this node']
                    .filter(Boolean)
                    .join(', ')}
                  {reason && `: ${reason}`}
                </p>
              </td>
              <td class="number">{whole(masterOf)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
};

const Ring = ({ nodes, links, nodeId: self }: Overview): VNode => {
  const size = Math.min(21, 170 / nodes.length);
  const places = new Map(nodes.map(({ nodeId }, at) => [nodeId, placeOf(at, nodes.length)]));
  const heights = [...places.values()].map(({ y }) => y);
  const top = Math.min(...heights) - size - 6;
  const height = Math.max(...heights) + size + 6 - top;
  const up = links.filter(({ state }) => state === 'up').length;
  return (
    <svg
      class="ring"
      viewBox={`${-WIDTH / 2} ${top} ${WIDTH} ${height}`}
      role="img"
      aria-label={`${up} of ${links.length} links are up`}
    >
      {links.map(({ between: [one, other], state }) => {
        const [from, to] = [places.get(one), places.get(other)];
        return (
          <line class={state} x1={from?.x} y1={from?.y} x2={to?.x} y2={to?.y}>
            <title>{`Link between nodes ${one} and ${other}: ${state}`}</title>
          </line>
        );
      })}
      {nodes.map(({ nodeId, state }) => {
        const { x, y } = places.get(nodeId) ?? { x: 0, y: 0 };
        const colour = `var(--${colourOf(nodes, nodeId)})`;
        return (
          <g class={state === 'up' ? '' : 'missing'} transform={`translate(${x} ${y})`}>
            {nodeId === self && <circle class="self" r={size + 4} stroke={colour} />}
            <circle r={size} fill={colour} />
            <text font-size={size * (nodeId < 1000 ? 0.75 : 0.5)}>{nodeId}</text>
          </g>
        );
      })}
    </svg>
  );
};

/** Clockwise from the top; two nodes stand side by side. */
const placeOf = (at: number, count: number): { x: number; y: number } => {
  const angle = (2 * Math.PI * at) / count - (count === 2 ? Math.PI / 2 : 0);
  return { x: STRETCH * RADIUS * Math.sin(angle), y: -RADIUS * Math.cos(angle) };
};
