import { expect, test } from '@jest/globals';
import type { GroupStatus, ReleaseWait } from '@gaios/services/internal';
import { summarizeReleases, type ReleasesOfNode } from './releases.ts';

type Machine = NonNullable<GroupStatus['machines']>[number];

const target = { number: 1, hash: 'old', label: 'first', atMs: 5 };
const members = [1, 2, 3, 4].map((nodeId) => ({ nodeId, role: nodeId === 4 ? 'learner' : 'voter' }));

/** Node 3 leads, and node 4 is a learner. */
const node = (
  nodeId: number,
  hash: string,
  waiting?: ReleaseWait,
  more: Partial<Machine> = {},
): ReleasesOfNode => ({
  nodeId,
  releases: { own: { hash }, smIds: [1], target, history: [target], ...(waiting && { waiting }) },
  groups: [
    {
      groupIdx: 0,
      leader: 3,
      members: members as unknown as GroupStatus['members'],
      machines: [{ smId: 1, name: 'Users', version: 1, release: target, ...more } as Machine],
    },
  ],
});

const said = (...nodes: ReleasesOfNode[]): string[] | undefined =>
  summarizeReleases(nodes)?.remarks.map(({ text, remedy }) =>
    remedy ? `${text} > ${remedy.command}` : text,
  );

test('a cluster at rest has a history and no remarks, and one without releases has neither', () => {
  expect(summarizeReleases([node(1, 'old')])).toEqual({
    history: [{ ...target, state: 'target, in force' }],
    remarks: [],
  });
  expect(summarizeReleases([{ nodeId: 1, groups: [] }])).toBeUndefined();
});

test('a deployment names the voters that it waits for, whichever code the leader has', () => {
  expect(said(node(1, 'new'), node(2, 'old'), node(3, 'old'), node(4, 'old'))).toEqual([
    'Release new is on node 1, but is not the target. It waits for nodes 2-3.',
  ]);
  expect(said(node(3, 'new', { reason: 'deployment', message: 'any', nodeIds: [1, 2] }))).toEqual([
    'Release new is on node 3, but is not the target. It waits for nodes 1-2.',
  ]);
});

test('nothing is guessed about nodes that were not asked, or about the code of a learner', () => {
  expect(said(node(1, 'new'))).toEqual(['Release new is on node 1, but is not the target. > gaios status']);
  expect(said(node(1, 'old'), node(2, 'old'), node(3, 'old'), node(4, 'older'))).toEqual([
    'Release older is on node 4, but is not the target.',
  ]);
});

test('a confirmation comes with its command', () => {
  const message = 'for Users, the release lacks step 2. Run `gaios machine upgrade --confirm`';
  expect(said(node(3, 'new', { reason: 'confirmation', message, nodeIds: [], smId: 1 }))).toEqual([
    `Release new is on node 3, but is not the target. F${message.slice(1)}. > gaios machine upgrade --confirm`,
  ]);
});

test('a machine that the target lacks is named', () => {
  expect(said(node(1, 'old', undefined, { smId: 2, name: 'Tags' }))).toEqual([
    'The target lacks Tags, which serves on under release 1.',
  ]);
});

test('what a migration threw is not quoted', () => {
  const error = 'ann@example.com';
  const wait = { reason: 'migration', message: 'the switch would fail', nodeIds: [], error } as const;
  expect(
    said(
      node(1, 'old', undefined, { pendingSwitch: { to: 2 } }),
      node(3, 'new', wait, { pendingSwitch: { to: 2, error } }),
    ),
  ).toEqual([
    'Release new is on node 3, but is not the target. The switch would fail. > gaios machine failures',
    'The switch of Users to release 2 in group 0 fails. The machine serves on under its old code. > gaios machine failures',
  ]);
});
