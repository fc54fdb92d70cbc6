/** One claim, wait or key of this client, from its first command until it is given up (machines/leasing-machine.ts). */

import { CallError, isRejection } from '@gaios/handles/internal';
import type { Addressed, Addressee, HandOvers } from './hand-overs.ts';
import type { Lease, Member } from './lease.ts';
import type { Wait } from './wait.ts';

type Command<Result> = (fields: { readonly ticket: string; readonly seen: number }) => Promise<Result>;

export class Ticket implements Member, Addressee {
  readonly id: string;
  readonly lease: Lease;
  onLapse: (() => void) | undefined;
  /** Its lease has ended, or it was revoked. */
  onEnd: ((why: Error) => void) | undefined;
  /** Why it has ended. */
  ending: Error | undefined;
  readonly #handOvers: HandOvers;
  #commands = 0;
  /** The commands that have run, or may have. */
  #accepted = 0;
  /** What has come since its last command was sent. */
  #news: { readonly event: Addressed | undefined } | undefined;
  #wake: ((error?: Error) => void) | undefined;

  constructor(id: string, lease: Lease, handOvers: HandOvers) {
    this.id = id;
    this.lease = lease;
    this.#handOvers = handOvers;
    lease.add(id, this);
    handOvers.addressees.set(id, this);
  }

  get isConfirmed(): boolean {
    return this.ending === undefined && this.lease.isConfirmed;
  }

  /** Whether the machine may have it. */
  get mayExist(): boolean {
    return this.#accepted > 0;
  }

  /** A repeat under the same ticket is safe. */
  async send<Result>(command: Command<Result>): Promise<Result> {
    if (this.ending !== undefined) throw this.ending;
    this.#commands++;
    this.#accepted++;
    this.#news = undefined;
    try {
      const result = await this.lease.send((seen) => command({ ticket: this.id, seen }));
      if (isRejection(result)) this.#accepted--;
      return result;
    } catch (error) {
      if (!(error instanceof CallError) || error.outcome === 'not-executed') this.#accepted--;
      throw error;
    }
  }

  /**
   * Waits until the machine hands something over. Undefined: repeat the command to learn what. An event is out of date if it
   * is from before a repeat, and may be if the lease has lapsed.
   */
  async handOver(wait: Wait): Promise<Addressed | undefined> {
    await this.#until(wait, () => this.#news !== undefined, this.#handOvers);
    return this.#commands === 1 && this.isConfirmed ? this.#news?.event : undefined;
  }

  async confirmation(wait: Wait): Promise<void> {
    await this.#until(wait, () => this.isConfirmed);
  }

  /** Stops renewing it, and leaves the machine as it is. */
  forget(): void {
    this.lease.delete(this.id);
    this.#handOvers.addressees.delete(this.id);
  }

  /** Undoes all that its commands have done or may yet do. Never rejects. */
  leave(): Promise<void> {
    this.forget();
    return this.mayExist ? this.lease.leave(this.id) : Promise.resolve();
  }

  // What it is told

  lapsed(): void {
    this.onLapse?.();
  }

  confirmed(): void {
    this.#wake?.();
  }

  end(why: Error): void {
    this.ending ??= why;
    this.forget();
    this.#wake?.(why);
    this.onEnd?.(why);
  }

  tell(event?: Addressed): void {
    this.#news = { event };
    this.#wake?.();
  }

  fail(error: Error): void {
    this.#wake?.(error);
  }

  /** It stops listening within the call that wakes it, so that no further request is sent for it. */
  async #until(wait: Wait, holds: () => boolean, source?: HandOvers): Promise<void> {
    if (this.ending !== undefined) throw this.ending;
    if (holds()) return;
    const stop = (): void => {
      if (this.#wake !== undefined) source?.unlisten();
      this.#wake = undefined;
    };
    const woken = new Promise<void>((resolve, reject) => {
      this.#wake = (error) => {
        if (error === undefined && !holds()) return;
        stop();
        return error === undefined ? resolve() : reject(error);
      };
    });
    source?.listen();
    await wait.race(woken).finally(stop);
  }
}
