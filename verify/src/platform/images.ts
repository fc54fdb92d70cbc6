/** The code that a rollout brings, and the machine in which its flaws show. */

import { text } from 'node:stream/consumers';
import { SnapshotStateMachine, type Snapshot } from '@gaios/sm-base';

export interface Image {
  /** Counts the good images. A workload may give each other code. */
  readonly build: number;
  /** It can execute the canary's values up to this one. */
  readonly knows: number;
  /** What it does when it meets the canary's data. */
  readonly flaw?: 'incompatible' | 'crashing';
  /** Where its journal overlooks some entries. */
  readonly drops?: 'checkpoints' | 'commands';
}

export const FIRST_IMAGE: Image = { build: 0, knows: 0 };

export const CANARY = 104;

/** Counts its values. Only one group has it. */
export class Canary extends SnapshotStateMachine<number> {
  readonly smId = CANARY;
  readonly #image: Image;
  readonly #crash: () => void;
  #count = 0;

  constructor(image: Image, crash: () => void) {
    super();
    this.#image = image;
    this.#crash = crash;
  }

  execute([value = 0]: Uint8Array): number {
    this.#meetData();
    if (value > this.#image.knows) throw new Error(`the value ${value} is unknown`);
    return ++this.#count;
  }

  beginSnapshot(): Snapshot {
    const copy = Buffer.from(`${this.#count}`);
    async function* bytes(): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(copy);
    }
    return { bytes: bytes(), abort: () => {} };
  }

  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    this.#meetData();
    this.#count = Number(await text(bytes));
  }

  #meetData(): void {
    const { flaw } = this.#image;
    if (flaw === 'crashing') this.#crash();
    if (flaw !== undefined) throw new Error(`the image is ${flaw}`);
  }
}
