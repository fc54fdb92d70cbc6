/** Continues a backup with the log that the flags of a command name. */

import { GaiosError } from '@gaios/sm-base';
import {
  findCheckpoints,
  replayToPoint,
  withArchive,
  type Found,
  type LogFolder,
  type Restored,
} from '@gaios/backups/restore/internal';
import { fetchBackup, type FetchFlags } from '../checkpoint/fetch.ts';
import type { CliIo } from '../io.ts';
import { withLogFolder } from '../log/folder.ts';
import { loadBesideReleases, loadMachines } from '../module/machines-module.ts';
import { restoreContext } from './context.ts';
import { fetchUnarchived, findHistory, noHistory } from './destination.ts';
import type { PointFlags } from './point-flags.ts';

export interface RestoreFlags extends FetchFlags, PointFlags {
  readonly partial?: true;
}

/**
 * Continues a backup with the log from the data folders, or else from the archive at its destination. Without a log, it
 * only fetches the backup. The backups and the data folders stay as they are.
 */
export const restoreToPoint = async (
  given: string,
  flags: RestoreFlags,
  io: CliIo,
  scratch: () => string,
): Promise<Restored> => {
  const [{ log: paths }, context] = [flags, restoreContext(flags, io, scratch)];
  if (paths !== undefined) {
    const backup = await findCheckpoints(await fetchBackup(given, flags, io, scratch));
    const module = await loadMachines(flags.module);
    return withLogFolders(paths, backup, io.signal, (folders) =>
      replayToPoint({ folders, backup, module }, flags, context),
    );
  }
  const needsLog = (flags.untilTime ?? flags.untilInstance ?? flags.module) !== undefined;
  const history = await findHistory(given, { needsLog, untilMs: flags.untilTime }, flags, io);
  if (history === undefined && needsLog)
    throw await noHistory(
      given,
      flags,
      io,
      '. `checkpoint import --log` takes the log from a surviving data folder',
    );
  if (history === undefined) return { folder: await fetchUnarchived(given, flags, io, scratch) };
  const module = await loadBesideReleases(flags.module);
  return withArchive(history, flags, context, (source, untilTime) =>
    replayToPoint({ folders: [source], backup: source.found, module }, { ...flags, untilTime }, context),
  );
};

const withLogFolders = <T>(
  paths: readonly string[],
  backup: Found,
  signal: AbortSignal,
  act: (folders: readonly LogFolder[]) => Promise<T>,
): Promise<T> => {
  const open = (folders: readonly LogFolder[]): Promise<T> => {
    const path = paths[folders.length];
    if (path === undefined) return act(folders);
    const opened = (folder: LogFolder): Promise<T> => {
      checkSameCluster(backup, folder, path);
      return open([...folders, folder]);
    };
    return withLogFolder(path, signal, opened, backup.checkpoints, paths);
  };
  return open([]);
};

const checkSameCluster = ({ checkpoints }: Found, folder: LogFolder, path: string): void => {
  const gid = checkpoints.find(({ groupIdx }) => groupIdx === 0)?.manifest.gid;
  if (gid === undefined)
    throw new GaiosError('CHECKPOINT_INCOMPLETE', 'the backup has no checkpoint of group 0');
  if (folder.group(0).gids.includes(gid)) return;
  const detail = `${path} is not a data folder of the cluster that the backup came from`;
  throw new GaiosError('INVALID_ARGUMENT', detail, { facts: { gid, folderGid: folder.group(0).gid } });
};
