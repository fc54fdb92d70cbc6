/** Lets a strict machine begin under revision 1 of the rules, and then approves the newest revision. */

import { SeededRandom } from '@gaios/testkit';
import type { Outsiders, World } from '@gaios/testkit/internal';

type SimNode = World['nodes'][number];

// No time depends on the length of the run, so a run that is cut short begins as the long one did.
const FIRST_STEP_MS: readonly [number, number] = [400, 1_500];
const STEP_MS = 300;

/** In half of the runs an operator releases the switch. In the others, the nodes restart without `holdUpgrades`. */
export const switchRules = (world: World, seed: number): Outsiders => {
  const { clock, nodes } = world;
  const random = new SeededRandom(seed).fork();
  const isReleased = random.chance(0.5);
  let isHealed = false;
  const step = (): void => {
    const holder = nodes.find((node) => node.holdsUpgrades);
    if (isHealed || holder === undefined) return;
    if (isReleased) release(world);
    else restartWithoutHold(holder);
    clock.setTimer(random.between(0.5, 1.5) * STEP_MS, step);
  };
  for (const node of nodes) node.holdsUpgrades = true;
  clock.setTimer(random.between(...FIRST_STEP_MS), step);
  const lacks = (): string | undefined =>
    waiting(world).map(
      ({ node, groupIdx }) => `group ${groupIdx} on node ${node.nodeId} has the old rules`,
    )[0];
  const goOn = (): void => {
    if (nodes.some((node) => node.holdsUpgrades)) release(world);
  };
  return {
    heal: () => void (isHealed = true),
    phases: [{ name: 'the newest rules must take effect', check: 'upgrade', lacks, goOn }],
  };
};

const waiting = ({ living, roster }: World): { node: SimNode; groupIdx: number }[] =>
  living.flatMap((node) =>
    ((node.isUp ? node.node?.status().groups : undefined) ?? [])
      .filter(
        ({ groupIdx, machines }) => machines?.[0]?.rulesUpgrade && roster.isMember(node.nodeId, groupIdx),
      )
      .map(({ groupIdx }) => ({ node, groupIdx })),
  );

/** Through every node at once, so that several entries race. A release fails while a voter is down. */
const release = (world: World): void => {
  for (const { node, groupIdx } of waiting(world)) {
    const admin = node.node?.machineAdmin(1, { groupIdx });
    node.process?.enter(() => void admin?.upgrade().catch(() => {}));
  }
};

/** A node that is down loses the option when it is started. */
const restartWithoutHold = (node: SimNode): void => {
  node.holdsUpgrades = false;
  if (node.process?.isDead !== false) return;
  node.crash();
  node.boot();
};
