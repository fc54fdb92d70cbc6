/** A later version of the jobs, with another rejection, another timer, and a bug. */

import { Jobs } from './jobs.ts';

export class ChangedJobs extends Jobs {
  protected override refusal(): string {
    return 'DUPLICATE';
  }

  protected override checked(cost: bigint): bigint {
    return (cost * cost) / cost;
  }

  protected override lifeMs(name: string): number {
    return super.lifeMs(name) + (name === 'later' ? 1 : 0);
  }
}
