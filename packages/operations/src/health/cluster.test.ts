import { expect, test } from '@jest/globals';
import type { GroupStatus } from '@gaios/services/internal';
import type { NodeStatus } from '../api/node-types.ts';
import { clusterHealth } from './cluster.ts';

const remarks = (statuses: readonly NodeStatus[]) => clusterHealth(statuses).remarks;

const group = (membershipSteps: readonly string[]): GroupStatus =>
  ({ groupIdx: 4, state: 'running', members: [], membershipSteps }) as unknown as GroupStatus;

const status = (notices: readonly string[], membershipSteps: readonly string[]): NodeStatus =>
  ({
    nodeId: 3,
    state: 'running',
    peers: [],
    groups: [group(membershipSteps)],
    notices,
  }) as unknown as NodeStatus;

test('remarks: each notice of a node and each step of its groups gets a line that names the node', () => {
  expect(remarks([status(['node 1 refuses this node: a restored copy?'], ['this disk is bound'])])).toEqual([
    'node 3: node 1 refuses this node: a restored copy?',
    'node 3: group 4: this disk is bound',
  ]);
});

test('remarks: none if nothing needs attention', () => {
  expect(remarks([status([], [])])).toEqual([]);
});

const onAll = (facts) =>
  [1, 2, 3].map((nodeId) => ({
    ...status([], []),
    nodeId,
    groups: [4, 5].map((groupIdx) => ({ ...group([]), groupIdx, ...facts(nodeId, groupIdx) })),
  }));

test('remarks: a stall is told once, with the error of a stalled node', () => {
  const stalledOn = (nodeIds, extent) =>
    onAll((nodeId) => ({
      stall: { nodeIds, extent, advice: 'Do this' },
      ...(nodeIds.includes(nodeId) && { state: 'stalled', reason: 'it threw' }),
    }));
  expect(remarks(stalledOn([1, 2, 3], 'all'))).toEqual([
    'groups 4-5 are stalled on all voters. Node 1 says of group 4: it threw. Do this',
  ]);
  expect(remarks(stalledOn([3], 'some'))).toEqual([
    'groups 4-5 are stalled on node 3. Node 3 says of group 4: it threw. Do this',
  ]);
});

test('remarks: a fork is told once, also if it has stopped the replicas', () => {
  const answers = onAll((nodeId, groupIdx) => ({
    state: 'stalled',
    reason: 'its replay differs',
    stall: { nodeIds: [1, 2, 3], extent: 'all', advice: 'Do this' },
    forks: [
      { nodeId, smId: 1, cause: 'replay', reaction: 'waits', text: `${nodeId} differs in ${groupIdx}` },
    ],
  }));
  expect(remarks(answers)).toEqual([
    'nodes 1-3 differ from other nodes in groups 4-5. For example, 1 differs in 4',
  ]);
});

test('remarks: replicas that wait for the state of the kept node say what to do if it is gone', () => {
  const [, ...answers] = onAll((nodeId, groupIdx) =>
    groupIdx === 5
      ? {}
      : {
          state: 'stalled',
          condition: 'loading',
          stall: { nodeIds: [2, 3], extent: 'remaining', advice: 'If node 1 cannot send its state, do this' },
          forks: [{ nodeId, smId: 1, cause: 'split', reaction: 'reloads', text: 'it differs' }],
        },
  );
  expect(remarks(answers)).toContain(
    'group 4 waits on nodes 2-3 for the state of another node. If node 1 cannot send its state, do this',
  );
});

test('problems: those of groups come first, and then those of each node, or why it has not answered', () => {
  const [one, , three] = onAll(() => ({ leader: 0, quorumWaitsFor: [2] }));
  expect(clusterHealth([one, new Error('no answer'), { ...three, state: 'closing' }]).problems).toEqual([
    'groups 4-5 have no quorum without node 2',
    'no answer',
    'node 3 is closing',
  ]);
});

test('problems: a group whose leader has a quorum has not lost it, whatever a node says after a pause', () => {
  const [one, two, three] = onAll((nodeId) =>
    nodeId === 3 ? { leader: 0, quorumWaitsFor: [1, 2] } : { leader: 1 },
  );
  const groups = three.groups.map((each) => ({ ...each, members: [{ nodeId: 1 }] }));
  const paused = { ...three, groups, peers: [{ nodeId: 1, state: 'down' }] } as NodeStatus;
  expect(clusterHealth([one, two, paused]).problems).toEqual(['node 3 has no link to node 1']);
  expect(clusterHealth([paused]).problems).toContain('groups 4-5 have no quorum without nodes 1-2');
});

test('messages that have stopped are a problem, which is told once', () => {
  const machines = [{ stoppedChannels: [{ groupIdx: 1, smId: 1, inDoubt: 3 }] }];
  const statuses = onAll((_, groupIdx) => ({ leader: 1, ...(groupIdx === 5 && { machines }) }));
  expect(clusterHealth(statuses).problems).toEqual([
    'messages from group 5 have stopped after a repair or restore',
  ]);
});

test('a full disk is told once, also if only a peer says so', () => {
  const [one, two] = onAll(() => ({ leader: 1 })).map((each) => ({ ...each, fullPeers: [3] }));
  expect(clusterHealth([one, two]).problems).toEqual(['the disk of node 3 is nearly full']);
});
