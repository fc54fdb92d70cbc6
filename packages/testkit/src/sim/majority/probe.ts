/** A proposal and then a linearizable read, at one node and in one group. Each is repeated until it succeeds. */

import type { Node } from 'gaios/engine';
import type { SimNode } from '../cluster/sim-node.ts';

export class Probe {
  readonly at: SimNode;
  readonly groupIdx: number;
  readonly #timeoutMs: number;
  #step: 'proposal' | 'read' | 'done' = 'proposal';
  /** The process that has yet to answer. */
  #asked: SimNode['process'];
  #lastError = 'no answer';

  constructor(at: SimNode, groupIdx: number, timeoutMs: number) {
    this.at = at;
    this.groupIdx = groupIdx;
    this.#timeoutMs = timeoutMs;
  }

  get isDone(): boolean {
    return this.#step === 'done';
  }

  get complaint(): string {
    return `node ${this.at.nodeId} takes no ${this.#step} in group ${this.groupIdx} (${this.#lastError})`;
  }

  /** Calls the node, unless a call is under way. */
  goOn(): void {
    const { node, process, isUp } = this.at;
    if (this.isDone || this.#asked?.isDead === false || !isUp || node === undefined) return;
    this.#asked = process;
    process?.enter(() => {
      void this.#call(node)
        .catch((error: unknown) => void (this.#lastError = String(error)))
        .finally(() => void (this.#asked === process && (this.#asked = undefined)));
    });
  }

  async #call(node: Node): Promise<void> {
    const options = { timeoutMs: this.#timeoutMs };
    if (this.#step === 'proposal') await node.propose(this.groupIdx, new Uint8Array(0), 0, options);
    this.#step = 'read';
    await node.readBarrier(this.groupIdx, options);
    this.#step = 'done';
  }
}
