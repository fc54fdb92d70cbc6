/**
 * The peers that have fallen silent lately, and so may have hung in a call that comes to this node next. If the same process
 * answers again, no hang has ended it.
 */

import type { Clock, Identity } from '@gaios/sm-base';

const LOST_MS = 30_000;

const processOf = ({ storageId, boot }: Identity): string => `${storageId}/${boot}`;

export class LostPeers {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** The process of each peer that is up. */
  readonly #processes = new Map<number, string>();
  /** In the order of their silence. */
  #lost: { readonly process: string | undefined; readonly untilMs: number }[] = [];

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  get hasAny(): boolean {
    const last = this.#lost.at(-1);
    return last !== undefined && this.#clock.monotonicMs() < last.untilMs;
  }

  up(peer: Identity): void {
    this.#processes.set(peer.nodeId, processOf(peer));
    this.#lost = this.#lost.filter(({ process }) => process !== processOf(peer));
  }

  down(nodeId: number, mayHaveHung: boolean): void {
    const nowMs = this.#clock.monotonicMs();
    this.#lost = this.#lost.filter(({ untilMs }) => nowMs < untilMs);
    if (mayHaveHung) this.#lost.push({ process: this.#processes.get(nodeId), untilMs: nowMs + LOST_MS });
    this.#processes.delete(nodeId);
  }
}
