/** The releases that a run deploys, and the machines in them. */

import type { LoadRelease, Release } from '@gaios/machine/internal';
import { describeRelease } from '@gaios/releases/internal';
import { nodeLoader } from 'gaios/internal';
import type { SimulatedClass } from './machine-options.ts';

/** Why a release does not take effect by itself. */
export interface Objection {
  readonly hash: string;
  readonly reason: 'confirmation' | 'migration';
  readonly message: string;
}

export interface ReleasePlan {
  /** Packed, in the order in which they are deployed. */
  readonly series: readonly Uint8Array[];
  /** The nodes begin with the classes of the first release, and adopt it. */
  readonly adopts?: boolean;
  /**
   * Returns whether the operator confirms the release. By default, an objection to the last release fails the run.
   * @throws SimViolation
   */
  readonly objected?: (objection: Objection) => boolean;
  /** Called whenever the operator runs `gaios machine upgrade`. */
  readonly upgrading?: () => void;
}

export class Releases {
  readonly plan: ReleasePlan;
  /** For the objects that belong to no node. */
  readonly load: LoadRelease = nodeLoader();
  readonly all: readonly Release[];
  readonly last: Release;

  constructor(plan: ReleasePlan) {
    this.plan = plan;
    this.all = plan.series.map((bytes) => this.load(bytes, describeRelease(bytes).hash));
    this.last = this.all.at(-1) as Release;
  }

  /** Each machine, as the last release that has it defines it. */
  get classes(): SimulatedClass[] {
    return [...new Map(this.all.flatMap(({ classes }) => [...classes])).values()] as SimulatedClass[];
  }

  /** Those that have the machine, oldest first. */
  with(smId: number): Release[] {
    return this.all.filter(({ classes }) => classes.has(smId));
  }
}
