/** Finds a class whose drops delete nothing. Its group would go on dropping for ever. */

import { violated } from '../checkers/violation.ts';

/** Far more than a slot of a simulation has keys, beside those of one for each operation. */
const DROPS_MAX = 100;

export const DROP_ADVICE =
  "With `context.move === 'drop'`, it must delete keys of the slot, until exportSlot returns undefined.";

interface Executed {
  readonly groupIdx: number;
  readonly smId?: number;
  readonly slot?: number;
  readonly move?: string;
}

export class Drops {
  /** The drops since the last other operation, by group, machine and slot. */
  readonly #inRow = new Map<string, number>();
  #others = 0;

  /** Call once for each operation. @throws SimViolation */
  executed({ groupIdx, smId, slot, move }: Executed): void {
    if (move !== 'drop') this.#others++;
    if (slot === undefined) return;
    const id = `${groupIdx}/${smId}/${slot}`;
    const drops = move === 'drop' ? (this.#inRow.get(id) ?? 0) + 1 : 0;
    this.#inRow.set(id, drops);
    if (drops > DROPS_MAX + this.#others)
      violated(
        'slot',
        `machine ${smId} in group ${groupIdx} keeps slot ${slot} after ${drops} drops. ${DROP_ADVICE}`,
      );
  }
}
