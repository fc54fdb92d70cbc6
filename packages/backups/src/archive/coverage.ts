/** Knows whether a complete backup and the pieces after it lead to the end of the archive. */

import { gapName, type LogArchive, type Start } from './archive.ts';
import type { Header } from './piece.ts';

export class Coverage {
  /** The names of the complete backups. Undefined until they were listed. */
  #backups: readonly string[] | undefined;
  #starts: ReadonlyMap<string, Start> = new Map();
  /** The highest number of a piece that was found missing. */
  #missing = -1;
  /** The number from which the next check goes on. */
  #unchecked = 0;

  get isListed(): boolean {
    return this.#backups !== undefined;
  }

  get hasBackup(): boolean {
    return (this.#backups?.length ?? 0) > 0;
  }

  /** Whether some backup has recorded its start, and no piece after that is known to be missing. */
  get hasStart(): boolean {
    return this.#intact.length > 0;
  }

  /** Whether some backup leads to a piece whose latest gap is this one. */
  leadsBeyond(gap: Header['gap']): boolean {
    return this.#intact.some((start) => start.gap === gapName(gap));
  }

  startOf(backup: string): Start | undefined {
    return this.#starts.get(backup);
  }

  backupsAre(names: readonly string[], starts: readonly Start[]): void {
    // Two attempts within a second have the same name, and nothing tells which has succeeded. So they must agree on the
    // gap.
    const known = names.flatMap((name) => {
      const own = starts.filter(({ backup }) => backup === name);
      return new Set(own.map(({ gap }) => gap)).size === 1 ? [[name, own[0]!] as const] : [];
    });
    this.#backups = names;
    this.#starts = new Map(known);
  }

  /**
   * Looks for missing pieces between the latest start and the piece `last`. It lists the first folder, where a rule of
   * the bucket would strike first, and one of the others in turn. Resolves with the number of such a piece, if any.
   */
  async check(archive: LogArchive, last: number): Promise<number | undefined> {
    if (!this.hasStart) return undefined;
    const first = Math.max(1, ...this.#intact.map(({ sequence }) => sequence));
    const ofFirst = await archive.checkFolder(first, last);
    const next = this.#unchecked > last ? ofFirst.next : Math.max(this.#unchecked, ofFirst.next);
    const ofNext = next > last ? ofFirst : await archive.checkFolder(next, last);
    this.#unchecked = ofNext.next;
    const missing = ofNext.missing ?? ofFirst.missing;
    this.#missing = Math.max(this.#missing, missing ?? -1);
    return missing;
  }

  get #intact(): Start[] {
    return [...this.#starts.values()].filter(({ sequence }) => sequence > this.#missing);
  }
}
