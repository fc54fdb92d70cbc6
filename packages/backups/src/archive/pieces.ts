/** The pieces that an archive had at one moment, found by their numbers. It lists only the folders that are asked for. */

import type { LogArchive } from './archive.ts';
import type { PieceName } from './piece.ts';

/** How many listings of a folder are kept. */
const FOLDERS_KEPT = 32;

export class Pieces {
  readonly archive: LogArchive;
  readonly newest: PieceName;
  /** See `LogArchive.starts`. */
  readonly starts: ReadonlyMap<string, number>;
  readonly #folders: readonly number[];
  readonly #listed = new Map<number, readonly PieceName[]>();

  private constructor(archive: LogArchive, newest: PieceName, starts: Pieces['starts'], folders: number[]) {
    this.archive = archive;
    this.newest = newest;
    this.starts = starts;
    this.#folders = folders;
  }

  /** Undefined if the archive has no piece. */
  static async of(archive: LogArchive): Promise<Pieces | undefined> {
    // The starts come first, so that a start after the newest piece proves a loss.
    const starts = await archive.starts();
    const newest = await archive.newest();
    return newest && new Pieces(archive, newest, starts, await archive.folders());
  }

  /** Whether a backup has recorded a piece after the newest that is left. */
  get hasLostEnd(): boolean {
    return [...this.starts.values()].some((sequence) => sequence > this.newest.sequence);
  }

  /** The pieces from this number up to the newest, in the order in which to read them. */
  async *from(first: number): AsyncGenerator<PieceName, void> {
    const last = this.newest.sequence;
    for (const [at, folder] of this.#folders.entries()) {
      if (folder > last || (this.#folders[at + 1] ?? Infinity) <= first) continue;
      yield* (await this.#list(folder)).filter(({ sequence }) => first <= sequence && sequence <= last);
    }
  }

  /** The first piece that `from` gives. */
  async at(sequence: number): Promise<PieceName | undefined> {
    for await (const name of this.from(sequence)) return name;
    return undefined;
  }

  /**
   * The last number, from `first` on, whose piece passes a test that all later ones fail. `first` is taken to pass. The
   * steps double, so a near answer costs few tests.
   */
  async lastWhere(first: number, passes: (name: PieceName) => boolean | Promise<boolean>): Promise<number> {
    let [low, high] = [first, this.newest.sequence + 1];
    for (let step = 1; high - low > 1; step *= 2) {
      const middle = low + Math.min(step, Math.floor((high - low) / 2));
      const name = await this.at(middle);
      if (name !== undefined && (await passes(name))) low = middle;
      else high = middle;
    }
    return low;
  }

  async #list(folder: number): Promise<readonly PieceName[]> {
    const names = this.#listed.get(folder) ?? (await this.archive.piecesFrom(folder));
    if (this.#listed.size >= FOLDERS_KEPT) this.#listed.clear();
    this.#listed.set(folder, names);
    return names;
  }
}
