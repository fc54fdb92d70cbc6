/** The policy in every state of a small cluster, up to the numbering of its nodes. */

import { expect, test } from '@jest/globals';
import { share } from '../../../../test/support/share.ts';
import { membersOf, type Facts, type NodeFacts } from '../../src/autopilot/facts.ts';
import { plan, type Step } from '../../src/autopilot/policy.ts';
import { applied, factsOf, groupOf, idsIn, nodeOf, show } from './model.ts';

const CONDITIONS: Partial<NodeFacts>[] = [
  {},
  { phase: 'new', isSteady: false },
  { state: 'stopping', phase: 'stopping', isSteady: false },
  { state: 'down', isSteady: false },
  { state: 'silent', isSteady: false },
  { state: 'lost', isSteady: false },
];

interface Type {
  condition: Partial<NodeFacts>;
  /** In each group: voter, learner, or nothing. */
  roles: string;
}

/** Group 0 has one voter after its bootstrap. Another group has two after an operator's removal. */
const VOTERS = (groupIdx: number) => (groupIdx === 0 ? [1, 3] : [2, 3]);

function* casts(types: Type[], size: number, from = 0, chosen: Type[] = []): Generator<Type[]> {
  const counts = types[0].roles
    .split('')
    .map((_, at) => chosen.filter(({ roles }) => roles[at] === 'v').length);
  if (counts.some((count) => count > 3)) return;
  if (chosen.length < size)
    for (let at = from; at < types.length; at++) yield* casts(types, size, at, [...chosen, types[at]]);
  else if (counts.every((count, groupIdx) => VOTERS(groupIdx).includes(count))) yield chosen;
}

function* situations(nodeCount: number, groupCount: number): Generator<Facts> {
  let roles = ['v', 'l'];
  while (roles[0].length < groupCount)
    roles = roles.flatMap((some) => ['v', 'l', '-'].map((role) => some + role));
  const types = roles.flatMap((each) => CONDITIONS.map((condition) => ({ condition, roles: each })));
  for (const cast of casts(types, nodeCount)) {
    const having = (groupIdx: number, role: string) =>
      cast.flatMap((type, at) => (type.roles[groupIdx] === role ? at + 1 : []));
    for (const [isSmall, zones] of [
      [true, ''],
      [false, ''],
      [true, 'abcab'],
    ] as const)
      yield factsOf(
        cast.map(({ condition }, at) => nodeOf(at + 1, { ...condition, zone: zones[at] })),
        Array.from({ length: groupCount }, (_, groupIdx) =>
          groupOf(groupIdx, having(groupIdx, 'v'), {
            learners: having(groupIdx, 'l'),
            isSmall: isSmall || groupIdx === 0,
          }),
        ),
      );
  }
}

const must = (holds: boolean, rule: string, facts: Facts): void => {
  if (!holds) throw new Error(`${rule}: ${show(facts)}`);
};

/** The rules in the head of policy.ts. */
const checkStep = (facts: Facts, step: Step): void => {
  const { nodes, groups } = facts;
  const group = groups[step.groupIdx];
  const stateOf = (id: number) => nodes.find(({ nodeId }) => nodeId === id)?.state;
  const voters = idsIn(step, 'voter');
  const promoted = nodes.filter(({ nodeId }) => voters.includes(nodeId) && !group.voters.includes(nodeId));
  const demoted = group.voters.filter((id) => !voters.includes(id));
  must(new Set(step.members.map(({ nodeId }) => nodeId)).size === step.members.length, 'a node twice', facts);
  must(voters.length >= group.voters.length && voters.length <= 3, 'another number of voters', facts);
  must(group.leader !== 0, 'a change without a leader', facts);
  must(
    promoted.every(({ state }) => state === 'up'),
    'a vote for an absent node',
    facts,
  );
  must(
    demoted.every((id) => stateOf(id) !== 'down'),
    'a vote is taken too soon',
    facts,
  );
  if (demoted.some((id) => stateOf(id) === 'up')) {
    const led = groups.filter(({ leader }) => leader !== 0);
    must(
      led.every((each) => each.voters.every((id) => stateOf(id) === 'up')),
      'balance while a voter is absent',
      facts,
    );
    must(
      promoted.every(({ isSteady }) => isSteady),
      'balance onto a node that is not steady',
      facts,
    );
  }
  for (const { nodeId, state } of step.groupIdx === 0 ? nodes : []) {
    if (step.members.some((member) => member.nodeId === nodeId)) continue;
    const isFree = groups.slice(1).every((each) => each.leader !== 0 && !membersOf(each).includes(nodeId));
    must(state === 'lost' && isFree && !group.voters.includes(nodeId), 'a node is forgotten too soon', facts);
  }
};

/** Nothing is left that could be done. */
const checkEnd = (facts: Facts): void => {
  const { nodes, groups } = facts;
  const up = nodes.filter(({ state }) => state === 'up');
  for (const { voters, leader, isSmall } of groups) {
    const states = voters.map((id) => nodes.find(({ nodeId }) => nodeId === id)?.state);
    const absent = states.filter(
      (state) => state === 'lost' || (isSmall && state !== 'up' && state !== 'down'),
    );
    const free = up.filter(({ nodeId }) => !voters.includes(nodeId));
    const isAlone = voters.length === 1 && free.length === 1;
    must(
      leader === 0 || free.length === 0 || isAlone || (absent.length === 0 && voters.length === 3),
      'a voter is lacking',
      facts,
    );
  }
  must(plan(factsOf(nodes, groups, -1)).steps.length === 0, 'other leaders cause a change', facts);
  if (!nodes.every(({ isSteady }) => isSteady) || nodes.length < 3) return;
  const zoneOf = (id: number) => nodes.find(({ nodeId }) => nodeId === id)?.zone ?? id;
  must(
    groups.every(
      ({ voters }) =>
        new Set(voters.map(zoneOf)).size ===
        Math.min(3, new Set(nodes.map(({ nodeId }) => zoneOf(nodeId))).size),
    ),
    'two voters share a zone',
    facts,
  );
  const loads = nodes.map(({ nodeId }) => groups.filter(({ voters }) => voters.includes(nodeId)).length);
  must(nodes[0].zone !== undefined || Math.max(...loads) - Math.min(...loads) <= 1, 'uneven load', facts);
};

/** Follows every order in which the steps can be completed, and plans anew after each. */
const explore = (facts: Facts, ends: Set<string>, path: string[] = []): void => {
  const key = show(facts);
  must(!path.includes(key), 'a cycle', facts);
  if (ends.has(key)) return;
  const { steps } = plan(facts);
  if (steps.length === 0) checkEnd(facts);
  for (const step of steps) {
    checkStep(facts, step);
    // Orders need a leader of group 0.
    if (facts.groups[0].leader !== 0) explore(applied(facts, [step]), ends, [...path, key]);
  }
  ends.add(key);
};

const SIZES = [
  [3, 3],
  [4, 2],
  [5, 2],
  [4, 3],
] as const;

test.each(SIZES.slice(0, share(2, 4)))(
  'with %d nodes and %d groups, every step keeps the rules, and the steps end where nothing is left to do',
  (nodeCount, groupCount) => {
    let count = 0;
    for (const facts of situations(nodeCount, groupCount)) {
      if (facts.groups[0].leader === 0) continue;
      explore(facts, new Set());
      count++;
    }
    expect(count).toBeGreaterThan(1_000);
  },
  1_800_000,
);
