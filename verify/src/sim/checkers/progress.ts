/**
 * Checks what nodes report about themselves. Within one incarnation, a node must never go back in what it has promised,
 * learned or executed.
 */

import { violated } from '@gaios/testkit-base/internal';
import type { GroupStatus } from 'gaios/engine';

const rising = ['ballot', 'chosenUpTo', 'executedUpTo', 'minChosen'] as const;

export type GroupProgress = Pick<GroupStatus, 'groupIdx' | (typeof rising)[number]>;

export class Progress {
  readonly #last = new Map<string, GroupProgress>();

  /** The process has deleted its replica of the group. A later one begins anew. */
  dropped(incarnation: string, groupIdx: number): void {
    this.#last.delete(`${incarnation}/${groupIdx}`);
  }

  /** `incarnation` names the process. */
  seen(incarnation: string, groups: readonly GroupProgress[]): void {
    for (const now of groups) {
      const key = `${incarnation}/${now.groupIdx}`;
      const last = this.#last.get(key);
      this.#last.set(key, now);
      if (last === undefined) continue;
      for (const what of rising) {
        if (now[what] >= last[what]) continue;
        violated('progress', `${what} of ${key} goes back from ${last[what]} to ${now[what]}`);
      }
      if (now.executedUpTo > now.chosenUpTo) {
        violated(
          'progress',
          `${key} has executed up to ${now.executedUpTo}, but only ${now.chosenUpTo} are chosen`,
        );
      }
    }
  }
}
