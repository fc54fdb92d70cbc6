/**
 * Writes the outcomes of performed effects into the log, which removes them from the outbox. It goes on after the
 * mastership, which spares the next master the repeats.
 */

import type { EffectRef } from '@gaios/machine';
import { sleep } from '@gaios/engine/internal';
import type { LocalMachine } from '../machines/local-machine.ts';

/** The most entries that one proposal removes. */
const REMOVALS_MAX = 1_000;
/** More than the head of such a proposal takes, and more than each entry in it besides its outcome. */
export const REMOVAL_BYTES = 64;
const RETRY_MS = 100;
/** While performers keep ending, their outcomes are written at most this often, since each entry costs a round of consensus. */
const GATHER_MS = 20;
/** After waits that have gathered nothing, up to so many entries do not wait: each outcome may be needed for the next effect. */
const UNGATHERED_ENTRIES_MAX = 256;

export class EffectOutcomes {
  readonly #machine: LocalMachine;
  readonly #changed: () => void;
  /** Performed, and not yet removed. */
  readonly #performed: EffectRef[] = [];
  #isWriting = false;
  #hasFailed = false;
  #isStopped = false;
  #writtenMs = -Infinity;
  /** How many more entries are written without a wait. */
  #ungathered = 0;
  #vainWaits = 0;
  #endGathering: (() => void) | undefined;

  /** `changed` is called when `arePending` may have become false. */
  constructor(machine: LocalMachine, changed: () => void) {
    this.#machine = machine;
    this.#changed = changed;
  }

  /** Whether outcomes are on their way into the log. If the log refuses them, they do not count, since that may last. */
  get arePending(): boolean {
    return this.#performed.length > 0 && !this.#hasFailed;
  }

  /** `othersRun`: other performers may end in this turn of the event loop. They would wait for a second round. */
  add(performed: EffectRef, othersRun: boolean): void {
    const count = this.#performed.push(performed);
    if (count >= REMOVALS_MAX) this.#endGathering?.();
    if (this.#isStopped || !othersRun) void this.#write();
    else if (count === 1) this.#machine.shared.clock.defer(() => void this.#write());
  }

  stop(): void {
    this.#isStopped = true;
    this.#endGathering?.();
    void this.#write();
  }

  async #write(): Promise<void> {
    if (this.#isWriting) return;
    const machine = this.#machine;
    const { clock } = machine.shared;
    this.#isWriting = true;
    while (this.#performed.length > 0 && !machine.group.isStopped) {
      const waitMs = this.#writtenMs + GATHER_MS - clock.monotonicMs();
      const mayWait = waitMs > 0 && !this.#isStopped && this.#performed.length < REMOVALS_MAX;
      if (mayWait && this.#ungathered-- <= 0) await this.#gather(waitMs);
      this.#writtenMs = clock.monotonicMs();
      const effects = fitting(this.#performed, machine.group.tuning.valueBytesMax);
      try {
        await machine.submit({ kind: 'performed', effects }, {});
        this.#performed.splice(0, effects.length);
        this.#hasFailed = false;
        this.#changed();
      } catch {
        this.#hasFailed = true;
        this.#changed();
        if (this.#isStopped) break;
        await sleep(clock, RETRY_MS);
      }
    }
    this.#isWriting = false;
  }

  async #gather(waitMs: number): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = this.#machine.shared.clock.setTimer(waitMs, resolve);
      this.#endGathering = () => resolve(timer.cancel());
    });
    this.#endGathering = undefined;
    this.#vainWaits = this.#performed.length > 1 ? 0 : this.#vainWaits + 1;
    this.#ungathered = Math.min(4 ** this.#vainWaits - 1, UNGATHERED_ENTRIES_MAX);
  }
}

/** Takes as many of the performed effects, from the front, as fit into one proposal, and at least one. */
const fitting = (performed: readonly EffectRef[], bytesMax: number): readonly EffectRef[] => {
  let bytes = REMOVAL_BYTES;
  const first = performed.slice(0, REMOVALS_MAX);
  const count = first.findIndex(
    ([, , outcome]) => (bytes += REMOVAL_BYTES + (outcome?.length ?? 0)) > bytesMax,
  );
  return count < 0 ? first : first.slice(0, Math.max(1, count));
};
