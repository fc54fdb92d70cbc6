/** Lets calls over HTTP follow their slots. Their callers keep no routes, so the node does. */

import { Signals, type AttemptOptions, type MachineService, type SlotLocation } from '@gaios/machine/caller';
import { Call, SlotRoutes } from '@gaios/machine/internal';
import type { Clock, SlotPlace } from '@gaios/sm-base';
import type { HttpTarget } from './http-target.ts';

/** One attempt. Undefined: the group has refused the place. */
type Attempt<T> = (
  to: { readonly groupIdx: number; readonly place?: SlotPlace },
  timeoutMs: number,
) => Promise<T | undefined>;

export class HttpSlots {
  readonly #routes: SlotRoutes;
  readonly #clock: Pick<Clock, 'monotonicMs' | 'setTimer'>;
  readonly #signals = new Signals();

  constructor(service: MachineService, clock: Pick<Clock, 'monotonicMs' | 'setTimer'>) {
    this.#routes = new SlotRoutes(service, clock);
    this.#clock = clock;
  }

  /** The target in the group that was last seen to own its slot. */
  routed(target: HttpTarget): HttpTarget {
    const { machine, slot } = target;
    const groupIdx = slot === undefined ? undefined : this.#routes.of(machine.smId, slot)?.groupIdx;
    return groupIdx === undefined
      ? target
      : { ...target, machine: { ...machine, groupIdx }, confirmedBy: groupIdx };
  }

  /** Rejects as `attempt` does, and with TIMEOUT or ABORTED while the slot is moving. */
  async send<T>(
    { machine: { smId, groupIdx }, name = '', slot, isLive }: HttpTarget & { readonly slot: number },
    { timeoutMs, signal }: AttemptOptions,
    attempt: Attempt<T>,
  ): Promise<T> {
    for (let leftMs = timeoutMs; ;) {
      const at: SlotLocation = this.#routes.of(smId, slot) ?? { groupIdx, slot, epoch: 0, isFrozen: false };
      const beganMs = this.#clock.monotonicMs();
      const answer = await attempt({ groupIdx: at.groupIdx, place: { slot, epoch: at.epoch } }, leftMs);
      if (answer !== undefined) return answer;
      // The poll of a live query may have waited for longer than the time of a call.
      const usedMs = isLive ? 0 : this.#clock.monotonicMs() - beganMs;
      const waiting = new Call(name, this.#clock, leftMs - usedMs, () => {});
      waiting.follow(signal, this.#signals);
      await this.#routes.follow(smId, at, waiting);
      leftMs = Math.max(1, waiting.leftMs);
    }
  }
}
