/** The queue recipe, with an effect for each finished job, and a view for the page. */

import { QueueMachine, type StoredJob } from '@gaios/recipes';

export class Jobs extends QueueMachine {
  webHook = this.effect<{ id: number; body: unknown }>();

  /** How many jobs have left the queue. Ids count from 1, and a dead letter has not left. */
  endedCount = this.view(() => this.state.lastId - this.state.jobs.size);

  protected override finished(_queue: string, { id, body }: StoredJob): void {
    this.webHook.add({ id, body });
  }
}
