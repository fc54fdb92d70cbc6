/** Checks that backups and agreed times keep the order of the writes that callers have made one because of another. */

import type { BackupResult } from '@gaios/backups/internal';
import { violated, type World } from '@gaios/testkit-base/internal';

export interface Write {
  readonly groupIdx: number;
  /** Its bytes as Latin-1. */
  readonly text: string;
}

type Operations = World['watcher']['operations'];
type Executed = NonNullable<ReturnType<Operations['placeOf']>>;

const nameOf = ({ groupIdx, instanceId }: Executed): string => `${groupIdx}/${instanceId}`;

export class Causes {
  readonly #operations: Operations;
  readonly #count: (what: string) => void;
  readonly #pairs: (readonly [cause: Write, effect: Write])[] = [];
  /** The instance of each group in each backup. */
  readonly #backups: ReadonlyMap<number, number>[] = [];

  constructor(operations: Operations, count: (what: string) => void) {
    this.#operations = operations;
    this.#count = count;
  }

  /** The caller of `effect` had seen `cause`. */
  add(cause: Write, effect: Write): void {
    this.#pairs.push([cause, effect]);
  }

  backedUp({ checkpoints }: BackupResult): void {
    this.#backups.push(new Map(checkpoints.map(({ groupIdx, instanceId }) => [groupIdx, instanceId])));
  }

  checkBackups(): void {
    const pairs = this.#executed;
    for (const backup of this.#backups) {
      const has = ({ groupIdx, instanceId }: Executed): boolean => instanceId <= (backup.get(groupIdx) ?? 0);
      for (const [cause, effect] of pairs) {
        if (has(effect) && !has(cause))
          violated(
            'backups',
            `a backup has ${nameOf(effect)}, but not ${nameOf(cause)}, which its caller had seen`,
          );
        if (has(cause) && !has(effect)) this.#count('backup between two writes');
      }
    }
  }

  checkTimes(): void {
    this.#count('times checked');
    for (const [cause, effect] of this.#executed) {
      if (effect.nowMs >= cause.nowMs) continue;
      const by = `${cause.nowMs - effect.nowMs} ms`;
      violated('time', `${nameOf(effect)} is ${by} earlier than ${nameOf(cause)}, which its caller had seen`);
    }
  }

  get #executed(): (readonly [cause: Executed, effect: Executed])[] {
    return this.#pairs.flatMap((pair) => {
      const [cause, effect] = pair.map(({ groupIdx, text }) => this.#operations.placeOf(groupIdx, text));
      return cause === undefined || effect === undefined ? [] : [[cause, effect] as const];
    });
  }
}
