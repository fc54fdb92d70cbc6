/**
 * One asynchronous call of a user's machine. Virtual time stands still while the call waits for real work, and goes on while
 * the call waits for its node. Otherwise the two would wait for each other.
 */

import { clearInterval, setInterval } from 'node:timers';
import type { RealFiles } from './real-files.ts';

export interface RealCallParts {
  readonly files: RealFiles;
  /** Names the call for people. */
  readonly what: string;
  /** Whether the call may wait for its node, or for the test, in a way that does not show. */
  readonly mayWaitUnseen: () => boolean;
  /** What has been learned about the machine's class: whether its calls do wait like that. */
  readonly traits: { waitsUnseen: boolean };
}

/** After this much real time without a request to the file system, a call that may wait unseen is taken to do so. */
const PATIENCE_MS = 500;

export class RealCall {
  /** Resolves when virtual time no longer waits for the call. */
  held: Promise<unknown> = Promise.resolve();
  readonly #parts: RealCallParts;
  /** How many of its promises are pending. A snapshot has one for each piece. */
  #pending = 0;
  #waitsForNode = 0;
  #release = (): void => {};

  constructor(parts: RealCallParts) {
    this.#parts = parts;
  }

  get isAtWork(): boolean {
    return this.#pending > 0 && this.#waitsForNode === 0;
  }

  async follow(work: unknown): Promise<void> {
    this.#pending++;
    this.hold();
    await Promise.allSettled([work]);
    this.#pending--;
    this.hold();
  }

  /** Stops virtual time if the call is at work, and otherwise lets it go on. */
  hold(): void {
    const { files, what, mayWaitUnseen, traits } = this.#parts;
    this.#release();
    if (!this.isAtWork || (traits.waitsUnseen && mayWaitUnseen())) return;
    const timer = setInterval(() => {
      if (!mayWaitUnseen() || process.getActiveResourcesInfo().some(isOfFile)) return;
      traits.waitsUnseen = true;
      this.#release();
    }, PATIENCE_MS);
    const released = new Promise<void>((resolve) => (this.#release = resolve));
    this.held = files.waited(released, what).then(() => clearInterval(timer));
  }

  /** Lets virtual time go on until the node's promise has settled. */
  async waitForNode<T>(promise: Promise<T>): Promise<T> {
    this.#waitsForNode++;
    this.#release();
    try {
      return await promise;
    } finally {
      this.#waitsForNode--;
      this.hold();
    }
  }
}

const isOfFile = (resource: string): boolean => /^(FSReq|CloseReq)/.test(resource);
