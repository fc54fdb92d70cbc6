import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { preferredLeaders } from '@gaios/sm-base/internal';
import { planDrain, planRebalance, type GroupLayout, type GroupPlan, type Layout } from './plan.ts';
import { sharesOf } from './text.ts';

const upTo = (count: number, from = 1): number[] => Array.from({ length: count }, (_, at) => from + at);
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

const group = (groupIdx: number, voters: number[], more: Partial<GroupLayout> = {}): GroupLayout => ({
  groupIdx,
  kind: '',
  voters,
  learners: [],
  master: voters[0],
  usesMaster: true,
  isJoint: false,
  ...more,
});

const after = (layout: Layout, plan: readonly GroupPlan[]): Layout => ({
  nodes: layout.nodes,
  groups: layout.groups.map((each, at) => ({ ...each, ...plan[at].to })),
});

const layouts = fc.integer({ min: 2, max: 5 }).chain((count) => {
  const ids = upTo(count);
  const node = fc.record({
    zone: fc.constantFrom(undefined, 'a', 'b', 'a'),
    kinds: fc.constantFrom(undefined, undefined, []),
  });
  const one = fc.record({
    voters: fc.subarray(ids, { minLength: 1 }),
    learners: fc.subarray(ids),
    lead: fc.nat(),
    kind: fc.constantFrom('', '', 'rare'),
  });
  return fc
    .tuple(fc.array(node, { minLength: count, maxLength: count }), fc.array(one, { maxLength: 4 }))
    .map(([nodes, groups]): Layout => ({
      nodes: nodes.map((each, at) => ({ nodeId: at + 1, ...each })),
      groups: groups.map(({ voters, learners, lead, kind }, at) =>
        group(at + 1, voters, {
          kind,
          learners: learners.filter((id) => !voters.includes(id)),
          master: voters[lead % voters.length],
        }),
      ),
    }));
});

const subsets = (ids: readonly number[], size: number): number[][] =>
  size === 0
    ? [[]]
    : ids.flatMap((id, at) => subsets(ids.slice(at + 1), size - 1).map((rest) => [id, ...rest]));

const product = <T>([first, ...rest]: readonly T[][]): T[][] =>
  first === undefined ? [[]] : product(rest).flatMap((tail) => first.map((head) => [head, ...tail]));

const squares = (keys: readonly unknown[]): number =>
  sum(keys.map((key) => keys.filter((other) => other === key).length));

/** Lists of measures, of which an earlier one counts more. */
const least = (scores: readonly number[][]): number[] =>
  scores.reduce((best, each) => {
    const at = each.findIndex((value, index) => value !== best[index]);
    return at >= 0 && each[at] < best[at] ? each : best;
  });

const voterScore = ({ nodes, groups }: Layout, voters: readonly (readonly number[])[]): number[] => {
  const added = groups.map((each, at) => voters[at].filter((id) => !each.voters.includes(id)));
  return [
    sum(voters.map((ids) => squares(ids.map((id) => nodes[id - 1].zone ?? id)))),
    squares(voters.flat()),
    added.flat().length,
    sum(added.map((ids, at) => ids.filter((id) => !groups[at].learners.includes(id)).length)),
    groups.filter(({ master }, at) => !voters[at].includes(master)).length,
  ];
};

const masterScore = (wanted: readonly number[], masters: readonly number[]): number[] => [
  squares(masters),
  wanted.filter((master, at) => master !== masters[at]).length,
];

const ableOf = ({ nodes }: Layout, { kind }: GroupLayout): number[] =>
  nodes.filter(({ kinds }) => kind === '' || kinds === undefined).map(({ nodeId }) => nodeId);

/** Compares a plan with every placement that is allowed. */
const expectBest = (
  layout: Layout,
  allowed: number[][][],
  planned: () => GroupPlan[],
  keepsMaster: (each: GroupLayout) => boolean,
): void => {
  if (allowed.some((sets) => sets.length === 0)) return expect(planned).toThrow(/can run it/);
  const plan = planned();
  const voters = plan.map(({ to }) => [...to.voters]);
  for (const [at, ids] of voters.entries()) expect(allowed[at]).toContainEqual(ids);
  expect(voterScore(layout, voters)).toEqual(least(product(allowed).map((each) => voterScore(layout, each))));
  const leaders = layout.groups.map((each, at) => (keepsMaster(each) ? [each.master] : voters[at]));
  const masters = plan.map(({ to }) => to.master);
  for (const [at, master] of masters.entries()) expect(leaders[at]).toContain(master);
  const preferred = preferredLeaders(after(layout, plan).groups);
  const wanted = layout.groups.map(({ groupIdx, master }) => preferred.get(groupIdx) ?? master);
  expect(masterScore(wanted, masters)).toEqual(
    least(product(leaders).map((each) => masterScore(wanted, each))),
  );
  // Where the plan is free to choose, it agrees with the balancer.
  if (preferred.size > 0 && !layout.groups.some(keepsMaster)) expect(masters).toEqual(wanted);
};

const numRuns = 150;

describe('against a search of all placements', () => {
  test('a rebalancing is the best by zones, evenness, moves and copies, and needs no second one', () => {
    const property = fc.property(layouts, fc.integer({ min: 1, max: 3 }), (layout, replicas) => {
      const allowed = layout.groups.map((each) => subsets(ableOf(layout, each), replicas));
      const planned = (): GroupPlan[] => planRebalance(layout, replicas);
      expectBest(layout, allowed, planned, () => false);
      if (allowed.some((sets) => sets.length === 0)) return;
      for (const { from, to } of planRebalance(after(layout, planned()), replicas)) expect(to).toEqual(from);
    });
    fc.assert(property, { numRuns });
  });

  test('a drain is the best of those that move only what the node has', () => {
    const property = fc.property(layouts, (layout) => {
      const allowed = layout.groups.map((each) => {
        const kept = each.voters.filter((id) => id !== 1);
        const open = ableOf(layout, each).filter((id) => id !== 1 && !kept.includes(id));
        const more = subsets(open, each.voters.length - kept.length);
        return more.map((ids) => [...kept, ...ids].toSorted((a, b) => a - b));
      });
      expectBest(
        layout,
        allowed,
        () => planDrain(layout, [1]),
        ({ master }) => master !== 1,
      );
    });
    fc.assert(property, { numRuns });
  });
});

const grown = (nodes: number, groups: number): Layout => ({
  nodes: upTo(nodes).map((nodeId) => ({ nodeId, zone: `zone ${nodeId % 3}` })),
  groups: upTo(groups, 0).map((at) => group(at, [1, 2, 3], at === 0 ? { learners: upTo(nodes - 3, 4) } : {})),
});

test.each([
  [6, 24],
  [30, 990],
])('%d nodes share %d groups evenly, and only what the new nodes get is copied', (nodes, groups) => {
  const layout = grown(nodes, groups);
  const plan = planRebalance(layout, 3);
  const each = (groups * 3) / nodes;
  for (const share of sharesOf(layout.nodes, after(layout, plan).groups))
    expect(share).toMatchObject({ replicas: each, masters: groups / nodes });
  expect(plan.flatMap(({ to }) => to.voters.filter((id) => id > 3))).toHaveLength((nodes - 3) * each);
  for (const { to } of plan) expect(new Set(to.voters.map((id) => id % 3)).size).toBe(3);
});

test('every node stays in group 0, also a drained one, and other groups lose their learners only in a rebalancing', () => {
  const { nodes } = grown(5, 0);
  const groups = [group(0, [1, 2, 3], { learners: [4, 5] }), group(1, [2, 3, 4], { learners: [1, 5] })];
  const [zero, one] = planDrain({ nodes, groups }, [1]);
  expect(zero?.to).toMatchObject({ voters: [2, 3, 4], learners: [1, 5] });
  expect(one?.to).toEqual({ voters: [2, 3, 4], learners: [5], master: 2 });
  expect(planRebalance({ nodes, groups }, 3).map(({ to }) => to.learners.length)).toEqual([2, 0]);
});

test('a joint change is waited for, even if it leads to the right members', () => {
  const { nodes } = grown(3, 0);
  const groups = [group(1, [1, 2, 3], { isJoint: true }), group(2, [1, 2, 3])];
  expect(planRebalance({ nodes, groups }, 3).map(({ changesMembers }) => changesMembers)).toEqual([
    true,
    false,
  ]);
});

test('a group without a master gets none', () => {
  const groups = [group(1, [1, 2, 3], { usesMaster: false, master: 0 })];
  expect(planRebalance({ nodes: grown(3, 0).nodes, groups }, 2)[0]?.to.master).toBe(0);
});

test('an unknown node cannot be drained', () => {
  expect(() => planDrain(grown(4, 1), [9])).toThrow('node 9 is not in the cluster');
});
