/** Gets a backup, and converts the machine's part of it. The result appears whole or not at all. */

import { chmodSync, lstatSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { nodeFiles } from '@gaios/checkpoint';
import { GaiosError, printable } from '@gaios/sm-base';
import { askFirst } from '../admin/ask.ts';
import { longCall, type LongFlags } from '../admin/long-call.ts';
import { clientsOf } from '../admin/options.ts';
import { adminSources } from '../checkpoint/admin-source.ts';
import { loadable } from '../checkpoint/examine.ts';
import { fetchBackup, type FetchFlags } from '../checkpoint/fetch.ts';
import { findCheckpoints, type FoundCheckpoint } from '../checkpoint/find.ts';
import { save } from '../checkpoint/save.ts';
import { newest } from '../checkpoint/select.ts';
import { jsonLine } from '../command.ts';
import { CliError, usageError } from '../failure.ts';
import { locate } from '../inspect/ask.ts';
import type { CliIo } from '../io.ts';
import { writePlain } from './plain.ts';

export interface ExportFlags extends LongFlags, FetchFlags {
  readonly to: string;
  readonly from?: string;
  readonly key?: string;
  readonly group?: number;
  readonly allGroups?: true;
}

export const exportMachine = async (
  machine: string,
  flags: ExportFlags,
  io: CliIo,
  idleMs: number,
): Promise<void> => {
  const { from, allGroups } = flags;
  const to = resolve(flags.to);
  if (/^-$|^s3:|\.(csv|sql)$/i.test(flags.to))
    throw usageError('--to takes the path of a SQLite or JSON file, such as shop.sqlite');
  if (from !== undefined && !/^[1-9]\d*$/.test(machine))
    throw usageError('with --from, name the machine by its smId, which is a number');
  let root: string | undefined;
  try {
    checkIsNew(to);
    // Beside the result, since the system's temporary folder may be small.
    const parts = join((root = mkdtempSync(`${to}.partial-`)), 'part-');
    const scratch = (): string => mkdtempSync(parts);
    const backup = from === undefined ? scratch() : await fetchBackup(from, flags, io, scratch);
    const smId =
      from === undefined ? await backUp(machine, { ...flags, to: backup }, io, idleMs) : Number(machine);
    const [folder, files] = [scratch(), []] as [string, { groupIdx: number; format: string; path: string }[]];
    for (const checkpoint of await checkpointsOf(backup, smId, flags)) {
      const { groupIdx } = checkpoint;
      if (from !== undefined) await loadable(only(checkpoint, smId), { scratch, signal: io.signal });
      const format = await writePlain(checkpoint, smId, folder, {
        isOurs: from === undefined,
        signal: io.signal,
      });
      chmodSync(join(folder, `${groupIdx}.${format}`), 0o600);
      files.push({ groupIdx, format, path: allGroups ? join(to, `${groupIdx}.${format}`) : to });
    }
    await nodeFiles.syncFolder(folder);
    io.signal.throwIfAborted();
    checkIsNew(to);
    renameSync(allGroups ? folder : join(folder, `${files[0]?.groupIdx}.${files[0]?.format}`), to);
    await nodeFiles.syncFolder(dirname(to));
    const lines = files.map(
      ({ groupIdx, format, path }) =>
        `Exported group ${groupIdx} to ${printable(path)}, as ${format === 'json' ? 'JSON' : 'a SQLite database'}.\n`,
    );
    io.out(flags.json ? jsonLine({ smId, files }) : lines.join(''));
  } catch (cause) {
    if (io.signal.aborted) throw new CliError('interrupted');
    const { code, message } = cause as NodeJS.ErrnoException;
    if (cause instanceof CliError || cause instanceof GaiosError || code === undefined) throw cause;
    throw new GaiosError('STORAGE_IO', `cannot write ${to}: ${message}`, { cause });
  } finally {
    if (root !== undefined) rmSync(root, { recursive: true, force: true });
  }
};

/** Damage to another machine's file does not concern this export. */
const only = (checkpoint: FoundCheckpoint, smId: number): FoundCheckpoint => {
  const files = checkpoint.manifest.files.filter((each) => each.smId === smId);
  return { ...checkpoint, problems: [], manifest: { ...checkpoint.manifest, files } };
};

/** SQLite would apply the journal of an earlier database to the new one. */
const checkIsNew = (to: string): void => {
  const taken = [to, `${to}-wal`, `${to}-journal`].find((each) => lstatSync(each, { throwIfNoEntry: false }));
  if (taken !== undefined) throw new GaiosError('CHECKPOINT_TARGET', `${taken} already exists`);
};

/** Backs up only the chosen groups. Resolves with the machine's id. */
const backUp = async (machine: string, flags: ExportFlags, io: CliIo, idleMs: number): Promise<number> => {
  const clients = await clientsOf(flags, io);
  const query = new URLSearchParams({ machine });
  if (flags.key !== undefined) query.set('key', flags.key);
  if (flags.allGroups ?? flags.group !== undefined) query.set('group', `${flags.group ?? 'all'}`);
  const { smId, groupIdxs } = await askFirst(clients, (client) =>
    locate(client, { query: query.toString(), signal: io.signal }),
  );
  const onFork = (text: string): void => io.err(`warning: ${printable(text)}\n`);
  const options = { ...longCall(flags, io, idleMs), onFork };
  const sources = await adminSources(clients, options);
  const { checkpoints } = await save(
    flags,
    io,
    'fetching',
    () => Promise.resolve({ ...sources, only: groupIdxs }),
    '',
  );
  const lacking = groupIdxs.find((each) => checkpoints.every(({ groupIdx }) => groupIdx !== each));
  if (lacking !== undefined) throw sources.absent(lacking);
  return smId;
};

const checkpointsOf = async (
  backup: string,
  smId: number,
  { from, group, allGroups }: ExportFlags,
): Promise<readonly FoundCheckpoint[]> => {
  const found = await findCheckpoints(backup);
  if (found.isDataFolder)
    throw usageError('--from takes a backup. The checkpoints of a data folder may be old');
  const listed = found.contents?.groups.map(({ groupIdx }) => groupIdx) ?? found.groups;
  // A group that the backup lacks may have had data of the machine.
  const selection = from === undefined ? {} : { groups: group === undefined ? listed : [group] };
  const all = newest(found, selection).filter(({ manifest }) =>
    manifest.files.some((each) => each.smId === smId),
  );
  if (all.length === 0) throw new CliError(`the backup has no data of machine ${smId}`);
  if (all.length > 1 && !allGroups)
    throw usageError(`machine ${smId} is in ${all.length} groups: add --group or --all-groups`);
  return all;
};
