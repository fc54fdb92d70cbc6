/** Single cases of the policy, and its assertions. */

import { expect, test } from '@jest/globals';
import { Cluster } from '../../src/autopilot/facts.ts';
import { plan } from '../../src/autopilot/policy.ts';
import { assertRules } from '../../src/autopilot/rules.ts';
import { factsOf, groupOf, idsIn, nodeOf } from './model.ts';

const newVoters = (nodes, groups) => plan(factsOf(nodes, groups)).steps.map((step) => idsIn(step, 'voter'));

test.each([
  ['aabc', true, [[1, 3, 4]]],
  ['aabc', false, []],
  ['abcc', true, []],
])(
  'in the zones %s, a node that has returned, and is reliable: %s, leads to the voters %j',
  (zones, isReliable, voters) => {
    const nodes = [1, 2, 3, 4].map((id) => nodeOf(id, { zone: zones[id - 1], isSteady: id < 4, isReliable }));
    expect(newVoters(nodes, [groupOf(0, [1, 2, 3])])).toEqual(voters);
  },
);

test('a vote goes to a node that has every group, and not to an idle one that still copies', () => {
  const nodes = [1, 2, 3, 4, 5].map((id) =>
    nodeOf(id, {
      isEverywhere: true,
      ...(id === 1 && { state: 'stopping' }),
      ...(id === 5 && { phase: 'new' }),
    }),
  );
  const groups = [groupOf(0, [2, 3, 4]), groupOf(1, [1, 2, 3], { learners: [4, 5], isSmall: false })];
  expect(newVoters(nodes, groups)).toEqual([[2, 3, 4]]);
});

test.each([
  ['no group gets fewer voters', 'vvll', {}],
  ['not unfit', 'vvlv', { unfit: [0] }],
  ['up for a while', 'vvlv', { isSteady: false }],
  ['asks for every group', 'vvv', { isEverywhere: true }],
  ['only when it is lost', 'vvv', { state: 'silent' }],
])('a step fails the rule "%s"', (rule, roles, ofFourth) => {
  const facts = factsOf([nodeOf(1), nodeOf(2), nodeOf(3), nodeOf(4, ofFourth)], [groupOf(0, [1, 2, 3])]);
  const members = roles
    .split('')
    .map((role, at) => ({ nodeId: at + 1, role: role === 'v' ? 'voter' : 'learner' }));
  expect(() => assertRules(new Cluster(facts), facts.groups[0], { members })).toThrow(rule);
});

test.each([
  [[], false, [2, 3, 4]],
  [[0], true, [2, 3, 4]],
  [[0], false, [2, 3, 5]],
])(
  'if the leader cannot run the groups %j and says mayReadmit: %s, and the disk of node 4 has left before, the voters become %j',
  (unfit, mayReadmit, voters) => {
    const nodes = [1, 2, 3, 4, 5].map((id) =>
      nodeOf(id, { ...(id === 1 && { state: 'lost' }), ...(id === 2 && { unfit }) }),
    );
    const groups = [
      groupOf(0, [2, 3, 5]),
      groupOf(1, [1, 2, 3], { learners: [4], returning: [4], mayReadmit }),
    ];
    const step = plan(factsOf(nodes, groups)).steps.find(({ groupIdx }) => groupIdx === 1);
    expect(idsIn(step, 'voter')).toEqual(voters);
  },
);

test.each([
  [[], false, [[]]],
  [[0], true, [[]]],
  [[0], false, []],
])(
  'a spare learner stays only if the leader could not bind its disk again: unfit for %j, mayReadmit: %s',
  (unfit, mayReadmit, learners) => {
    const nodes = [1, 2, 3, 4].map((id) => nodeOf(id, id === 1 ? { unfit } : {}));
    const groups = [groupOf(0, [2, 3, 4]), groupOf(1, [1, 2, 3], { learners: [4], mayReadmit })];
    const steps = plan(factsOf(nodes, groups)).steps.filter(({ groupIdx }) => groupIdx === 1);
    expect(steps.map((step) => idsIn(step, 'learner'))).toEqual(learners);
  },
);
