/** A later version of the jobs, with another rejection, another timer, and a bug. */

import { Jobs } from './jobs.ts';

export class ChangedJobs extends Jobs {
  protected override refusal(): string {
    return 'DUPLICATE';
  }

  protected override checked(cost: bigint): bigint {
    return cost === 0n ? this.checked(cost) + 1n : cost;
  }

  protected override lifeMs(name: string): number {
    return super.lifeMs(name) + (name === 'later' ? 1 : 0);
  }
}
