/** The tables of `gaios status`. Those of a large cluster are summed up, so that they fit on a screen. */

import type { GroupStatus, NodeStatus } from 'gaios/engine';
import { awaitedPeers, distinct, groupBy, grouped, lacksQuorum } from '@gaios/operations/client/internal';
import { groupRanges, nodesText, ranges, shortRanges, table, type Cell } from '../table.ts';
import type { Heard } from './ask.ts';

/** The most nodes, and the most rows of groups, that are listed one by one. */
const NODES_MAX = 7;
const ROWS_MAX = 12;

export const isLarge = (answers: readonly NodeStatus[]): boolean =>
  answers.some((status) => awaitedPeers(status).length >= NODES_MAX) || groupRows(answers).length > ROWS_MAX;

export const nodesTable = (heard: readonly Heard<NodeStatus>[], isSummary: boolean): string => {
  const nodes = heard.flatMap((each) => ('answer' in each ? nodeOf(each.client.address, each.answer) : []));
  if (!isSummary)
    return table(
      ['node', 'admin', 'state', 'version', 'boot', 'leads', 'groups', 'peers'],
      nodes.map(({ nodeId, admin, state, version, boot, leads, groups, peers }) => [
        nodeId,
        admin,
        state,
        version,
        boot,
        leads,
        groups,
        peers.map((peer) => `${peer.nodeId}:${peer.state}`).join(' '),
      ]),
    );
  return table(
    ['nodes', 'state', 'version', 'leads', 'groups', 'no link to'],
    grouped(nodes, ({ state, version, lost }) => `${state} ${version} ${lost}`).map((some) => [
      ranges(some.map(({ nodeId }) => nodeId)),
      some[0].state,
      some[0].version,
      span(some.map(({ leads }) => leads)),
      span(some.map(({ groups }) => groups)),
      some[0].lost || undefined,
    ]),
  );
};

interface NodeRow extends Pick<NodeStatus, 'nodeId' | 'version' | 'boot' | 'peers'> {
  readonly admin: string;
  readonly state: string;
  readonly leads: number;
  readonly groups: number;
  readonly lost: string;
}

const nodeOf = (admin: string, status: NodeStatus): NodeRow => {
  const { nodeId, state, version, boot, groups } = status;
  const peers = awaitedPeers(status);
  return {
    nodeId,
    admin,
    state: state === 'running' && groups.length > 0 && groups.every(lacksQuorum) ? 'no quorum' : state,
    version,
    boot,
    leads: groups.filter(({ leader }) => leader === nodeId).length,
    groups: groups.length,
    peers,
    lost: ranges(peers.flatMap((peer) => (peer.state === 'up' ? [] : peer.nodeId))),
  };
};

const span = (counts: readonly number[]): string =>
  distinct([Math.min(...counts), Math.max(...counts)]).join(' to ');

/** `short`: long lists of groups are cut. */
export type GroupsForm = 'all' | 'short' | 'summary';

export const groupsTable = (answers: readonly NodeStatus[], form: GroupsForm): string => {
  const rows = form === 'summary' ? summaryRows(answers) : groupRows(answers);
  const head = form === 'summary' ? ['voters'] : ['leader', 'members (L: learner)', 'on nodes'];
  return table(
    ['groups', 'state', ...head, 'behind'],
    rows.map((some) => [
      form === 'all' ? groupRanges(some) : shortRanges(some.map(({ groupIdx }) => groupIdx)),
      ...some[0].cells,
      some.reduce((most, { lag }) => Math.max(most, lag), 0),
    ]),
  );
};

interface Standing {
  readonly groupIdx: number;
  readonly cells: readonly Cell[];
  readonly lag: number;
}

type Rows = [Standing, ...Standing[]][];
type Replica = { readonly status: NodeStatus; readonly group: GroupStatus };

/** Groups with the same cells share a row, because there may be thousands. */
const rowsOf = (
  answers: readonly NodeStatus[],
  split: (replicas: [Replica, ...Replica[]]) => (readonly [cells: readonly Cell[], of: readonly Replica[]])[],
): Rows => {
  const replicas = answers.flatMap((status) => status.groups.map((group) => ({ status, group })));
  const standings = [...groupBy(replicas, ({ group }) => group.groupIdx)].flatMap(([groupIdx, all]) => {
    const furthest = Math.max(0, ...all.map(({ group }) => group.chosenUpTo));
    return split(all).map(([cells, some]) => ({
      groupIdx,
      cells,
      lag: Math.max(0, ...some.map(({ group }) => furthest - group.executedUpTo)),
    }));
  });
  return grouped(standings, ({ cells }) => JSON.stringify(cells));
};

/** Nodes that agree on a group share a row. */
const groupRows = (answers: readonly NodeStatus[]): Rows =>
  rowsOf(answers, (all) =>
    grouped(all, (replica) => JSON.stringify(cellsOf(replica))).map((some) => [
      [...cellsOf(some[0]), ranges(some.map(({ status }) => status.nodeId))],
      some,
    ]),
  );

const cellsOf = ({ status: { absentLearners = [] }, group }: Replica): Cell[] => {
  const who = group.members
    .filter(({ nodeId }) => !absentLearners.includes(nodeId))
    .map(({ nodeId, role }) => `${nodeId}${role === 'learner' ? 'L' : ''}`);
  return [stateOf(group), group.leader === 0 ? 'none' : group.leader, who.join(' ')];
};

const stateOf = (group: GroupStatus): string => (lacksQuorum(group) ? 'no quorum' : group.state);

/** The leader's view of the voters counts, if it has answered. */
const summaryRows = (answers: readonly NodeStatus[]): Rows =>
  rowsOf(answers, (all) => {
    const { status, group } = all.find((each) => each.group.leader === each.status.nodeId) ?? all[0];
    const voters = group.members.flatMap(({ nodeId, role }) => (role === 'learner' ? [] : nodeId));
    const down = status.peers.flatMap(({ nodeId, state }) =>
      state !== 'up' && voters.includes(nodeId) ? nodeId : [],
    );
    const states = new Set([
      ...all.map((each) => stateOf(each.group)),
      ...(group.leader === 0 ? ['no leader'] : []),
    ]);
    const up = `${voters.length - down.length} of ${voters.length} up`;
    return [
      [[[...states].toSorted().join(', '), down.length === 0 ? up : `${up}, not ${nodesText(down)}`], all],
    ];
  });
