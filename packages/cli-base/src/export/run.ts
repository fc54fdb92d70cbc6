/** Gets a backup or a log, and converts the machine's part of it. The result appears whole or not at all. */

import { chmodSync, lstatSync, renameSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { nodeFiles } from '@gaios/checkpoint';
import type { SlotTable } from '@gaios/engine/internal';
import { GaiosError, printable } from '@gaios/sm-base';
import { ranges } from '@gaios/sm-base/internal';
import {
  backedUpGroup,
  findCheckpoints,
  isDamage,
  loadable,
  LogFolder,
  newest,
  unknownGroup,
  withArchive,
  type FoundCheckpoint,
  type LogSource,
} from '@gaios/backups/restore/internal';
import { askFirst } from '../admin/ask.ts';
import type { AdminClient } from '../admin/client.ts';
import { locate } from '../admin/locate.ts';
import { longCall, type LongFlags } from '../admin/long-call.ts';
import { clientsOf } from '../admin/options.ts';
import { adminSources } from '../checkpoint/admin-source.ts';
import type { FetchFlags } from '../checkpoint/fetch.ts';
import { save } from '../checkpoint/save.ts';
import { jsonLine } from '../command.ts';
import { CliError, usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { withNodes } from '../log/nodes.ts';
import { slotTableOf } from '../log/slots.ts';
import { loadBesideReleases } from '../module/machines-module.ts';
import { restoreContext } from '../restore/context.ts';
import { fetchWithoutLog, findHistory, noHistory } from '../restore/destination.ts';
import { timeText } from '../table.ts';
import { withScratch } from '../temporary.ts';
import { writeAtTime } from './at-time.ts';
import { writePlain, type Written } from './plain.ts';
import { SlotOwners } from './slot-owners.ts';

export interface ExportFlags extends LongFlags, FetchFlags {
  readonly to: string;
  readonly from?: string;
  /** ms since 1970. */
  readonly at?: number;
  readonly module?: string;
  readonly acceptDifferences?: true;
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
  const { from, at, allGroups } = flags;
  const to = resolve(flags.to);
  if (/^-$|^s3:|\.(csv|sql)$/i.test(flags.to))
    throw usageError('--to takes the path of a SQLite or JSON file, such as shop.sqlite');
  if ((at ?? from) === undefined && flags.module !== undefined)
    throw usageError('--module needs --at or --from');
  if (at === undefined && from !== undefined && !/^[1-9]\d*$/.test(machine))
    throw usageError('with --from, name the machine by its smId, which is a number');
  const write = async (scratch: () => string): Promise<void> => {
    const folder = scratch();
    const job = { machine, folder, scratch };
    const written = await (at === undefined
      ? writeNewest(job, flags, io, idleMs)
      : writeEarlier(job, at, flags, io));
    const files = written.map(({ groupIdx, format }) => {
      chmodSync(join(folder, `${groupIdx}.${format}`), 0o600);
      return { groupIdx, format, path: allGroups ? join(to, `${groupIdx}.${format}`) : to };
    });
    await nodeFiles.syncFolder(folder);
    io.signal.throwIfAborted();
    checkIsNew(to);
    renameSync(allGroups ? folder : join(folder, `${files[0]?.groupIdx}.${files[0]?.format}`), to);
    await nodeFiles.syncFolder(dirname(to));
    const lines = files.map(
      ({ groupIdx, format, path }) =>
        `Exported group ${groupIdx}${at === undefined ? '' : ` at ${timeText(at)}`} to ${printable(path)}, as ${format === 'json' ? 'JSON' : 'a SQLite database'}.\n`,
    );
    io.out(flags.json ? jsonLine({ smId: written[0]?.smId, atMs: at, files }) : lines.join(''));
  };
  try {
    checkIsNew(to);
    // Beside the result, since the system's temporary folder may be small.
    await withScratch(write, `${to}.partial-`);
  } catch (cause) {
    if (io.signal.aborted) throw new CliError('interrupted');
    const { code, message } = cause as NodeJS.ErrnoException;
    if (cause instanceof CliError || cause instanceof GaiosError || code === undefined) throw cause;
    throw new GaiosError('STORAGE_IO', `cannot write ${to}: ${message}`, { cause });
  }
};

interface Job {
  readonly machine: string;
  /** Gets a file for each group. */
  readonly folder: string;
  readonly scratch: () => string;
}

const writeNewest = async (
  { machine, folder, scratch }: Job,
  flags: ExportFlags,
  io: CliIo,
  idleMs: number,
): Promise<Written[]> => {
  const [{ from }, { signal }] = [flags, io];
  const backup = from === undefined ? scratch() : await fetchWithoutLog(from, flags, io, scratch);
  const smId =
    from === undefined ? await backUp(machine, { ...flags, to: backup }, io, idleMs) : Number(machine);
  const written: Written[] = [];
  const checkpoints = await checkpointsOf(backup, smId, flags);
  if (from !== undefined) {
    const groupIdxs = checkpoints.map(({ groupIdx }) => groupIdx);
    const module = flags.module === undefined ? undefined : await loadBesideReleases(flags.module);
    const source = await backupSource(backup, { signal, scratch });
    if (module !== undefined)
      return writeAtTime(source, groupIdxs, { ...flags, machine, folder, module, timeMs: undefined }, io);
    await checkNoMoves(source, { smId, groupIdxs, isWhole: flags.group === undefined }, io);
  }
  for (const checkpoint of checkpoints) {
    if (from !== undefined) await loadable(only(checkpoint, smId), restoreContext(flags, io, scratch));
    written.push(await writePlain(checkpoint, smId, folder, { isOurs: from === undefined, signal }));
  }
  return written;
};

const backupSource = async (
  backup: string,
  context: Pick<LogSource, 'signal' | 'scratch'>,
): Promise<LogSource> => {
  const found = await findCheckpoints(backup);
  return new LogFolder(found, found.checkpoints.map(backedUpGroup), { ...context, kind: 'backup' });
};

/** The files of a backup can be exported as they are only if no group has keys of a slot that it does not own. */
const checkNoMoves = async (
  source: LogSource,
  { smId, groupIdxs, isWhole }: { smId: number; groupIdxs: readonly number[]; isWhole: boolean },
  io: CliIo,
): Promise<void> => {
  const tableOf = async (groupIdx: number): Promise<SlotTable> => slotTableOf(await source.open(groupIdx));
  const owners = new SlotOwners(tableOf);
  try {
    for (const groupIdx of groupIdxs) {
      const foreign = await owners.foreignIn(groupIdx, smId, await tableOf(groupIdx));
      if (foreign.length === 0) continue;
      throw new CliError(
        `nothing was exported, because the backup was made during a move, and group ${groupIdx} has a second copy of ${foreign.length === 1 ? 'slot' : 'slots'} ${ranges(foreign)}. Only the machine's class can remove that copy: add --module FILE`,
      );
    }
    if (isWhole) await owners.checkWhole(smId);
  } catch (error) {
    // An export may be the only way to get data out of a damaged backup.
    if (!isDamage(error)) throw error;
    io.err(
      'warning: the backup is damaged. If a slot was moving when it was made, its keys may be in two files\n',
    );
  }
};

const writeEarlier = async (job: Job, timeMs: number, flags: ExportFlags, io: CliIo): Promise<Written[]> => {
  const { from, group, key } = flags;
  const options = { ...flags, ...job, timeMs, module: await loadBesideReleases(flags.module) };
  const search = (source: LogSource): Promise<Written[]> =>
    writeAtTime(source, group === undefined ? source.groupIdxs : [group], options, io);
  if (from !== undefined) {
    const history = await findHistory(from, { needsLog: true, untilMs: timeMs }, flags, io);
    if (history === undefined) throw await noHistory(from, flags, io);
    return withArchive(history, { untilTime: timeMs, group }, restoreContext(flags, io, job.scratch), search);
  }
  const clients = await clientsOf(flags, io);
  // The nodes can find only typed machines.
  const found = await find(clients, job.machine, flags, io).catch((error: unknown) => {
    if (!isUnknownMachine(error)) throw error;
    if (key !== undefined) throw withAdvice(error, 'give --module FILE, and --group in place of --key');
    if (flags.module === undefined) throw withAdvice(error, 'add --module FILE');
  });
  const act = async (source: LogSource): Promise<Written[]> => {
    if (found !== undefined)
      return writeAtTime(source, found.groupIdxs, { ...options, machine: `${found.smId}` }, io);
    const [lacking] = group === undefined ? await source.lacking() : [];
    if (lacking !== undefined) throw unknownGroup(source, lacking);
    return search(source);
  };
  return withNodes(clients, io.signal, act, job.scratch);
};

const find = (
  clients: readonly AdminClient[],
  machine: string,
  { key, group, allGroups }: ExportFlags,
  { signal }: CliIo,
): ReturnType<typeof locate> => {
  const query = new URLSearchParams({ machine });
  if (key !== undefined) query.set('key', key);
  if (allGroups ?? group !== undefined) query.set('group', `${group ?? 'all'}`);
  return askFirst(clients, (client) => locate(client, { query: query.toString(), signal }));
};

const isUnknownMachine = (error: unknown): error is CliError =>
  error instanceof CliError && error.code === 'UNKNOWN_STATE_MACHINE';

/** The nodes find only typed machines, and their message does not say how to export the others. */
const withAdvice = (cause: CliError, advice: string): CliError =>
  new CliError(`${cause.message}. To export a StateMachine, ${advice}`, {
    code: 'UNKNOWN_STATE_MACHINE',
    facts: cause.facts,
    cause,
  });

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
  const { smId, groupIdxs } = await find(clients, machine, flags, io).catch((error: unknown) => {
    const advice = 'run `gaios backup`, and export by smId with --from BACKUP --module FILE';
    throw isUnknownMachine(error) ? withAdvice(error, advice) : error;
  });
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
