/**
 * The machines of one group that hold commands back in open batches. A caller's commands are never in the batches of two
 * machines at once, since either batch might reach the log first.
 */

import type { Lane } from '@gaios/engine/internal';

export interface BatchHolder {
  holds(laneId: string): boolean;
  flush(): void;
}

/** Whether it is the lane of a handle on this node. */
export const isOwn = ({ order, isRemote }: Lane): boolean => order !== 'none' && isRemote !== true;

export class OpenBatches {
  readonly #holders: BatchHolder[] = [];
  /** The commands of the node's own handles that are under way, and have a signal. */
  #cancellable = 0;

  opened(holder: BatchHolder): void {
    this.#holders.push(holder);
  }

  flushed(holder: BatchHolder): void {
    this.#holders.splice(this.#holders.indexOf(holder), 1);
  }

  /** Counts a command of the node's own handles that has a signal, until it has ended. */
  countCancellable(reply: Promise<unknown>): void {
    this.#cancellable++;
    reply.then(this.#ended, this.#ended);
  }

  readonly #ended = (): void => void this.#cancellable--;

  /**
   * Whether the commands of these callers may share an entry. An entry has only one lane, so the engine must treat both
   * lanes alike, or a caller's commands could change their order. It treats lanes differently in two ways:
   *
   * - The entries of remote callers pass those that wait in the pacer.
   * - When a command of the node's own handles is cancelled, the later entries of its caller are dropped with it.
   */
  mayShare(a: Lane, b: Lane): boolean {
    if ((a.isRemote === true) !== (b.isRemote === true)) return false;
    return this.#cancellable === 0 || a.id === b.id || (!isOwn(a) && !isOwn(b));
  }

  /** A command for the machine of `holder` is about to be proposed. Its caller's commands for another machine go first. */
  flushOthers(holder: BatchHolder, { id, order }: Lane): void {
    if (order === 'none') return;
    for (const other of this.#holders) if (other !== holder && other.holds(id)) return other.flush();
  }
}
