/** Tells waiting tickets what the machine hands to them. One watcher serves all of a client, and gets no event of others. */

import type { Timing } from '@gaios/handles/internal';
import type { WatchedEvent } from '@gaios/machine/caller';
import { isGap, isOutage } from './errors.ts';

export interface Addressed {
  readonly ticket?: string;
}

export interface Addressee {
  /** Without an event, one may have been missed. */
  tell(event?: Addressed): void;
  fail(error: Error): void;
}

export interface HandOversParts {
  readonly clock: Timing['clock'];
  readonly watch: (after: string) => AsyncIterableIterator<WatchedEvent<Addressed>>;
  readonly presentCursor: () => Promise<string>;
}

const RETRY_MS = 100;

export class HandOvers {
  /** By ticket, from before its first command. */
  readonly addressees = new Map<string, Addressee>();
  /** No event for a ticket lies before it, apart from those that were told. */
  cursor: string | undefined;
  readonly #parts: HandOversParts;
  #events: AsyncIterableIterator<WatchedEvent<Addressed>> | undefined;
  #listeners = 0;
  #isReading = false;
  #isPolling = false;

  constructor(parts: HandOversParts) {
    this.#parts = parts;
  }

  /** Events are fetched only while somebody listens, since a request keeps the process alive. */
  listen(): void {
    this.#listeners++;
    if (!this.#isReading) void this.#read();
  }

  unlisten(): void {
    if (--this.#listeners === 0 && this.#isPolling) void this.#events?.return?.();
  }

  async #read(): Promise<void> {
    this.#isReading = true;
    while (this.#listeners > 0) {
      try {
        await this.#readOne();
      } catch (error) {
        this.#events = undefined;
        if (isGap(error)) this.cursor = undefined;
        else if (isOutage(error))
          await new Promise<void>((resolve) => void this.#parts.clock.setTimer(RETRY_MS, resolve));
        else for (const addressee of this.addressees.values()) addressee.fail(error as Error);
      }
    }
    this.#isReading = false;
  }

  async #readOne(): Promise<void> {
    if (this.cursor === undefined) {
      this.cursor = await this.#parts.presentCursor();
      for (const addressee of this.addressees.values()) addressee.tell();
      return;
    }
    this.#isPolling = true;
    const next = await (this.#events ??= this.#parts.watch(this.cursor))
      .next()
      .finally(() => (this.#isPolling = false));
    if (next.done === true) return void (this.#events = undefined);
    const { event, cursor } = next.value;
    this.cursor = cursor;
    this.addressees.get(event.ticket ?? '')?.tell(event);
  }
}
