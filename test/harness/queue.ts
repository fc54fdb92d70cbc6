/** A queue of jobs, as a `StrictMachine` with a timer, an event and an effect. */

import { StrictMachine, reject } from 'gaios';
import { z } from 'zod';

export class Queue extends StrictMachine<{ event: { type: 'done'; id: number } }> {
  static readonly smId = 1;
  state = { nextId: 1, jobs: new Map<number, { body: string; taken: boolean }>() };

  add = this.command(z.string(), (body) => {
    const id = this.state.nextId++;
    this.state.jobs.set(id, { body, taken: false });
    return id;
  });
  take = this.command(z.int().positive(), (forMs, at) => {
    for (const [id, job] of this.state.jobs) {
      if (job.taken) continue;
      job.taken = true;
      this.reappear.set(`job/${id}`, at.nowMs + forMs, id);
      return { id, body: job.body };
    }
    return undefined;
  });
  finish = this.command(z.int(), (id) => {
    if (!this.state.jobs.delete(id)) return reject('NO_SUCH_JOB');
    this.reappear.cancel(`job/${id}`);
    this.notify.add({ id });
    this.emit({ type: 'done', id });
    return undefined;
  });
  size = this.view(() => this.state.jobs.size);
  cursor = this.view((at) => at.cursor);
  reappear = this.timer((id: number) => void (this.state.jobs.get(id)!.taken = false));
  notify = this.effect<{ id: number }>();
}
