/** Lets calls over HTTP follow their slots. Their callers keep no routes, so the node does. */

import {
  Call,
  isOfGroup,
  isTransient,
  Signals,
  SILENT_MS,
  SlotRoutes,
  type AttemptOptions,
  type MachineService,
  type SlotLocation,
} from '@gaios/handles/internal';
import { GaiosError, type Clock, type SlotPlace } from '@gaios/sm-base';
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

  constructor(
    service: MachineService,
    clock: Pick<Clock, 'monotonicMs' | 'setTimer'>,
    groupsOf: (smId: number) => number,
  ) {
    this.#routes = new SlotRoutes(service, clock, groupsOf);
    this.#clock = clock;
  }

  /** Asks the group that owns the target's slot something that names no place, or else the target's own group. */
  ask<T>(target: HttpTarget, attempt: (groupIdx: number, timeoutMs: number) => Promise<T>): Promise<T> {
    const { slot, timeoutMs, machine } = target;
    if (slot === undefined) return attempt(machine.groupIdx, timeoutMs);
    return this.send({ ...target, slot, isLive: false }, { timeoutMs }, (to, leftMs) =>
      attempt(to.groupIdx, leftMs),
    );
  }

  /**
   * Rejects as `attempt` does, and with TIMEOUT or ABORTED while the slot is moving. A command goes to another group only
   * after an answer which says that it was not executed.
   */
  async send<T>(
    { machine: { smId, groupIdx }, name = '', slot, isLive }: HttpTarget & { readonly slot: number },
    { timeoutMs, signal, isCommand }: AttemptOptions & { readonly isCommand?: boolean },
    attempt: Attempt<T>,
  ): Promise<T> {
    for (let leftMs = timeoutMs; ;) {
      const at: SlotLocation = this.#routes.of(smId, slot) ?? { groupIdx, slot, epoch: 0, isFrozen: false };
      const beganMs = this.#clock.monotonicMs();
      // The poll of a live query may have waited for longer than the time of a call.
      const remainingMs = (): number => leftMs - (isLive ? 0 : this.#clock.monotonicMs() - beganMs);
      const waiting = (): Call => {
        const call = new Call(name, this.#clock, remainingMs(), () => {});
        call.follow(signal, this.#signals);
        return call;
      };
      const asked = attempt({ groupIdx: at.groupIdx, place: { slot, epoch: at.epoch } }, leftMs);
      // A poll is silent while nothing changes, so only its failure says something about its group.
      const answered = isLive ? asked : this.#unlessLeft(smId, at, asked, isCommand === true);
      const answer = await answered.catch(async (error: unknown) => {
        const isHarmless = error instanceof GaiosError && error.outcome === 'not-executed';
        const mayHaveLeft =
          isOfGroup(error) || (isTransient(error) && (error as GaiosError).code !== 'OVERLOADED');
        if (mayHaveLeft && !isHarmless) this.#routes.suspect(smId, at);
        if (mayHaveLeft && isHarmless && (await this.#routes.recheck(smId, at, error, waiting())))
          return undefined;
        throw error;
      });
      if (answer !== undefined) return answer;
      await this.#routes.follow(smId, at, waiting());
      leftMs = Math.max(1, Math.ceil(remainingMs()));
    }
  }

  /** Searches for the slot while its group is silent. A read ends with undefined once the slot is known to have left. */
  #unlessLeft<T>(
    smId: number,
    at: SlotLocation,
    asked: Promise<T>,
    isCommand: boolean,
  ): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (this.#routes.hasLeft(smId, at)) return isCommand ? undefined : resolve(undefined);
        this.#routes.suspect(smId, at);
        timer = this.#clock.setTimer(SILENT_MS, check);
      };
      let timer = this.#clock.setTimer(SILENT_MS, check);
      void asked.then(resolve, reject).finally(() => timer.cancel());
    });
  }
}
