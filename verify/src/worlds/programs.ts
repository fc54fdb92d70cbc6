/** Adds a common kind of program to a world. Each has several traits at once, which independent draws would seldom combine. */

import { rounded, type Dice } from './dice.ts';
import type { Caller, Workload, World } from './world.ts';

const DURATION_MS = 12_000;

/** About `perSecond` small calls a second, in group 0. */
const steady = (dice: Dice, action: Workload['action'], perSecond: number): Workload => {
  const count = Math.ceil(perSecond / 25);
  return {
    action,
    groupIdx: 0,
    fromMs: dice.below(1_000),
    pace: 'random',
    count,
    everyMs: rounded((1_000 * count) / perSecond),
    bytes: dice.count(8, 500),
    costMs: 0,
    timeoutMs: 10_000,
  };
};

/** The program takes the place of about half of the callers. */
const withCaller = (dice: Dice, world: World, caller: Caller): World => {
  const others = world.callers.filter(
    ({ nodeId }) => dice.chance(0.5) && (nodeId === undefined || nodeId !== caller.nodeId),
  );
  return { ...world, durationMs: DURATION_MS, callers: [caller, ...others] };
};

const clientOrNode = (dice: Dice, { hosts }: World): Pick<Caller, 'nodeId'> =>
  dice.chance(0.7) ? {} : { nodeId: 1 + dice.below(hosts.length) };

/** Many requests share one caller, and some of them are cancelled. */
const webServer = (dice: Dice, world: World): World => {
  const [write, read] = dice.chance(0.75) ? (['command', 'view'] as const) : (['propose', 'read'] as const);
  const workloads: Workload[] = [
    steady(dice, write, dice.scale(5, 100)),
    { ...steady(dice, write, dice.scale(2, 30)), cancelMs: dice.scale(5, 1_000) },
    steady(dice, read, dice.scale(2, 50)),
    {
      ...steady(dice, 'view', dice.scale(2, 20)),
      isOfOtherMachine: true,
      timeoutMs: dice.scale(500, 10_000),
    },
  ];
  return withCaller(dice, world, { ...clientOrNode(dice, world), workloads });
};

const stallingDisks = (dice: Dice, world: World): World => {
  const areAll = dice.chance(0.7);
  const forMs = rounded(dice.between(1_000, 4_800));
  const stall = {
    nodeIds: world.hosts.flatMap((_, at) => (areAll || dice.chance(0.5) ? at + 1 : [])),
    atMs: 2_000 + dice.below(2_000),
    forMs,
    ...(dice.chance(0.5) && { resetAfterMs: rounded(forMs * dice.between(0.6, 1)) }),
  };
  return { ...world, stall };
};

/** Queries wait for another service, which answers any number of them at once. */
const search = (dice: Dice, world: World): World => {
  const place = clientOrNode(dice, world);
  const forMs = dice.scale(300, 3_000);
  const workload: Workload = {
    ...steady(dice, place.nodeId === undefined ? 'read' : 'node.read', dice.scale(30, 300)),
    wait: { forMs, quickShare: dice.pick([0, 0.01, 0.1, 0.5]) },
    timeoutMs: rounded(forMs * dice.scale(2.2, 8)),
  };
  return withCaller(dice, world, { ...place, workloads: [workload] });
};

/** The leader's own program fills the link to the other nodes, which are in a second region. */
const bulkImport = (dice: Dice, world: World): World => {
  // A single voter waits for no link, so its loops would write gigabytes.
  if (world.hosts[1]?.role !== 'voter') return world;
  const { leader } = world.groups[0]!;
  const near = { delayMs: world.routes[0]![0]!.delayMs };
  const far = { delayMs: dice.scale(3, 40), bytesPerMs: dice.scale(500, 2_500) };
  const [count, bytes] = [dice.count(4, 16), dice.count(30_000, 200_000)];
  const roundMs = (count * bytes) / far.bytesPerMs + 2 * far.delayMs;
  const workloads: Workload[] = [
    { ...steady(dice, 'node.propose', 1), pace: 'loops', count, everyMs: 1, bytes, timeoutMs: 30_000 },
    { ...steady(dice, 'node.propose', 10), timeoutMs: rounded(roundMs * dice.scale(2.5, 8)) },
  ];
  const hosts = world.hosts.map((host, at) => ({ ...host, region: at + 1 === leader ? 0 : 1 }));
  const routes = [
    [near, far],
    [far, near],
  ];
  const site = { ...world, hosts, routes, ...(dice.chance(0.5) && { preferred: leader }) };
  return withCaller(dice, site, { nodeId: leader, workloads });
};

const CHOICES = [
  [],
  [stallingDisks],
  [webServer],
  [webServer, stallingDisks],
  [webServer, stallingDisks],
  [search],
  [bulkImport],
];

export const withProgram = (dice: Dice, world: World): World =>
  dice.pick(CHOICES).reduce((changed, change) => change(dice, changed), world);
