/** The port through which a node finds out in which handler its last process has ended (docs/internals/machines.md, "Skips"). */

/** One run of a handler of a typed machine, for an entry of the log. */
export interface HandlerRun {
  readonly groupIdx: number;
  readonly smId: number;
  /** The place of the entry in the log. */
  readonly instanceId: number;
  readonly batchIndex: number;
  /** Its number within the entry, from 0. */
  readonly handler: number;
  readonly kind: 'command' | 'internal command' | 'timer' | 'continuation';
  readonly name: string;
  /** The entry was not on this disk when the process started, so no earlier process has executed it. */
  readonly isFirstRun: boolean;
}

/** Users' code that cannot be given up or skipped. A watchdog can only end the process, and say where it was. */
export interface OtherRun extends Pick<HandlerRun, 'groupIdx' | 'smId' | 'name'> {
  readonly kind: 'view' | 'schema' | 'migration' | 'feed' | 'key function' | 'callback';
}

/** Code in which a process has ended. A `callback` is any code that belongs to no known run. */
export interface Hang extends OtherRun {
  /** A time limit does not help: it has hung in spite of one, or in its late work. */
  readonly isUnstoppable?: boolean;
}

export interface UnfinishedHandler extends HandlerRun {
  /** That of the entry, as 32 hex digits. */
  readonly nonce: string;
  /** That of the process (`Identity.boot`). */
  readonly boot: number;
  /**
   * The process cannot have got past the handler. False if the note of its end may have been lost, as in a power failure.
   * An operator's skip relies on it.
   */
  readonly isCertain: boolean;
}

export interface Watchdog {
  /** The handler that was running when the last process ended. It may be reported again at a later start. */
  readonly unfinished: UnfinishedHandler | undefined;
  /** The other code that has ended the last processes, since one has ended outside of all users' code. */
  readonly hangs?: readonly Hang[];
  /** Called before each handler, so it must be fast. `entry` has the nonce. Neither argument may be kept after `ended`. */
  began(run: HandlerRun, entry: Uint8Array): void;
  beganOther?(run: OtherRun, isLimited?: boolean): void;
  /** Called before anybody hears of the handler's outcome. */
  ended(): void;
}
