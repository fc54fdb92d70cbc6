import { expect, test } from '@jest/globals';
import { versionsOf, versionsText } from './versions.ts';

/** Nodes 1 to 3 share a group. */
const answers = (...nodes) =>
  nodes.map(([nodeId, version]) => ({
    nodeId,
    version,
    groups: [{ members: [1, 2, 3].map((each) => ({ nodeId: each })) }],
  }));

test.each([
  [answers([1, '0.3.0'], [2, '0.3.0'], [3, '0.3.0']), '0.3.0', 'All nodes run Gaios 0.3.0.'],
  [answers([1, '0.1.0'], [2, '0.1.0'], [3, '0.1.0']), '0.1.0', 'All nodes run Gaios 0.1.0 or 0.2.0.'],
  [
    answers([3, '0.1.0'], [2, '0.1.0'], [1, '0.3.0']),
    null,
    'An upgrade is not finished: Gaios 0.3.0 on node 1; 0.1.0 or 0.2.0 on nodes 2-3.',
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
