/**
 * Copies checkpoints out of a data folder, unchanged. They appear in the target folder once every file was
 * compared with its hash. A running node may delete a checkpoint during the copy, when it has made newer ones. Then the
 * export begins again with the newest.
 */

import { join, makeDurableFolder, nodeFiles as files } from '@gaios/checkpoint';
import { findCheckpoints, type FoundCheckpoint } from './find.ts';
import { checkNamed, oldGroup } from './new-incarnation.ts';
import { copyCheckpoint, readFramework, type OnBytes } from './read.ts';
import { newest, type Selection } from './select.ts';
import { fillTarget } from './target.ts';

export interface ExportOptions extends Selection {
  readonly from: string;
  readonly to: string;
  readonly signal: AbortSignal;
  /** Called before each attempt to copy. */
  readonly onBegin: (bytesTotal: number) => OnBytes;
}

/** An attempt fails only if the node made newer checkpoints during the copy. More attempts would fare no better. */
const TRIES = 3;

/**
 * Exports only what can be imported. Otherwise the operator would find out only when the backup is needed.
 * @throws GaiosError CHECKPOINT_NOT_FOUND, …_AHEAD, …_DAMAGED, …_TARGET; REPLICA_DIFFERS; STORAGE_…
 */
export const exportCheckpoints = (options: ExportOptions): Promise<readonly FoundCheckpoint[]> =>
  fillTarget(options.to, (part) => copyNewest(options, part));

/** Checks a complete export. Without group 0, no cluster can be made from it anyway. */
const checkTogether = async (chosen: readonly FoundCheckpoint[]): Promise<void> => {
  if (chosen.every(({ groupIdx }) => groupIdx !== 0)) return;
  checkNamed(
    await Promise.all(chosen.map(async (each) => oldGroup(each.manifest, await readFramework(files, each)))),
  );
};

const copyNewest = async (options: ExportOptions, part: string): Promise<readonly FoundCheckpoint[]> => {
  const { from, signal, onBegin } = options;
  for (let attempt = 1; ; attempt++) {
    const chosen = newest(await findCheckpoints(from), options);
    await checkTogether(chosen);
    const onBytes = onBegin(chosen.reduce((sum, { manifest }) => sum + manifest.bytesTotal, 0));
    await makeDurableFolder(files, part);
    let current: FoundCheckpoint | undefined;
    try {
      for (current of chosen) {
        const { groupIdx, id } = current;
        await copyCheckpoint(files, current, join(part, String(groupIdx), id), { onBytes, signal });
      }
      return chosen;
    } catch (error) {
      const isGone = current !== undefined && (await files.stat(current.folder)) === undefined;
      if (!isGone || attempt === TRIES) throw error;
      await files.remove(part);
    }
  }
};
