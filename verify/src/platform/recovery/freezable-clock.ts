/** The clock of a process that can be frozen. Time goes on, and whatever has become due runs when the process thaws. */

import type { Timer } from '@gaios/sm-base';
import { ClockView } from '@gaios/testkit-base';

export class FreezableClock extends ClockView {
  #held: (() => void)[] | undefined;

  get isFrozen(): boolean {
    return this.#held !== undefined;
  }

  override setTimer(delayMs: number, callback: () => void): Timer {
    let isCancelled = false;
    const timer = super.setTimer(delayMs, () => this.#run(() => void (isCancelled || callback())));
    return {
      cancel: () => {
        isCancelled = true;
        timer.cancel();
      },
    };
  }

  override defer(callback: () => void): void {
    super.defer(() => this.#run(callback));
  }

  freeze(): void {
    this.#held ??= [];
  }

  thaw(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const callback of held) this.defer(callback);
  }

  #run(callback: () => void): void {
    if (this.#held === undefined) callback();
    else this.#held.push(callback);
  }
}
