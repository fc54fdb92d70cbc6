/**
 * The commands of one session reach the log in the order in which they came, however long their schemas take. The
 * machine refuses a command that has overtaken another, and its caller would send it again, to be checked again.
 */

import type { Sequence } from '@gaios/machine/caller';

/** The place of a command that cannot be proposed at once. */
export interface Turn {
  /** Resolves when the commands before it have left. Never rejects. */
  readonly ready: Promise<void> | undefined;
  /** Call it once, when the command has been proposed or has failed. */
  leave(): void;
}

interface Waiting {
  readonly number: number;
  /** It has left, and so have those before it. */
  readonly passed: Promise<void>;
}

export class CommandOrder {
  /** By session, in the order of arrival. A session without waiting commands has no entry. */
  readonly #lines = new Map<string, Waiting[]>();

  /** Whether a command must take a turn even if it needs no wait of its own. */
  mustWait(sequence: Sequence): boolean {
    return this.#lines.size > 0 && this.#predecessor(sequence) !== undefined;
  }

  /** Call it when the command arrives, before anything is awaited. */
  join(sequence: Sequence): Turn {
    const { id } = sequence.session;
    const ready = this.#predecessor(sequence)?.passed;
    const line = this.#lines.get(id) ?? [];
    let leave!: () => void;
    const passed = new Promise<void>((resolve) => (leave = () => resolve(ready))).then(() => {
      line.splice(line.indexOf(waiting), 1);
      return void (line.length === 0 && this.#lines.delete(id));
    });
    const waiting: Waiting = { number: sequence.number, passed };
    line.push(waiting);
    this.#lines.set(id, line);
    return { ready, leave };
  }

  /** The caller has given up those below the floor, so nobody waits for them. */
  #predecessor({ session, number, floor }: Sequence): Waiting | undefined {
    return this.#lines.get(session.id)?.findLast((each) => each.number >= floor && each.number < number);
  }
}
