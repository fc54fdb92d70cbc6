/** Tries a node's own release in all groups of the cluster, and judges the results. */

import { GaiosError } from '@gaios/sm-base';
import type { MachineTarget } from '@gaios/handles/internal';
import type { ReleaseWait, NodeAnswer } from '@gaios/services/internal';
import type { AllGroups } from '../machines/trials/all-groups.ts';
import type { Asking, TrialRequests } from '../machines/trials/trial-requests.ts';
import type { OwnRelease } from './released-machines.ts';

export type Trial = MachineTarget & NodeAnswer<'trySwitch'>;

export interface Trials {
  readonly made: readonly Trial[];
  /** Why the trials have ended early. */
  readonly blockedBy?: ReleaseWait;
}

export interface TrialPlan extends Asking {
  readonly to: number;
  /** The group to begin with. If it still blocks the release, the other groups are not tried in vain. */
  readonly firstIdx: number | undefined;
  /** What an adoption would wait for. It ends the trials at the first machine that runs a class. */
  readonly ifAdoption: ReleaseWait | undefined;
}

/**
 * Tries a release for each machine in each group. The trials run one after the other, since each blocks its node. Never
 * rejects.
 */
export const tryEverywhere = async (
  { groups, trials }: { readonly groups: AllGroups; readonly trials: TrialRequests },
  { hash, classes }: OwnRelease,
  { to, firstIdx, ifAdoption, ...asking }: TrialPlan,
): Promise<Trials> => {
  const made: Trial[] = [];
  // A group that cannot serve without the excused nodes tries the release by itself when they are back.
  const all = groups.groupIdxs.filter((groupIdx) => !groups.needs(groupIdx, asking.decision?.without ?? []));
  for (const groupIdx of new Set([...all.filter((each) => each === firstIdx), ...all]))
    for (const [smId, { name }] of classes) {
      const at = { groupIdx, smId };
      let trial: Trial;
      try {
        const request = { kind: 'trySwitch', ...at, hash, to, skipsClass: ifAdoption !== undefined } as const;
        trial = { ...at, ...(await groups.ask({ ...request, skipsMigrations: true })) };
        // The verdict may have further reasons for a confirmation, and then names no `changedStep`.
        const { changedStep: _, ...checked } = trial;
        if (trial.needsTrial === true) trial = { ...checked, ...(await trials.verdict(request, asking)) };
      } catch (error) {
        const why = error instanceof GaiosError ? error.code : 'an error';
        const message = `the release cannot be tried in group ${groupIdx}, which answers with ${why}; see \`gaios status\``;
        return { made, blockedBy: { reason: 'group', message, nodeIds: [], ...at } };
      }
      made.push(trial);
      const blockedBy = (trial.runsClass === undefined ? undefined : ifAdoption) ?? reasonToWait(trial, name);
      if (blockedBy !== undefined) return { made, blockedBy };
    }
  return { made };
};

const reasonToWait = (
  { groupIdx, smId, runsClass, error, isInterrupted }: Trial,
  name: string,
): ReleaseWait | undefined => {
  const at = { nodeIds: [], groupIdx, smId };
  if (runsClass === 'older') {
    const message = `the release waits until the newest class of ${name} is in force in group ${groupIdx}`;
    return { reason: 'group', message, ...at };
  }
  if (error === undefined) return undefined;
  if (isInterrupted === true) {
    const message = `a process has ended during the trial of ${name} in group ${groupIdx}`;
    return { reason: 'migration', message, error, isInterrupted, ...at };
  }
  return {
    reason: 'migration',
    message: `the switch of ${name} would fail in group ${groupIdx}`,
    error,
    ...at,
  };
};

/** The trials that need an operator's confirmation. */
export const unconfirmed = (made: readonly Trial[]): Trial[] => {
  const fewest = new Map<number, number>();
  for (const { smId, version, migrations } of made)
    if (version > 0) fewest.set(smId, Math.min(migrations, fewest.get(smId) ?? Infinity));
  // A step that some group has not run may be corrected, since that group has no other way forward.
  const isCorrection = ({ smId, changedStep = 0 }: Trial): boolean =>
    changedStep > (fewest.get(smId) ?? Infinity);
  return made.filter((trial) => trial.needsConfirmation !== undefined && !isCorrection(trial));
};
