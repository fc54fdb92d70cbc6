import { expect, test } from '@jest/globals';
import { machineVersionsText } from '../machine/versions.ts';
import { LAST_RELEASE, versionsOf, versionsText, wayBackText } from './versions.ts';

/** Nodes 1 to 3 share a group. */
const answers = (...nodes) =>
  nodes.map(([nodeId, version]) => ({
    nodeId,
    version,
    groups: [{ members: [1, 2, 3].map((each) => ({ nodeId: each })) }],
  }));

test.each([
  [answers([1, '0.3.0'], [2, '0.3.0'], [3, '0.3.0']), '0.3.0', 'All nodes run Gaios 0.3.0.'],
  [
    answers([3, '0.1.0'], [2, '0.1.0'], [1, '0.3.0']),
    null,
    'An upgrade is not finished: Gaios 0.3.0 on node 1; 0.1.0 on nodes 2-3.',
  ],
  [
    answers([2, '0.3.0'], [2, '0.3.0']),
    null,
    'Gaios 0.3.0 on node 2. The version of nodes 1,3 is unknown (not asked, or no answer).',
  ],
])('an upgrade is through only if all members have answered alike (%#)', (heard, common, text) => {
  const versions = versionsOf(heard);
  expect([versions.common, versionsText(versions)]).toEqual([common, `${text}\n`]);
});

test('the versions of SQLite are shown only if they differ', () => {
  const textFor = (...versions) =>
    versionsText(
      versionsOf(
        answers([1, '0.6.0'], [2, '0.6.0'], [3, '0.6.0']).map((each, at) => ({
          ...each,
          sqliteVersion: versions[at],
        })),
      ),
    );
  expect(textFor('3.53.2', '3.53.2', undefined)).toBe('All nodes run Gaios 0.6.0.\n');
  expect(textFor('3.53.2', '3.53.2', '3.54.1')).toContain('SQLite 3.53.2 on nodes 1-2; 3.54.1 on node 3.');
});

test('the way back is closed once a group has the new cluster version', () => {
  const textFor = (version, ...inGroups) =>
    wayBackText([{ version, groups: inGroups.map((clusterVersion) => ({ clusterVersion })) }] as never);
  const wayBack = `The way back to Gaios ${LAST_RELEASE} is`;
  expect(textFor(LAST_RELEASE, undefined)).toBe('');
  expect(textFor('0.100.0', 2, 2)).toBe(`${wayBack} open.\n`);
  expect(textFor('0.100.0', 2, 3)).toBe(`${wayBack} closed.\n`);
});

test.each([
  [1, [1, 1, 1], ''],
  [2, [2, 2, 2], 'State machine 7 has version 2 in groups 0-1.\n'],
  [1, [2, 1, 2], 'State machine 7 has version 1 in groups 0-1. Version 2 waits until it runs on node 2.\n'],
  [
    2,
    [3, 3],
    'State machine 7 has version 2 in groups 0-1. Version 3 is not in force yet. It may wait for node 3 (not asked, or no answer).\n',
  ],
])(
  'the version of a machine on bytes is shown with those who hold up the next (%#)',
  (inForce, owns, text) => {
    const members = [1, 2, 3].map((nodeId) => ({ nodeId }));
    const heard = owns.map((own, at) => ({
      nodeId: at + 1,
      peers: [],
      groups: [0, 1].map((groupIdx) => ({
        groupIdx,
        members,
        ...(own > 1 && { stateMachines: [{ smId: 7, name: '' }], versions: [{ smId: 7, inForce, own }] }),
      })),
    }));
    expect(machineVersionsText(heard as never)).toBe(text);
  },
);

test('a version whose migrations have failed is shown with the node that has the error', () => {
  const members = [{ nodeId: 1 }, { nodeId: 2 }];
  const heard = members.map(({ nodeId }) => {
    const versions = [{ smId: 7, inForce: 1, own: 2, ...(nodeId === 2 && { heldBack: 2 }) }];
    return {
      nodeId,
      peers: [],
      groups: [{ groupIdx: 0, members, stateMachines: [{ smId: 7, name: '' }], versions }],
    };
  });
  expect(machineVersionsText(heard as never)).toBe(
    'State machine 7 has version 1 in group 0. Version 2 is held back, because its migrations have failed in a trial. ' +
      'The log of node 2 has the error. Correct the step or the rows.\n',
  );
});
