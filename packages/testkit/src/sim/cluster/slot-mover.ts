/** The operator who moves slots. It prefers those that clients have just used, so that calls and moves meet. */

import { GaiosError } from '@gaios/sm-base';
import type { Node } from 'gaios/engine';
import { SimViolation } from '../checkers/violation.ts';
import type { SimNode } from './sim-node.ts';
import type { Watcher } from './watcher.ts';

export interface Slot {
  readonly smId: number;
  readonly slot: number;
}

const RECENT = 3;
const TIMEOUT_MS = 3_000;

export class SlotMover {
  /** The calls of `moveSlot` that have succeeded. */
  moved = 0;
  /** Why the last of the other calls has failed. */
  lastError = '';
  readonly #watcher: Watcher;
  /** By `smId/slot`, the most recently used last. */
  readonly #used = new Map<string, Slot>();
  #last: Slot | undefined;

  constructor(watcher: Watcher) {
    this.#watcher = watcher;
  }

  /** The slots that calls have named. */
  get used(): Slot[] {
    return [...this.#used.values()];
  }

  use(smId: number, slot: number): void {
    this.#used.delete(`${smId}/${slot}`);
    this.#used.set(`${smId}/${slot}`, { smId, slot });
  }

  /** `choice` decides the slot and its destination. Returns false if there is nothing to move, or the node is down. */
  moveAny(at: SimNode, choice: number, pauseMs: number): boolean {
    // A slot that moves again may return to a group, or be wanted by two.
    const candidates = [...this.used.slice(-RECENT), this.#last ?? [], this.#last ?? []].flat();
    const slot = candidates[choice % candidates.length];
    return slot !== undefined && this.move(at, slot, Math.floor(choice / candidates.length), pauseMs);
  }

  /** `ended` is called unless the node's process dies before. */
  move(at: SimNode, slot: Slot, choice: number, pauseMs: number, ended?: () => void): boolean {
    const { node, process } = at;
    if (node === undefined || process === undefined || !at.isUp || this.#watcher.logs.length === 1)
      return false;
    this.#last = slot;
    process.enter(() => {
      void this.#move(node, slot, choice, pauseMs)
        .catch((error: unknown) => process.isDead || this.#failed(node, slot, error))
        .finally(ended);
    });
    return true;
  }

  async #move(node: Node, { smId, slot }: Slot, choice: number, pauseMs: number): Promise<void> {
    const watcher = this.#watcher;
    const groups = watcher.logs.length;
    const { groupIdx: from } = await node.locateSlot(smId, slot, { timeoutMs: TIMEOUT_MS });
    const to = (from + 1 + (choice % (groups - 1))) % groups;
    watcher.tell(node.nodeId, `moves slot ${slot} of machine ${smId} from group ${from} to group ${to}`);
    await node.moveSlot(smId, slot, to, { pauseMs, timeoutMs: TIMEOUT_MS });
    watcher.tell(node.nodeId, `slot ${slot} of machine ${smId} is in group ${to}`);
    this.moved++;
  }

  #failed({ nodeId }: Node, { smId, slot }: Slot, error: unknown): void {
    if (!(error instanceof GaiosError)) return this.#watcher.fail(error);
    const what = `the move of slot ${slot} of machine ${smId} fails`;
    if (['INVALID_ARGUMENT', 'MACHINE_QUERY_FAILED'].includes(error.code))
      this.#watcher.fail(new SimViolation('slot', `${what}: ${error.message}`));
    this.lastError = error.message;
    this.#watcher.tell(nodeId, `${what}: ${error.code}`);
  }
}
