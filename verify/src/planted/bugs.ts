/** The list of all planted bugs, for `pnpm planted`. Those in the core are also available to `pnpm model --plant`. */

import { callerBugs } from './bugs-callers.ts';
import { archiveBugs, checkpointBugs, purgeBugs } from './bugs-checkpoints.ts';
import { choiceBugs } from './bugs-choice.ts';
import { clientBugs } from './bugs-clients.ts';
import { damageBugs } from './bugs-damage.ts';
import { durabilityBugs } from './bugs-durability.ts';
import { executionBugs } from './bugs-execution.ts';
import { forkBugs } from './bugs-forks.ts';
import { autopilotBugs } from './engine/bugs-autopilot.ts';
import { backupBugs } from './engine/bugs-backups.ts';
import { recoveryBugs } from './engine/bugs-recovery.ts';
import { callbackBugs } from './engine/bugs-callbacks.ts';
import { identityBugs } from './engine/bugs-identity.ts';
import { keyedBugs } from './engine/bugs-keyed.ts';
import { leaseBugs, masterBugs } from './bugs-leases.ts';
import { leftoverBugs } from './engine/bugs-leftovers.ts';
import { linkBugs } from './engine/bugs-links.ts';
import { versionBugs } from './engine/bugs-versions.ts';
import { machineBugs } from './bugs-machines.ts';
import { membershipBugs } from './bugs-membership.ts';
import { orderBugs } from './engine/bugs-order.ts';
import { overloadBugs } from './engine/bugs-overload.ts';
import { quorumBugs } from './bugs-quorum.ts';
import { readBugs } from './bugs-reads.ts';
import { readmissionBugs } from './bugs-readmission.ts';
import { releaseBugs } from './bugs-releases.ts';
import { messageBugs } from './bugs-messages.ts';
import { skipBugs } from './bugs-skips.ts';
import { slotBugs } from './engine/bugs-slots.ts';
import { slowBugs } from './engine/bugs-slow.ts';
import { spaceBugs } from './engine/bugs-space.ts';
import { sqliteBugs } from './bugs-sqlite.ts';
import { strictBugs } from './bugs-strict.ts';
import { timeBugs } from './bugs-time.ts';
import { core, type PlantedBug } from './bug.ts';
import type { Mutation } from '../mutation/loader.ts';

export const plantedBugs = {
  ...durabilityBugs,
  ...quorumBugs,
  ...choiceBugs,
  ...executionBugs,
  ...readBugs,
  ...leaseBugs,
  ...masterBugs,
  ...timeBugs,
  ...checkpointBugs,
  ...membershipBugs,
  ...readmissionBugs,
  ...spaceBugs,
  ...machineBugs,
  ...strictBugs,
  ...sqliteBugs,
  ...messageBugs,
  ...releaseBugs,
  ...forkBugs,
  ...damageBugs,
  ...skipBugs,
  ...clientBugs,
  ...callerBugs,
  ...purgeBugs,
  ...backupBugs,
  ...archiveBugs,
  ...identityBugs,
  ...autopilotBugs,
  ...recoveryBugs,
  ...callbackBugs,
  ...leftoverBugs,
  ...linkBugs,
  ...slowBugs,
  ...versionBugs,
  ...overloadBugs,
  ...orderBugs,
  ...slotBugs,
  ...keyedBugs,
} as const;

export type BugName = keyof typeof plantedBugs;

export const bugNames = Object.keys(plantedBugs) as BugName[];

export const bugOf = (name: BugName): PlantedBug => plantedBugs[name];

/**
 * Not a bug by itself: removes the replica's own assertions, which stop a group as soon as they notice a broken rule.
 * Then the bug must be found from outside.
 */
export const withoutAssertions: readonly Mutation[] = [
  {
    file: core('replica'),
    find: 'assertInvariants(this.state, this.#options);',
    replace: '',
  },
];
