/** Plans and layouts for people. */

import { groupBy } from '@gaios/operations/client/internal';
import { groupRanges, ranges, table } from '../table.ts';
import type { GroupPlan, NodeLayout, Placement } from './plan.ts';

export interface NodeShare {
  readonly nodeId: number;
  readonly zone?: string | undefined;
  /** The groups in which the node votes. */
  readonly replicas: number;
  readonly masters: number;
}

export const sharesOf = (nodes: readonly NodeLayout[], groups: readonly Placement[]): NodeShare[] =>
  nodes.map(({ nodeId, zone }) => ({
    nodeId,
    zone,
    replicas: groups.filter(({ voters }) => voters.includes(nodeId)).length,
    masters: groups.filter(({ master }) => master === nodeId).length,
  }));

export const sharesText = (shares: readonly NodeShare[]): string =>
  table(
    ['node', 'zone', 'replicas', 'masters'],
    shares.map(({ nodeId, zone, replicas, masters }) => [nodeId, zone, replicas, masters]),
  );

export const isMove = ({ changesMembers, from, to }: GroupPlan): boolean =>
  changesMembers || from.master !== to.master;

/** Groups with the same move share a row. */
export const movesText = (moves: readonly GroupPlan[]): string => {
  const alike = groupBy(moves, ({ from, to }) =>
    JSON.stringify(
      (['voters', 'learners', 'master'] as const).map((part) => changeText(from[part], to[part])),
    ),
  );
  const rows = [...alike].map(([key, some]) => [groupRanges(some), ...(JSON.parse(key) as string[])]);
  return table(['groups', 'replicas', 'learners', 'master'], rows);
};

const changeText = (...sides: (number | readonly number[])[]): string => {
  const [from, to] = sides.map((side) => ranges([side].flat().filter((nodeId) => nodeId !== 0)) || 'none');
  return from === to ? `${from}` : `${from} -> ${to}`;
};

export const summaryText = (moves: readonly GroupPlan[]): string => {
  if (moves.length === 0) return 'nothing to move\n';
  const sum = (count: (move: GroupPlan) => number): number =>
    moves.reduce((total, move) => total + count(move), 0);
  const added = sum(({ from, to }) => to.voters.filter((nodeId) => !from.voters.includes(nodeId)).length);
  const removed = sum(({ from, to }) => from.voters.filter((nodeId) => !to.voters.includes(nodeId)).length);
  const masters = sum(({ from, to }) => Number(from.master !== to.master));
  return `replicas to add: ${added}, to remove: ${removed}; masters to move: ${masters}\n`;
};
