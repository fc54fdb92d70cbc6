/** Tells the watchdog of the views and migrations of one machine. */

import type { OtherRun, Watchdog } from '@gaios/services/internal';

export class WatchdogScope {
  readonly #watchdog: Watchdog | undefined;
  readonly #groupIdx: number;
  readonly #smId: number;

  constructor(watchdog: Watchdog | undefined, { groupIdx, smId }: Pick<OtherRun, 'groupIdx' | 'smId'>) {
    this.#watchdog = watchdog?.beganOther && watchdog;
    this.#groupIdx = groupIdx;
    this.#smId = smId;
  }

  began(kind: OtherRun['kind'], name: string): void {
    this.#watchdog?.beganOther?.({ groupIdx: this.#groupIdx, smId: this.#smId, kind, name });
  }

  ended(): void {
    this.#watchdog?.ended();
  }

  run<T>(kind: OtherRun['kind'], name: string, body: () => T): T {
    this.began(kind, name);
    try {
      return body();
    } finally {
      this.ended();
    }
  }
}
