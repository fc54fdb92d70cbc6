/**
 * Explores the conditions of three replicas exhaustively. Every fault may happen in every state. From each state that
 * is reached, the replicas that are up must all get back to `trusted`, by themselves or by the way out that one of them
 * names.
 */

import { expect, test } from '@jest/globals';
import { conditionAfter, isSuspect, serves, TRUSTED, waysOut } from './condition.ts';
import type { Condition, ConditionEvent } from './condition.ts';

type Rules = { after: typeof conditionAfter; waysOut: typeof waysOut };
/** Undefined: the node is gone for good. */
type Cluster = readonly (Condition | undefined)[];

const NODES = [0, 1, 2];
const keyOf = (each?: Condition) =>
  each ? `${each.kind} ${each.isOutvoted} ${each.source} ${each.disk}` : 'gone';

const faultsOf = (nodeId: number): ConditionEvent[] => [
  { kind: 'compared', isOutvoted: true },
  { kind: 'sign' },
  { kind: 'examined', isDamaged: true },
  { kind: 'rebuilt', succeeded: false },
  ...(['sound', 'suspect', 'unloaded'] as const).flatMap((disk) =>
    (['loading', 'waiting'] as const).map((next) => ({ kind: 'stop', next, disk }) as const),
  ),
  { kind: 'stop', next: 'loading', disk: 'lost' },
  ...NODES.filter((id) => id !== nodeId).map((id) => ({ kind: 'reload', source: id + 1 }) as const),
];

const LOADED: readonly ConditionEvent[] = [
  { kind: 'restored', isLater: true },
  { kind: 'compared', isOutvoted: false },
];

/** All conditions that one replica can be in, whatever the order of the events. */
const reachable = ({ after }: Rules, nodeId: number): Condition[] => {
  const events: ConditionEvent[] = [
    ...faultsOf(nodeId),
    ...LOADED,
    { kind: 'restored', isLater: false },
    { kind: 'examined', isDamaged: false },
    { kind: 'rebuilt', succeeded: true },
    { kind: 'keep' },
    { kind: 'resume' },
  ];
  const found = new Map([[keyOf(TRUSTED), TRUSTED]]);
  for (const now of found.values())
    for (const event of events) found.set(keyOf(after(now, event)), after(now, event));
  return [...found.values()];
};

const gives = (each?: Condition) => each !== undefined && serves(each) && !isSuspect(each);

/** What the nodes do without an operator. */
const settle = ({ after }: Rules, start: Cluster): Cluster => {
  const cluster = [...start];
  for (let round = 0; round < NODES.length; round++)
    for (const [at, before] of cluster.entries()) {
      if (before === undefined) continue;
      let now = after(after(before, { kind: 'examined', isDamaged: false }), {
        kind: 'rebuilt',
        succeeded: true,
      });
      const canLoad = cluster.some(
        (peer, id) => id !== at && [0, id + 1].includes(now.source) && gives(peer),
      );
      if (now.kind === 'loading' && canLoad) now = LOADED.reduce(after, now);
      cluster[at] = now;
    }
  return cluster;
};

/** `gaios fork resolve --keep`. */
const choose = (rules: Rules, cluster: Cluster, kept: number): Cluster =>
  settle(
    rules,
    cluster.map(
      (each, id) =>
        each && rules.after(each, id === kept ? { kind: 'keep' } : { kind: 'reload', source: kept + 1 }),
    ),
  );

const isWell = (cluster: Cluster) => cluster.every((each) => each === undefined || each.kind === 'trusted');

/** The first state without a way back, and the number of states. */
const explore = (rules: Rules) => {
  const [ones, twos, threes] = NODES.map((nodeId) => reachable(rules, nodeId)) as [
    Condition[],
    Condition[],
    Condition[],
  ];
  // The nodes are alike, so it is enough that the third may be gone.
  let count = 0;
  for (const one of ones)
    for (const two of twos)
      for (const three of [...threes, undefined]) {
        count++;
        const cluster = settle(rules, [one, two, three]);
        if (isWell(cluster)) continue;
        const up = cluster.filter((each) => each !== undefined);
        // The text of its fork names the command, too.
        const named = up.map((each) =>
          each.kind === 'differing' ? ['choose a state'] : rules.waysOut(each),
        );
        if (
          up.every(({ disk }) => disk === 'lost') &&
          named.every((ways) => ways.includes('restore a backup'))
        )
          continue;
        const works = (kept: number) => cluster[kept] !== undefined && isWell(choose(rules, cluster, kept));
        if (named.flat().includes('choose a state') && NODES.some(works)) continue;
        return { stuck: cluster.map(keyOf), count };
      }
  return { stuck: undefined, count };
};

const RULES = { after: conditionAfter, waysOut };

test('from every state, the replicas get back to trusted, or one names a way out that works', () => {
  const { stuck, count } = explore(RULES);
  expect(stuck).toBeUndefined();
  expect(count).toBe(40 * 40 * 41);
});

test('the search finds a replica that cannot be kept while it is loading', () => {
  const after: Rules['after'] = (now, event) =>
    event.kind === 'keep' && now.kind === 'loading' ? now : conditionAfter(now, event);
  expect(explore({ ...RULES, after }).stuck).toBeDefined();
});

test('a replica serves only with its whole state, and passes on nothing that a majority has refuted', () => {
  const all = reachable(RULES, 0);
  expect(all.filter((each) => serves(each) && each.disk !== 'sound')).toEqual([]);
  expect(all.filter((each) => each.isOutvoted && (gives(each) || each.kind === 'trusted'))).toEqual([]);
});

test('an operator cannot keep a state that is lost', () => {
  const damaged = conditionAfter(conditionAfter(TRUSTED, { kind: 'sign' }), {
    kind: 'examined',
    isDamaged: true,
  });
  expect(conditionAfter(damaged, { kind: 'keep' })).toEqual({ ...TRUSTED, kind: 'damaged', disk: 'lost' });
});
