/**
 * The machines of one group that hold commands back in open batches. A caller's commands are never in the batches of two
 * machines at once, since either batch might reach the log first.
 */

import type { Lane } from '@gaios/engine/internal';

export interface BatchHolder {
  holds(laneId: string): boolean;
  flush(): void;
}

export class OpenBatches {
  readonly #holders: BatchHolder[] = [];

  opened(holder: BatchHolder): void {
    this.#holders.push(holder);
  }

  flushed(holder: BatchHolder): void {
    this.#holders.splice(this.#holders.indexOf(holder), 1);
  }

  /** A command for the machine of `holder` is about to be proposed. Its caller's commands for another machine go first. */
  flushOthers(holder: BatchHolder, { id, order }: Lane): void {
    if (order === 'none') return;
    for (const other of this.#holders) if (other !== holder && other.holds(id)) return other.flush();
  }
}
