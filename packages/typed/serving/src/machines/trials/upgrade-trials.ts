/**
 * Tries the migration of a class with `previous` in all groups, before the first group takes it. Once one group has run a
 * migration, its text can no longer be corrected for a group in which it fails.
 */

import type { Definition, MachineReplica } from '@gaios/machine';
import { GaiosError } from '@gaios/sm-base';
import type { AllGroups } from './all-groups.ts';

/** Why an upgrade has to wait for another group: its trial has failed there, or none of its nodes could make it. */
export interface BlockingGroup {
  readonly groupIdx: number;
  readonly error?: string;
}

export interface Upgrade {
  readonly from: Definition;
  readonly next: Definition;
  readonly revision: number;
  /** An operator has asked for it. Then only a failure counts, and a group that cannot make its trial is left out. */
  readonly isOrdered: boolean;
}

export class UpgradeTrials {
  readonly #groups: AllGroups;
  /** The classes that this process has run in any group, as `smId identity`. */
  readonly #known = new Set<string>();
  /** The groups that this node leads share a trial that is under way. */
  readonly #underWay = new Map<string, Promise<BlockingGroup | undefined>>();
  /** The group that last blocked an upgrade. It is asked first, so that the other groups are not tried in vain. */
  #lastIdx = 0;

  constructor(groups: AllGroups) {
    this.#groups = groups;
  }

  add({ smId, versions }: MachineReplica): void {
    for (const each of versions.all) this.#known.add(`${smId} ${identityOf(each)}`);
  }

  has(smId: number, identity: string): boolean {
    return this.#known.has(`${smId} ${identity}`);
  }

  /** Tries an upgrade in all groups, and resolves with the first group that blocks it, if any. Never rejects. */
  blockingGroup(upgrade: Upgrade): Promise<BlockingGroup | undefined> {
    const { next, revision, isOrdered } = upgrade;
    const key = `${next.smId} ${identityOf(next)} ${revision} ${isOrdered}`;
    const shared = this.#underWay.get(key) ?? this.#tryAll(upgrade).finally(() => this.#underWay.delete(key));
    this.#underWay.set(key, shared);
    return shared;
  }

  async #tryAll({ from, next, revision, isOrdered }: Upgrade): Promise<BlockingGroup | undefined> {
    const all = this.#groups.groupIdxs;
    if (all.length === 1) return undefined;
    const asked = {
      kind: 'tryUpgrade',
      smId: next.smId,
      from: identityOf(from),
      to: identityOf(next),
      revision,
    } as const;
    for (const groupIdx of new Set([...all.filter((each) => each === this.#lastIdx), ...all])) {
      this.#lastIdx = groupIdx;
      try {
        const { isUpgraded, error } = await this.#groups.ask({ ...asked, groupIdx });
        if (isUpgraded === true) return undefined;
        if (error !== undefined) return { groupIdx, error };
      } catch (error) {
        const isLeftOut = error instanceof GaiosError && error.code === 'UNKNOWN_STATE_MACHINE';
        if (!isLeftOut && !isOrdered) return { groupIdx };
      }
    }
    return undefined;
  }
}

/** Groups may use one smId for different classes. */
export const identityOf = ({ version, rules }: Definition): string =>
  `${version} ${rules.fields?.join() ?? ''}`;
