/** What `gaios checkpoint verify` can check without a private key: the hashes of encrypted files, and that no piece is missing. */

import { GaiosError, printable } from '@gaios/sm-base';
import { isOfPiece, keyOf, type Pieces } from '@gaios/backups/internal';
import { firstPieceOf, type Context } from '@gaios/backups/restore/internal';
import { compare, type EncryptedBackup } from '../checkpoint/encrypted.ts';
import type { FoundHistory } from './destination.ts';

export interface ComparedArchive {
  /** How many pieces match their hashes. */
  readonly pieces: number;
  /** What is missing or damaged. */
  readonly problems: readonly string[];
}

export const UNCHECKED = {
  backup: 'whether the backup can be decrypted, and whether it loads',
  log: 'whether the log can be decrypted, which times can be restored, and the older backups',
};

export const uncheckedText = (unchecked: readonly string[]): string =>
  unchecked.map((each) => `NOT CHECKED without --decrypt-with: ${each}.\n`).join('');

/** Resolves with the damage, if there is any. */
export const compareBackup = (backup: EncryptedBackup): Promise<string | undefined> =>
  compare(backup).then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof GaiosError && error.code === 'CHECKPOINT_DAMAGED') return error.message;
      throw error;
    },
  );

/** Reads all pieces from the oldest backup on. */
export const compareArchive = async (history: FoundHistory, context: Context): Promise<ComparedArchive> => {
  const [oldest, ...later] = history.backups;
  // The nodes may have deleted the oldest backup and its pieces meanwhile.
  const isGone = async (): Promise<boolean> => later.length > 0 && !(await history.stillHas(oldest!));
  try {
    const compared = await compareFrom(history.pieces, firstPieceOf(history, oldest!), context.signal);
    if (compared.problems.length === 0 || !(await isGone())) return compared;
  } catch (error) {
    if (!(error instanceof GaiosError) || !(await isGone())) throw error;
  }
  return compareArchive({ ...history, backups: later }, context);
};

const compareFrom = async (all: Pieces, first: number, signal: AbortSignal): Promise<ComparedArchive> => {
  const problems: string[] = [];
  /** The last instance of each log in the pieces so far. */
  const reached = new Map<string, number>();
  // A backup without a recorded start may begin at any piece.
  let [pieces, before] = [0, first || Infinity];
  for await (const name of all.from(first)) {
    signal.throwIfAborted();
    try {
      const { runs, ended, positions } = await all.archive.check(name);
      // Where each log stood before this piece. A jump in the numbers alone is no loss.
      const starts = new Map([...positions, ...ended, ...runs].map((each) => [keyOf(each), each.instanceId]));
      const lacksEntries = [...starts].some(([key, instanceId]) => instanceId > (reached.get(key) ?? 0));
      if (name.sequence > before + 1 && lacksEntries)
        problems.push(`the piece before ${all.archive.pathOf(name)} is missing`);
      for (const each of positions)
        reached.set(keyOf(each), Math.max(each.instanceId, reached.get(keyOf(each)) ?? 0));
      pieces++;
    } catch (error) {
      if (!isOfPiece(error)) throw error;
      problems.push(error.message);
    }
    before = name.sequence;
  }
  if (all.hasLostEnd) problems.push(`the pieces after ${all.archive.pathOf(all.newest)} are missing`);
  return { pieces, problems };
};

export const comparedText = ({ pieces, problems }: ComparedArchive): string =>
  problems.map((text) => `log: DAMAGED: ${printable(text)}\n`).join('') +
  `log: ${pieces === 1 ? '1 piece matches its' : `${pieces} pieces match their`} hashes\n`;
