/** Holds back the messages to some groups while their checkpoints are made (docs/internals/machines.md, "Messages"). */

import { GaiosError, type Clock, type Timer } from '@gaios/sm-base';
import { eachAtOnce } from '../util/at-once.ts';
import type { BackupSource } from './ports.ts';

export interface PausedGroup {
  readonly groupIdx: number;
  /** Those that have not failed so far, the best first. */
  readonly sources: readonly BackupSource[];
}

/** If the backup dies, messages wait for this long, ms. */
const PAUSE_MS = 30_000;
const PROLONG_MS = PAUSE_MS / 4;
/** For each request, ms. */
export const PAUSE_ANSWER_MS = 10_000;
/** An admin port takes 64 connections. */
export const GROUPS_AT_ONCE = 16;

export class Pause {
  readonly #id: string;
  readonly #clock: Pick<Clock, 'setTimer'>;
  /** Without a mark, the group was asked and may be paused. */
  readonly #begun = new Map<PausedGroup, { readonly source: BackupSource; readonly mark?: string }>();
  #timer: Timer | undefined;
  #prolonging: Promise<void> | undefined;
  #isOver = false;

  /** Two backups with the same id would end each other's pause, and begin again. */
  constructor(id: string, clock: Pick<Clock, 'setTimer'>) {
    this.#id = id;
    this.#clock = clock;
    this.#prolongLater();
  }

  /** Rejects as the source does. */
  async add(group: PausedGroup, source: BackupSource): Promise<void> {
    this.#begun.set(group, { source });
    this.#begun.set(group, { source, mark: await this.#ask(source, group, PAUSE_MS) });
  }

  /** Whether the group may have taken a message at any time before its pause. A mark ends with the number of deliveries. */
  hasTaken(group: PausedGroup): boolean {
    return this.#begun.get(group)?.mark?.endsWith('/0') === false;
  }

  /** Lets the messages go on. Resolves with the groups that may have taken some meanwhile. */
  async end(): Promise<PausedGroup[]> {
    this.#isOver = true;
    this.#timer?.cancel();
    // A request that is still under way would begin the pause anew.
    await this.#prolonging;
    const changed: PausedGroup[] = [];
    await eachAtOnce([...this.#begun], GROUPS_AT_ONCE, async ([group, { mark }]) => {
      const last = await this.#askAny(group, 0);
      if (last === undefined || last !== mark) changed.push(group);
    });
    return changed;
  }

  /** A failure does no harm here, since `end` tells whether the pause has held. */
  #prolongLater(): void {
    const prolong = async (group: PausedGroup): Promise<void> => {
      if (!this.#isOver) await this.#askAny(group, PAUSE_MS);
    };
    this.#timer = this.#clock.setTimer(PROLONG_MS, () => {
      this.#prolonging = eachAtOnce([...this.#begun.keys()], GROUPS_AT_ONCE, prolong)
        .catch(() => {})
        .then(() => (this.#isOver ? undefined : this.#prolongLater()));
    });
  }

  async #askAny(group: PausedGroup, forMs: number): Promise<string | undefined> {
    // A source that has failed to make a checkpoint can still end the pause.
    for (const source of new Set([...group.sources, this.#begun.get(group)!.source])) {
      try {
        return await this.#ask(source, group, forMs);
      } catch (error) {
        if (!(error instanceof GaiosError)) throw error;
      }
    }
    return undefined;
  }

  async #ask(source: BackupSource, { groupIdx }: PausedGroup, forMs: number): Promise<string> {
    const mark = await source.pause?.(groupIdx, { id: this.#id, forMs });
    if (typeof mark === 'string') return mark;
    throw new GaiosError('CHECKPOINT_FAILED', `${source.name} did not pause the messages of the group`);
  }
}
