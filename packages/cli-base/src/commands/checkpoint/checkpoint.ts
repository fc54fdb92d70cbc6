/**
 * `gaios checkpoint list|verify|export|import`: shows the checkpoints in a data folder, and makes and restores backups.
 */

import { resolve } from 'node:path';
import { printable } from '@gaios/sm-base';
import { Option } from 'commander';
import { lacksKey, type ListedGroup } from '@gaios/backups/internal';
import {
  examine,
  findCheckpoints,
  lacksOf,
  lacksText,
  meant,
  pathOf,
  problemOf,
  readGroup,
  verify,
  type Found,
  type FoundCheckpoint,
  type Problem,
  type Workplace,
} from '@gaios/backups/restore/internal';
import { bytesText, ProgressBar } from '../../checkpoint/bar.ts';
import type { EncryptedBackup } from '../../checkpoint/encrypted.ts';
import {
  BACKUP,
  decrypted,
  fetchBackup,
  openBackup,
  openFolder,
  withFetching,
  type FetchFlags,
} from '../../checkpoint/fetch.ts';
import { folderSource, type FolderSource } from '../../checkpoint/folder-source.ts';
import { checkpointId } from '../../checkpoint/id.ts';
import { encryptToOf, withDecryption } from '../../checkpoint/key-options.ts';
import { save, tellSaved, withTarget, type SaveFlags } from '../../checkpoint/save.ts';
import { jsonLine, withExamples, withJson, type Register } from '../../command.ts';
import { CliError } from '../../failure.ts';
import type { CliIo } from '../../io.ts';
import { groupIdx, repeated } from '../../parse.ts';
import { restoreContext, type CliContext } from '../../restore/context.ts';
import { findHistory, lostArchive, type FoundHistory } from '../../restore/destination.ts';
import {
  compareArchive,
  compareBackup,
  comparedText,
  UNCHECKED,
  uncheckedText,
} from '../../restore/verify-encrypted.ts';
import { verifiedText, verifyArchive } from '../../restore/verify.ts';
import { table } from '../../table.ts';
import { withScratch } from '../../temporary.ts';
import { registerCheckpointCreate } from './create.ts';
import { registerCheckpointImport } from './import.ts';

interface Flags extends FetchFlags {
  readonly group?: readonly number[];
  readonly id?: string;
  readonly partial?: true;
}

interface ExportFlags extends Flags, SaveFlags {}

const FOLDER = 'data folder of a node (running or stopped), or the folder of a backup';

const groupOption = (what: string): Option =>
  new Option('--group <index>', `${what}; may be repeated`).argParser(repeated(groupIdx));

const selectionOf = ({ group, id }: Flags): { groups?: readonly number[]; id?: string } => ({
  ...(group !== undefined && { groups: group }),
  ...(id !== undefined && { id }),
});

export const registerCheckpoint: Register = (parent, io) => {
  const checkpoint = parent
    .command('checkpoint')
    .description('list, verify and create checkpoints; back up (export) and restore (import)');
  const list = checkpoint
    .command('list')
    .description('list the checkpoints of each group, without reading their contents')
    .addOption(groupOption('only this group'))
    .argument('<folder>', `data folder of a node, or ${BACKUP}`)
    .action((given: string, flags: Flags) => withScratch((scratch) => runList(given, flags, io, scratch)));
  withExamples(withJson(withFetching(list)), 'gaios checkpoint list /srv/gaios');
  const check = checkpoint
    .command('verify')
    .description(
      'compare all files with their hashes, check that they can be loaded, and read the log archive; exit code 1 if anything is damaged or missing',
    )
    .option('--partial', 'accept a backup in which groups are missing')
    .addOption(groupOption('only this group'))
    .option('--id <id>', 'only the checkpoint with this id', checkpointId)
    .argument('<folder>', `data folder of a node, or ${BACKUP}; or the destination of scheduled backups`)
    .action((given: string, flags: Flags) => withScratch((scratch) => runVerify(given, flags, io, scratch)));
  withExamples(
    withJson(withFetching(check)),
    'gaios checkpoint verify /srv/gaios',
    'gaios checkpoint verify s3://backups/shop',
  );
  const copy = withTarget(checkpoint.command('export'))
    .description(
      'copy the newest checkpoint of each group to a new folder, and verify it; if machines send messages, use `gaios backup`',
    )
    .addOption(groupOption('only this group'))
    .option('--id <id>', 'checkpoint id as shown by list (default: the newest of each group)', checkpointId)
    .argument('<folder>', FOLDER)
    .action((folder: string, flags: ExportFlags) => runExport(folder, flags, io));
  withExamples(withJson(withDecryption(copy)), 'gaios checkpoint export /srv/gaios --to /backup/monday');
  registerCheckpointImport(checkpoint, io);
  registerCheckpointCreate(checkpoint, io);
};

const dateText = (ms: number): string => new Date(ms).toISOString().slice(0, 19).replace('T', ' ');

const machinesText = ({ machines, instanceId }: FoundCheckpoint['manifest']): string =>
  machines
    .map((each) => (each.instanceId === instanceId ? each.smId : `${each.smId}@${each.instanceId}`))
    .join(', ');

const rowOf = ({ id, groupIdx: group, madeMs, manifest, problems, differs }: FoundCheckpoint) => ({
  groupIdx: group,
  id,
  instanceId: manifest.instanceId,
  gid: manifest.gid,
  bytes: manifest.bytesTotal,
  machines: manifest.machines,
  made: new Date(madeMs).toISOString(),
  complete: problems.length === 0,
  problems,
  differs,
});

const inGroups =
  ({ group }: Flags) =>
  (each: { readonly groupIdx: number }): boolean =>
    group === undefined || group.includes(each.groupIdx);

const runList = async (given: string, flags: Flags, io: CliIo, scratch: () => string): Promise<void> => {
  const found = await findCheckpoints(await fetchBackup(given, flags, io, scratch));
  const checkpoints = found.checkpoints.filter(inGroups(flags));
  const unusable = found.unusable.filter(inGroups(flags));
  const lacks = await lacksIn(found, flags);
  if (flags.json) return io.out(jsonLine({ checkpoints: checkpoints.map(rowOf), unusable, lacks }));
  const rows = [
    ...checkpoints.map((each) => [
      each.groupIdx,
      each.id,
      each.manifest.instanceId,
      bytesText(each.manifest.bytesTotal),
      machinesText(each.manifest),
      dateText(each.madeMs),
      stateText(each),
    ]),
    ...unusable.map(({ groupIdx: group, name, state, why }) => [
      group,
      name,
      undefined,
      undefined,
      undefined,
      undefined,
      state === 'damaged' ? `DAMAGED: ${why}` : state,
    ]),
  ];
  if (rows.length === 0) return io.out('no checkpoints\n');
  io.out(
    table(['group', 'id', 'instance', 'size', 'machines', 'made (UTC)', 'state'], rows) + lacksText(lacks),
  );
};

/** A data folder need not have all groups. */
const lacksIn = async (found: Found, { group, id }: Flags): Promise<readonly ListedGroup[]> => {
  if (found.isDataFolder || group !== undefined || id !== undefined) return [];
  const zero = found.checkpoints.findLast((each) => each.groupIdx === 0);
  // Damage is reported by itself.
  return lacksOf(found, zero && (await readGroup(zero).catch(() => undefined)));
};

const stateText = ({ problems: [problem], differs }: FoundCheckpoint): string => {
  if (problem !== undefined) return `DAMAGED: ${problemText(problem)}`;
  return differs ? 'DIFFERS from the state of the other nodes' : 'complete';
};

const problemText = ({ path, why }: Problem): string => `${path}: ${why}`;

/** Finds what would keep a checkpoint from loading, although its files match their hashes. */
const loadProblems = async (checkpoint: FoundCheckpoint, place: Workplace, io: CliIo): Promise<Problem[]> => {
  const { damage, undecodable, changedTexts = [], skipped } = await examine(checkpoint, place);
  for (const what of changedTexts)
    io.err(
      `warning: in ${checkpoint.groupIdx}/${checkpoint.id}, ${what} has a text with U+0000 where a letter may be lost (CHANGELOG.md, "Changed texts")\n`,
    );
  if (skipped !== undefined) io.err(`warning: group ${checkpoint.groupIdx} was not examined: ${skipped}\n`);
  if (damage !== undefined) return [{ code: 'CHECKPOINT_DAMAGED', ...damage }];
  if (undecodable !== undefined)
    return [{ code: 'CHECKPOINT_DAMAGED', path: undecodable.path, why: undecodable.why }];
  return readGroup(checkpoint).then(
    () => [],
    (error: unknown) => [problemOf(pathOf(checkpoint.manifest.files[0]!), error)],
  );
};

const runVerify = async (given: string, flags: Flags, io: CliIo, scratch: () => string): Promise<void> => {
  const isWhole = (flags.group ?? flags.id) === undefined;
  const history = isWhole ? await findHistory(given, { needsLog: false }, flags, io) : undefined;
  const newest = history?.backups.at(-1)?.location;
  if (newest !== undefined && !flags.json) io.err(`The newest complete backup is ${printable(newest)}\n`);
  let picked: string | undefined;
  const opened = await openBackup(newest ?? given, flags, io, scratch, (location) => (picked = location));
  const checkArchiveIsThere = (hasLog: boolean | undefined): void => {
    if (isWhole && picked !== undefined && hasLog === true) throw lostArchive(given, picked);
  };
  const context = restoreContext(flags, io, scratch);
  if (typeof opened !== 'string' && opened.summary !== undefined && flags.decryptWith === undefined) {
    try {
      checkArchiveIsThere(opened.summary.hasLog);
      return await verifyWithoutKey(opened, history, context);
    } finally {
      opened.close();
    }
  }
  const found = await findCheckpoints(await decrypted(opened, flags, scratch));
  checkArchiveIsThere(found.contents?.hasLog);
  const broken = found.unusable.filter(inGroups(flags)).filter(({ state }) => state === 'damaged');
  const chosen = chosenOf(found, flags, broken.length > 0);
  const bytesTotal = chosen.reduce((sum, { manifest }) => sum + manifest.bytesTotal, 0);
  const bar = new ProgressBar(io, 'verifying', bytesTotal);
  const onBytes = flags.json ? (): void => {} : bar.add;
  const verified: { readonly checkpoint: FoundCheckpoint; readonly problems: readonly Problem[] }[] = [];
  try {
    for (const checkpoint of chosen) {
      const { signal } = io;
      const changed = await verify(checkpoint, { onBytes, signal });
      const problems = changed.length > 0 ? changed : await loadProblems(checkpoint, context, io);
      verified.push({ checkpoint, problems });
    }
  } finally {
    bar.end();
  }
  const log =
    history &&
    (await verifyArchive(history, found, context).catch((error: unknown) => {
      // The newest backup is from before the encryption was turned on.
      if (lacksKey(error) && flags.decryptWith === undefined) return compareArchive(history, context);
      throw error;
    }));
  const unchecked = log && 'pieces' in log ? [UNCHECKED.log] : undefined;
  const isDamaged =
    broken.length > 0 || [...verified, ...(log ? [log] : [])].some(({ problems }) => problems.length > 0);
  const lacks = await lacksIn(found, flags);
  if (flags.json) {
    const rows = verified.map(({ checkpoint, problems }) => ({
      ...rowOf(checkpoint),
      complete: problems.length === 0,
      problems,
    }));
    io.out(jsonLine({ damaged: isDamaged, checkpoints: rows, unusable: broken, lacks, log, unchecked }));
  } else {
    for (const { groupIdx: group, name, why } of broken)
      io.out(`group ${group} ${printable(name)}: DAMAGED: ${printable(why)}\n`);
    for (const { checkpoint, problems } of verified) {
      const { groupIdx: group, id, manifest } = checkpoint;
      if (problems.length === 0) io.out(`group ${group} ${id}: ${bytesText(manifest.bytesTotal)}, intact\n`);
      for (const each of problems) io.out(`group ${group} ${id}: DAMAGED: ${printable(problemText(each))}\n`);
    }
    const logText = log && ('pieces' in log ? comparedText(log) : verifiedText(log));
    io.out(lacksText(lacks) + (logText ?? '') + uncheckedText(unchecked ?? []));
  }
  if (isDamaged || (lacks.length > 0 && !flags.partial)) throw new CliError('', { exit: 'told' });
};

const verifyWithoutKey = async (
  backup: EncryptedBackup,
  history: FoundHistory | undefined,
  context: CliContext & { readonly flags: Flags },
): Promise<void> => {
  const [{ flags, io }, isPartial] = [context, backup.summary?.isPartial === true];
  const problem = await compareBackup(backup);
  const log = history && (await compareArchive(history, context));
  const damaged = problem !== undefined || (log?.problems.length ?? 0) > 0;
  const unchecked = log ? [UNCHECKED.backup, UNCHECKED.log] : [UNCHECKED.backup];
  const verdict =
    problem === undefined ? `${backup.name} is encrypted, and matches its hash` : `DAMAGED: ${problem}`;
  const partial = isPartial ? 'The backup is PARTIAL.\n' : '';
  io.out(
    flags.json
      ? jsonLine({ damaged, encrypted: { name: backup.name, isPartial, problem }, log, unchecked })
      : `${printable(verdict)}\n${partial}${log ? comparedText(log) : ''}${uncheckedText(unchecked)}`,
  );
  if (damaged || (isPartial && !flags.partial)) throw new CliError('', { exit: 'told' });
};

/** The checkpoints to verify. Throws if there are none, unless the only checkpoints have damaged manifests. */
const chosenOf = (found: Found, flags: Flags, isBroken: boolean): readonly FoundCheckpoint[] =>
  isBroken && found.checkpoints.filter(inGroups(flags)).length === 0 ? [] : meant(found, selectionOf(flags));

const runExport = async (folder: string, flags: ExportFlags, io: CliIo): Promise<void> => {
  let source: FolderSource | undefined;
  const saved = await withScratch((scratch) => {
    const find = async (): Promise<FolderSource> => {
      const plain = await decrypted(await openFolder(resolve(folder), flags, io), flags, scratch);
      return (source = await folderSource(plain, selectionOf(flags), restoreContext(flags, io, scratch)));
    };
    // No node tells this command the keys, so they are easily forgotten.
    return save(
      { ...flags, encryptTo: encryptToOf(flags, io), refusesBelowEncrypted: true },
      io,
      'copying',
      find,
    );
  });
  const exported = saved.checkpoints.map((each) => source!.given.get(each.groupIdx)!);
  if (flags.json) return io.out(jsonLine({ ...saved, checkpoints: exported.map(rowOf) }));
  // Show the times, because a node that lags or was down has older checkpoints than the others.
  const rows = exported.map(({ groupIdx: group, id, manifest, madeMs }) => [
    group,
    id,
    manifest.instanceId,
    bytesText(manifest.bytesTotal),
    dateText(madeMs),
  ]);
  tellSaved(saved, table(['group', 'id', 'instance', 'size', 'made (UTC)'], rows), io);
};
