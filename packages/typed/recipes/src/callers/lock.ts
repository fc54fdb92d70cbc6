/** A lock that is held: it knows by its own clock how long it can be sure (docs/typed/recipes.md). */

import { GaiosError } from '@gaios/sm-base';

/** What a lock needs of the ticket that keeps it alive. */
interface Claim {
  readonly isConfirmed: boolean;
  onLapse: (() => void) | undefined;
  onEnd: ((why: Error) => void) | undefined;
  leave(): Promise<void>;
}

const LAPSED = 'the lock could not be renewed in time';

export class Lock {
  /** The fencing token: higher than that of every earlier holder. Let what you protect refuse lower ones. */
  readonly token: bigint;
  /** Aborts when the lock is no longer held. In a paused process that can be late; `isHeld` never is. */
  readonly lost: AbortSignal;
  readonly #name: string;
  readonly #ticket: Claim;
  readonly #controller = new AbortController();
  #releasing: Promise<void> | undefined;

  static {
    // Compilers use this symbol for `await using` in browsers that have none.
    Object.defineProperty(this.prototype, Symbol.for('Symbol.asyncDispose'), {
      value(this: Lock): Promise<void> {
        return this.release();
      },
    });
  }

  constructor(name: string, token: bigint, ticket: Claim) {
    this.token = token;
    this.lost = this.#controller.signal;
    this.#name = name;
    this.#ticket = ticket;
    ticket.onLapse = () => this.#lose(LAPSED);
    ticket.onEnd = ({ message }) => this.#lose(`the lock was lost: ${message}`);
  }

  /** Turns false before another is granted the lock, and stays false. */
  isHeld(): boolean {
    if (!this.#ticket.isConfirmed) this.#lose(LAPSED);
    return !this.lost.aborted;
  }

  /** Never rejects. During an outage, the release goes on in the background. */
  release(): Promise<void> {
    this.#lose('the lock was released');
    return this.#releasing ?? Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  #lose(why: string): void {
    if (this.lost.aborted) return;
    // First, so that work which listens to `lost` is told before the next holder begins.
    this.#controller.abort(
      new GaiosError('LOCK_LOST', why, { facts: { name: this.#name, token: this.token } }),
    );
    this.#releasing = this.#ticket.leave();
  }
}
