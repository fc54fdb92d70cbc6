/** The list of all planted bugs, for `pnpm planted`. Those in the core are also available to `pnpm model --plant`. */

import type { PlantedBug } from '@gaios/typed-verify/planted/bug';
import { callerBugs } from '@gaios/typed-verify/planted/bugs-callers';
import { clientBugs } from '@gaios/typed-verify/planted/bugs-clients';
import { machineBugs } from '@gaios/typed-verify/planted/bugs-machines';
import { messageBugs } from '@gaios/typed-verify/planted/bugs-messages';
import { purgeBugs } from '@gaios/typed-verify/planted/bugs-purges';
import { releaseBugs } from '@gaios/typed-verify/planted/bugs-releases';
import { skipBugs } from '@gaios/typed-verify/planted/bugs-skips';
import { sqliteBugs } from '@gaios/typed-verify/planted/bugs-sqlite';
import { strictBugs } from '@gaios/typed-verify/planted/bugs-strict';
import type { Mutation } from '@gaios/verify/mutation/loader';
import { core } from '@gaios/verify/planted/bug';
import { archiveBugs, checkpointBugs } from '@gaios/verify/planted/bugs-checkpoints';
import { choiceBugs } from '@gaios/verify/planted/bugs-choice';
import { damageBugs } from '@gaios/verify/planted/bugs-damage';
import { durabilityBugs } from '@gaios/verify/planted/bugs-durability';
import { executionBugs } from '@gaios/verify/planted/bugs-execution';
import { forkBugs } from '@gaios/verify/planted/bugs-forks';
import { leaseBugs, masterBugs } from '@gaios/verify/planted/bugs-leases';
import { membershipBugs } from '@gaios/verify/planted/bugs-membership';
import { quorumBugs } from '@gaios/verify/planted/bugs-quorum';
import { readmissionBugs } from '@gaios/verify/planted/bugs-readmission';
import { readBugs } from '@gaios/verify/planted/bugs-reads';
import { timeBugs } from '@gaios/verify/planted/bugs-time';
import { autopilotBugs } from '@gaios/verify/planted/engine/bugs-autopilot';
import { backupBugs } from '@gaios/verify/planted/engine/bugs-backups';
import { callbackBugs } from '@gaios/verify/planted/engine/bugs-callbacks';
import { identityBugs } from '@gaios/verify/planted/engine/bugs-identity';
import { keyedBugs } from '@gaios/verify/planted/engine/bugs-keyed';
import { leftoverBugs } from '@gaios/verify/planted/engine/bugs-leftovers';
import { linkBugs } from '@gaios/verify/planted/engine/bugs-links';
import { orderBugs } from '@gaios/verify/planted/engine/bugs-order';
import { overloadBugs } from '@gaios/verify/planted/engine/bugs-overload';
import { recoveryBugs } from '@gaios/verify/planted/engine/bugs-recovery';
import { slotBugs } from '@gaios/verify/planted/engine/bugs-slots';
import { slowBugs } from '@gaios/verify/planted/engine/bugs-slow';
import { spaceBugs } from '@gaios/verify/planted/engine/bugs-space';
import { versionBugs } from '@gaios/verify/planted/engine/bugs-versions';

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
