/**
 * Keeps the result of a live view from lacking a command of its own that has returned. A watcher drops a result if such a
 * command has returned since it asked, and asks again. Commands that never pause would starve it, so it may then have
 * their returns held back, for a bounded share of the time.
 */

import type { Clock, Timer } from '@gaios/sm-base';

type CallerClock = Pick<Clock, 'monotonicMs' | 'setTimer'>;

/** The longest hold, ms. */
const HOLD_MS = 1_000;
/** The pause after a hold is this many times as long as the hold. */
const PAUSE_FACTOR = 4;

interface Hold {
  readonly beganMs: number;
  readonly timer: Timer;
  readonly returns: (() => void)[];
  watchers: number;
}

/** The commands that one node or client sends to one machine for one caller. */
export class OwnCommands {
  /** How many have returned. */
  returned = 0;
  watchers = 0;
  readonly #clock: CallerClock;
  #hold: Hold | undefined;
  #next: Promise<Hold> | undefined;
  #pauseEndMs = -Infinity;

  constructor(clock: CallerClock) {
    this.#clock = clock;
  }

  /** `resolve` lets the command return. */
  pass(resolve: () => void): void {
    if (this.#hold !== undefined) return void this.#hold.returns.push(resolve);
    this.returned++;
    resolve();
  }

  /** Resolves when a hold has begun. It lasts until all its watchers have called the function that they get. */
  async hold(): Promise<() => void> {
    const hold = this.#hold ?? (await (this.#next ??= this.#afterPause()));
    hold.watchers++;
    return () => {
      if (--hold.watchers === 0) this.#end(hold);
    };
  }

  async #afterPause(): Promise<Hold> {
    const clock = this.#clock;
    const waitMs = Math.max(0, this.#pauseEndMs - clock.monotonicMs());
    await new Promise<void>((resolve) => void clock.setTimer(waitMs, resolve));
    const timer = clock.setTimer(HOLD_MS, () => this.#end(hold));
    const hold: Hold = { beganMs: clock.monotonicMs(), timer, returns: [], watchers: 0 };
    this.#next = undefined;
    return (this.#hold = hold);
  }

  #end(hold: Hold): void {
    if (this.#hold !== hold) return;
    const nowMs = this.#clock.monotonicMs();
    this.#hold = undefined;
    this.#pauseEndMs = nowMs + PAUSE_FACTOR * Math.min(HOLD_MS, nowMs - hold.beganMs);
    hold.timer.cancel();
    for (const resolve of hold.returns) this.pass(resolve);
  }
}

/** The `OwnCommands` of the callers that are watching a view of one machine. */
export class WatchingCallers {
  readonly #clock: CallerClock;
  readonly #callers = new Map<string, OwnCommands>();

  constructor(clock: CallerClock) {
    this.#clock = clock;
  }

  find(caller: Uint8Array | undefined): OwnCommands | undefined {
    return this.#callers.size === 0 ? undefined : this.#callers.get(keyOf(caller));
  }

  /** Call `leave` once. */
  join(caller: Uint8Array | undefined): { readonly commands: OwnCommands; readonly leave: () => void } {
    const key = keyOf(caller);
    const commands = this.#callers.get(key) ?? new OwnCommands(this.#clock);
    this.#callers.set(key, commands);
    commands.watchers++;
    return { commands, leave: () => void (--commands.watchers === 0 && this.#callers.delete(key)) };
  }
}

const keyOf = (caller: Uint8Array | undefined): string => caller?.join() ?? '';
