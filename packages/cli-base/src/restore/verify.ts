/** Reads the whole log archive as restores would, and finds the times that can be restored. It executes nothing. */

import { rm } from 'node:fs/promises';
import { GaiosError, printable } from '@gaios/sm-base';
import { isOfPiece, keyOf, reachOf, type GroupIncarnation } from '@gaios/backups/internal';
import {
  afterBackup,
  fetchStart,
  readArchive,
  startOf,
  verify,
  type Context,
  type Found,
  type Listed,
  type Start,
} from '@gaios/backups/restore/internal';
import { timeText } from '../table.ts';
import type { FoundHistory } from './destination.ts';

export interface VerifiedArchive {
  /** The stretches of time that can be restored, oldest first, in ms since 1970. Both ends are included. */
  readonly restorable: { readonly fromMs: number; readonly toMs: number }[];
  /** What is missing or damaged. */
  readonly problems: string[];
  /** The gaps that the nodes have recorded, and after which they have made a backup. */
  readonly gaps: string[];
}

/**
 * Follows the archive from the oldest backup, from the first one after each break, and from the newest one, which is
 * `newest`.
 */
export const verifyArchive = async (
  history: FoundHistory,
  newest: Found,
  context: Context,
): Promise<VerifiedArchive> => {
  const verified: VerifiedArchive = { restorable: [], problems: [], gaps: [] };
  const { restorable, problems, gaps } = verified;
  for (const entry of history.backups) {
    const isNewest = entry === history.backups.at(-1);
    const last = restorable.at(-1);
    // A name has whole seconds.
    if (!isNewest && last !== undefined && entry.atMs + 1000 <= last.toMs) continue;
    try {
      const start = isNewest ? await startOf(entry, newest) : await intactStart(entry, context);
      const { toMs, failure } = await follow(history, start, context);
      if (last !== undefined && start.nowMs <= last.toMs + 1)
        restorable.splice(-1, 1, { ...last, toMs: Math.max(last.toMs, toMs) });
      else if (start.nowMs <= toMs) restorable.push({ fromMs: start.nowMs, toMs });
      if (failure?.facts['isGap'] === true && !isNewest) addOnce(gaps, failure.message);
      else if (failure !== undefined) throw failure;
    } catch (error) {
      // The nodes may have deleted this backup and its pieces meanwhile.
      if (!isNewest && error instanceof GaiosError && !(await history.stillHas(entry))) continue;
      if (!isOfPiece(error)) throw error;
      addOnce(problems, error.message);
    }
  }
  return verified;
};

const addOnce = (texts: string[], text: string): void => void (texts.includes(text) || texts.push(text));

/** Fetches a backup, and compares its files with their hashes. Only its manifests are valid afterwards. */
const intactStart = async (entry: Listed, context: Context): Promise<Start> => {
  const folder = context.scratch();
  try {
    const start = await fetchStart(entry, { ...context, scratch: () => folder });
    for (const checkpoint of start.found.checkpoints) {
      const [problem] = await verify(checkpoint, { onBytes: () => {}, signal: context.signal });
      if (problem === undefined) continue;
      const detail = `${entry.location}, group ${checkpoint.groupIdx}: ${problem.path}: ${problem.why}`;
      throw new GaiosError('CHECKPOINT_DAMAGED', detail);
    }
    return start;
  } finally {
    await rm(folder, { recursive: true });
  }
};

const follow = async (
  history: FoundHistory,
  start: Start,
  context: Context,
): Promise<{ readonly toMs: number; readonly failure: GaiosError | undefined }> => {
  const destroyed = new Set(start.found.contents?.destroyed?.map(keyOf));
  // The first pieces may still list a group that was destroyed before the backup, or while it ran.
  const isWanted = ({ groupIdx, life }: GroupIncarnation): boolean => {
    if (destroyed.has(keyOf({ groupIdx, life }))) return false;
    const known = start.directory.get(groupIdx);
    return known === undefined || life > known.life || (life === known.life && known.state !== 'destroyed');
  };
  const reader = await readArchive(
    history,
    afterBackup(history, start),
    { isWanted, isCheck: true },
    context,
  );
  const logs = reader.logs.filter(({ hasEnded }) => !hasEnded);
  return { toMs: reachOf(logs), failure: reader.failure ?? logs.find((log) => log.failure)?.failure };
};

export const verifiedText = ({ restorable, problems, gaps }: VerifiedArchive): string =>
  [
    ...gaps.map((text) => `log: ${printable(text)}`),
    ...problems.map((text) => `log: DAMAGED: ${printable(text)}`),
    restorable.length === 0 ? 'No time after a backup can be restored.' : 'These times can be restored:',
    ...restorable.map(({ fromMs, toMs }) => `  ${timeText(fromMs)} to ${timeText(toMs)}`),
    '',
  ].join('\n');
