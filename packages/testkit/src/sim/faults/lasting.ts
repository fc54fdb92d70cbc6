/** Faults that last for as long as a bare majority has to serve (majority/majority-phase.ts). Each affects one node. */

import type { SeededRandom } from '../../ports/seeded-random.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { Steps, undoAll, type FaultyWorld, type Undo } from './fault.ts';
import { faultRow, type FaultKind } from './faults.ts';

interface LastingRow {
  readonly weight: number;
  begin(world: FaultyWorld, node: SimNode, random: SeededRandom): Undo;
}

/** Longer than any run. */
const FOR_EVER_MS = 3_600_000;

const onLinks = (world: FaultyWorld, { nodeId }: SimNode, begin: (other: number) => Undo): Undo =>
  undoAll(world.nodeIds.filter((other) => other !== nodeId).map(begin));

const cutOff = (world: FaultyWorld, node: SimNode): Undo =>
  onLinks(world, node, (other) => world.links.cut(node.nodeId, other));

/** A fault of the first phase that does not end by itself. */
const lasting = (kind: FaultKind, amountOf: (random: SeededRandom) => number = () => 0): LastingRow => ({
  weight: 1,
  begin: (world, { nodeId }, random) => {
    const plan = { atMs: 0, durationMs: FOR_EVER_MS, nodes: [nodeId], amount: amountOf(random) };
    return faultRow(kind).begin(world, plan) ?? (() => {});
  },
});

/** Begins and ends a fault in turns. Both last for about as long as an election, which disturbs most. */
const inTurns = (world: FaultyWorld, random: SeededRandom, begin: () => Undo): Undo => {
  const steps = new Steps(world);
  const meanMs = world.supportMs * random.pick([0.1, 0.5, 1, 2]);
  let undo: Undo | undefined;
  const turn = (): void => {
    undo?.();
    undo = undo === undefined ? begin() : undefined;
    steps.after(meanMs * random.between(0.5, 1.5), turn);
  };
  turn();
  steps.undo(() => undo?.());
  return steps.end;
};

const lastingFaults = {
  dead: {
    weight: 6,
    begin: (world, node) => {
      node.crash('lost');
      // A deployment may start it again.
      return cutOff(world, node);
    },
  },
  deaf: {
    weight: 1,
    begin: (world, node) => onLinks(world, node, (other) => world.links.block(other, node.nodeId)),
  },
  mute: lasting('oneWay'),
  // TCP turns lost packets into delays. A transport drops whole payloads when its queue is full.
  'behind lossy links': {
    weight: 1,
    begin: (world, node, random) => {
      const delays = [0.2, 0.5, 1].map((share) => ({ delayMs: [0.1, world.supportMs * share] }) as const);
      const loss = random.pick([...delays, { dropRate: 0.1 }, { dropRate: 0.5 }]);
      const { links } = world;
      return onLinks(world, node, (other) =>
        undoAll([links.behave(node.nodeId, other, loss), links.behave(other, node.nodeId, loss)]),
      );
    },
  },
  'cut off from some nodes': {
    weight: 1,
    begin: (world, node, random) =>
      onLinks(world, node, (other) => (random.chance(0.5) ? world.links.cut(node.nodeId, other) : () => {})),
  },
  flapping: { weight: 1, begin: (world, node, random) => inTurns(world, random, () => cutOff(world, node)) },
  restarting: {
    weight: 1,
    begin: (world, node, random) =>
      inTurns(world, random, () => {
        node.crash('lost');
        return () => node.boot();
      }),
  },
  paused: lasting('pause'),
  slow: lasting('slow', (random) => random.between(0.5, 30)),
  'slow to execute': lasting('slowMachine', (random) => random.between(1, 12)),
  'on a slow disk': lasting('slowDisk', (random) => random.between(5, 700)),
  'on a hung disk': lasting('hungDisk'),
  'on a failing disk': lasting('failingDisk', (random) => random.below(2)),
} satisfies Record<string, LastingRow>;

/** Draws a fault for the node, and begins it. */
export const beginLasting = (
  world: FaultyWorld,
  node: SimNode,
  random: SeededRandom,
): { readonly name: string; readonly end: Undo } => {
  const [name, row] = random.pick(
    Object.entries<LastingRow>(lastingFaults).flatMap((entry) =>
      Array.from({ length: entry[1].weight }, () => entry),
    ),
  );
  return { name, end: row.begin(world, node, random) };
};
