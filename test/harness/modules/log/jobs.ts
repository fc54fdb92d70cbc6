/** A user's module with a `StrictMachine`. */

import { StrictMachine, reject, unchecked } from 'gaios';

export class Jobs extends StrictMachine {
  static readonly smId = 1;
  state = { jobs: new Map<string, bigint>() };

  add = this.command(unchecked<{ name: string; cost: bigint }>(), ({ name, cost }, at) => {
    if (this.state.jobs.has(name)) return reject(this.refusal());
    this.state.jobs.set(name, this.checked(cost));
    this.expire.set(name, at.nowMs + this.lifeMs(name), name);
    this.notify.add(name);
    return this.state.jobs.size;
  });
  cost = this.view(unchecked<string>(), (name) => this.state.jobs.get(name));
  expire = this.timer((name: string) => void this.state.jobs.delete(name));
  notify = this.effect<string>();

  protected refusal(): string {
    return 'EXISTS';
  }

  protected checked(cost: bigint): bigint {
    return cost;
  }

  protected lifeMs(name: string): number {
    return name === 'brief' ? 0 : 3_600_000;
  }
}

export const start = (): never => {
  throw new Error('a replay must not start the service');
};
