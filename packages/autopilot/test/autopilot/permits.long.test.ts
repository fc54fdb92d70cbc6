/** Every schedule of a rollout without disks, by a platform that knows only readiness. */

import { expect, test } from '@jest/globals';
import { share } from '../../../../test/support/share.ts';
import { Cluster, type Facts, type GroupFacts, type NodeFacts } from '../../src/autopilot/facts.ts';
import { whyHeld } from '../../src/autopilot/permits.ts';
import { plan } from '../../src/autopilot/policy.ts';
import { applied, factsOf, groupOf, isReached, nodeOf, show } from './model.ts';

interface Rollout {
  /** The old nodes have the ids up to this number. */
  old: number;
  wanted: number;
  /** How many new nodes there will be. */
  fresh: number;
  maxSurge: number;
  maxUnavailable: number;
  /** Whether a node may be killed before it has handed over its votes. */
  kills: boolean;
  isSmall: boolean;
}

function* successors(facts: Facts, rollout: Rollout): Generator<Facts> {
  const { nodes, groups } = facts;
  const { old, wanted, fresh, maxSurge, maxUnavailable, kills } = rollout;
  const cluster = new Cluster(facts);
  const withNode = (node: NodeFacts, change: Partial<NodeFacts>) =>
    factsOf(
      nodes.map((each) => (each === node ? { ...node, ...change } : each)),
      groups,
    );
  const withGroup = (from: Facts, groupIdx: number, change: Partial<GroupFacts>) =>
    factsOf(from.nodes, from.groups.with(groupIdx, { ...from.groups[groupIdx], ...change }));
  const active = nodes.filter(({ state }) => state === 'up');
  const ready = active.filter(({ phase }) => phase === 'serving');
  if (nodes.length < old + fresh && active.length < wanted + maxSurge)
    yield factsOf(
      [...nodes, nodeOf(nodes.length + 1, { phase: 'new', isBound: false, isSteady: false })],
      groups,
    );
  for (const node of nodes) {
    const isFree = whyHeld(cluster, node) === undefined;
    if (node.state === 'stopping' && (isFree || kills)) yield withNode(node, { state: 'silent' });
    if (node.state !== 'up') continue;
    if (!node.isBound) yield withNode(node, { isBound: true });
    else if (node.phase === 'new' && isFree) yield withNode(node, { phase: 'serving' });
    else if (node.nodeId <= old && ready.length > wanted - maxUnavailable)
      yield withNode(node, { state: 'stopping', phase: 'stopping', isSteady: false });
  }
  for (const step of plan(facts).steps) {
    const next = applied(facts, [step]);
    const movesVote = String(next.groups[step.groupIdx].voters) !== String(step.from);
    yield movesVote ? withGroup(next, step.groupIdx, { isChanging: true, outgoing: step.from }) : next;
  }
  for (const { groupIdx, isChanging } of groups)
    if (isChanging) yield withGroup(facts, groupIdx, { isChanging: false, outgoing: [] });
}

const hasQuorum = ({ nodes }: Facts, ids: readonly number[]) =>
  ids.length === 0 || ids.filter((id) => isReached(nodes[id - 1])).length * 2 > ids.length;

/** Returns the number of states. */
const explore = (rollout: Rollout): number => {
  const { old, wanted, isSmall } = rollout;
  const nodes = Array.from({ length: old }, (_, at) => nodeOf(at + 1));
  const start = factsOf(nodes, [groupOf(0, [1, 2, 3]), groupOf(1, [old - 2, old - 1, old], { isSmall })]);
  const cameFrom = new Map<string, string | undefined>([[show(start), undefined]]);
  const story = (key: string | undefined): string =>
    key === undefined ? '' : `${story(cameFrom.get(key))}\n${key}`;
  for (const queue = [start]; queue.length > 0;) {
    const facts = queue.pop()!;
    const key = show(facts);
    if (!facts.groups.every(({ voters, outgoing }) => hasQuorum(facts, voters) && hasQuorum(facts, outgoing)))
      throw new Error(`a group has lost its quorum:${story(key)}`);
    const nexts = [...successors(facts, rollout)];
    const left = facts.nodes.filter(isReached);
    const isDone =
      left.length === wanted &&
      left.every(({ nodeId, phase }) => phase === 'serving' && (nodeId > old || rollout.fresh === 0));
    if (nexts.length === 0 && !isDone) throw new Error(`the rollout is stuck:${story(key)}`);
    for (const next of nexts) {
      const nextKey = show(next);
      if (cameFrom.has(nextKey)) continue;
      cameFrom.set(nextKey, key);
      queue.push(next);
    }
  }
  return cameFrom.size;
};

const of = (old: number, maxSurge: number, maxUnavailable: number) => ({
  old,
  wanted: old,
  fresh: old,
  maxSurge,
  maxUnavailable,
  kills: maxSurge + maxUnavailable === 1,
});

const ROLLOUTS = [
  of(3, 0, 1),
  of(3, 1, 0),
  { ...of(5, 0, 0), wanted: 3, fresh: 0 },
  of(3, 1, 1),
  of(3, 3, 0),
  of(4, 0, 1),
];

test.each(
  ROLLOUTS.slice(0, share(3, 6)).flatMap((each) => [true, false].map((isSmall) => ({ ...each, isSmall }))),
)(
  'no group loses its quorum, and the platform comes to its end: %j',
  (rollout) => expect(explore(rollout)).toBeGreaterThan(50),
  1_800_000,
);
