/** Lets machines begin as an older release has begun them, so that the nodes have to leave an old class or old rules under faults. */

import { encodeEntry, replicaOf, type Entry, type UpgradeEntry } from '@gaios/machine';
import type { StateMachine } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit';
import type { World } from '@gaios/testkit-base/internal';
import { callAt } from '@gaios/verify/harness/operator';

const ATTEMPT_MS = 5;

/** An entry of format 1. It puts the class of 0.2.0 in force that a new machine has as its oldest. */
export const inOldClass = (): Entry => ({ kind: 'open' });

/** The entry with which Gaios 0.3.0 has begun a typed machine, under revision 1 of the rules. */
export const underOldRules = (machine: StateMachine): Entry => {
  const { rules, commands } = replicaOf(machine)!.definition;
  const entry = rules.prepareUpgrade?.({ groupIdx: 0, nowMs: 0, revision: 1 }, 0, commands) as UpgradeEntry;
  return { ...entry, version: 0 };
};

/**
 * The first node that runs a group proposes the entry for each of its machines. It races with the first calls, and changes nothing
 * if it comes after them.
 */
export const beginWith = (world: World, entryFor: (machine: StateMachine) => Entry): void => {
  const [random, begun] = [new SeededRandom(0), new Set<number>()];
  const attempt = (): void => {
    for (const node of world.nodes) {
      for (const [groupIdx, witnesses] of node.checkpoints.witnesses) {
        if (begun.has(groupIdx) || node.status(groupIdx)?.state !== 'running') continue;
        begun.add(groupIdx);
        for (const { inner } of witnesses)
          callAt(world, node, (each) =>
            each.propose(groupIdx, encodeEntry(entryFor(inner), random), inner.smId),
          );
      }
    }
    if (begun.size === 0) world.clock.setTimer(ATTEMPT_MS, attempt);
  };
  attempt();
};
