/** `gaios checkpoint import`: makes a new cluster from a backup, and perhaps from the log that came after it. */

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { isSameAddress, printable } from '@gaios/sm-base';
import { describeDisk } from '@gaios/storage-sqlite';
import type { TargetMember } from 'gaios/engine';
import { targetPath } from '@gaios/backups/internal';
import {
  importCheckpoints,
  lacksText,
  seededDisk,
  type Imported,
  type ImportOptions,
  type Point,
  type Restored,
} from '@gaios/backups/restore/internal';
import { restorePorts } from 'gaios/command/internal';
import { ProgressBar } from '../../checkpoint/bar.ts';
import { BACKUP, fetchBackup, withFetching, type FetchFlags } from '../../checkpoint/fetch.ts';
import { jsonLine, withExamples, withJson, type Register } from '../../command.ts';
import { usageError } from '../../failure.ts';
import type { CliIo } from '../../io.ts';
import { member, repeated } from '../../parse.ts';
import { purposeOption, requirePurpose, type PurposeFlags } from '../../purpose.ts';
import { conflictsWarning } from '../../log/slots.ts';
import { withPoint, type PointFlags } from '../../restore/point-flags.ts';
import { restoreToPoint } from '../../restore/point-in-time.ts';
import { table, timeText } from '../../table.ts';

interface Flags extends FetchFlags, PointFlags, PurposeFlags {
  readonly node: readonly TargetMember[];
  readonly out: string;
  readonly partial?: true;
  readonly rebuildIndexes?: true;
  readonly only?: string;
  readonly seed?: string;
}

export const registerCheckpointImport: Register = (parent, io) => {
  const command = parent
    .command('import')
    .description('build the data folders of a new cluster from a backup, and from the log after it')
    .requiredOption(
      '--node <id=address>',
      'node of the new cluster: 1=host:port, or 1=host:port/learner; repeat it for each node',
      repeated(member),
    )
    .requiredOption(
      '--out <folder>',
      'new or empty folder, in which a folder node-<id> is created for each node',
    )
    .addOption(purposeOption())
    .option('--partial', 'accept a backup in which groups are missing; those groups start empty')
    .option(
      '--rebuild-indexes',
      'if an index of a database does not match its table, build it anew from the table',
    )
    .option(
      '--only <node>',
      'build only the folder of the node with this id or address, directly in --out; needs --seed',
    )
    .option('--seed <text>', 'any text; give all nodes of this restore the same one, and never use it again')
    .argument('<backup>', `${BACKUP}; or the destination of scheduled backups`)
    .action((backup: string, flags: Flags) => runImport(backup, flags, io));
  withExamples(
    withJson(withFetching(withPoint(command))),
    'gaios checkpoint import /backup/monday --as production --node 1=a:7001 --node 2=b:7001 --node 3=c:7001 --out /srv/new',
    'gaios checkpoint import s3://backups/monday.tar --as copy --node 1=a:7001 --out /srv/new',
    'gaios checkpoint import s3://backups/shop --as production --until-time "2026-03-01 14:04 +01:00" --node 1=a:7001 --out /srv/new',
    'gaios checkpoint import /backup/monday --as copy --log /srv/gaios --module bank.js --until-instance 0=1199 --node 1=a:7001 --out /srv/new',
  );
};

const onlyOf = ({ only, seed = '', node: nodes }: Flags): ImportOptions['only'] => {
  if (only === undefined && seed === '') return undefined;
  if (only === undefined || seed === '') throw usageError('--only and --seed belong together');
  const node = nodes.find(({ nodeId, address }) => only === String(nodeId) || isSameAddress(only, address));
  if (node === undefined) throw usageError(`--only: no --node has the id or address ${printable(only)}`);
  return { nodeId: node.nodeId, seed };
};

/** The command may be repeated, as an init container is at each start of its pod. */
const isImported = (folder: string, { nodeId, seed }: NonNullable<ImportOptions['only']>): boolean => {
  try {
    return describeDisk(folder).identity.storageId === seededDisk(seed, nodeId);
  } catch {
    return false;
  }
};

const runImport = async (backup: string, flags: Flags, io: CliIo): Promise<void> => {
  if (
    flags.rebuildIndexes &&
    (flags.log ?? flags.untilTime ?? flags.untilInstance ?? flags.module) !== undefined
  )
    throw usageError('--rebuild-indexes cannot be combined with --log or a point in time');
  const { node: nodes, json } = flags;
  const { signal } = io;
  const [out, only] = [targetPath(flags.out), onlyOf(flags)];
  if (only !== undefined && isImported(out, only))
    return io.out(json ? jsonLine({ wasImported: true }) : `${out} is restored already.\n`);
  const as = requirePurpose(flags, 'import');
  let bar: ProgressBar | undefined;
  let restored: Restored | undefined;
  const imported = await importCheckpoints({
    ports: restorePorts,
    fetch: async (scratch) => {
      const newFolder = (): string => mkdtempSync(join(scratch, 'part-'));
      if (flags.rebuildIndexes) return fetchBackup(backup, flags, io, newFolder);
      restored = await restoreToPoint(backup, flags, io, newFolder);
      return restored.folder;
    },
    out,
    only,
    nodes,
    as,
    partial: flags.partial === true,
    onUndecodable: (path, why) => io.err(`warning: in ${path}, ${why}\n`),
    onRebuilt:
      flags.rebuildIndexes &&
      ((path, why) =>
        io.err(
          `warning: the indexes of ${path} were rebuilt (${why}). The damage may have been in the table, so check your data\n`,
        )),
    signal,
    onBegin: (bytesTotal) => (json ? () => {} : (bar = new ProgressBar(io, 'writing', bytesTotal)).add),
  }).finally(() => bar?.end());
  const { points, untilMs } = restored ?? {};
  if (!json && untilMs !== undefined && flags.log === undefined)
    io.out(`Restored up to ${timeText(untilMs)}.\n\n`);
  io.out(json ? jsonLine({ ...imported, points, untilMs }) : importedText(imported, nodes, points));
  io.err(conflictsWarning(imported.slotConflicts ?? []));
};

const groupsText = (groups: Imported['groups'], points: readonly Point[] | undefined): string => {
  const byGroup = new Map(points?.map((point) => [point.groupIdx, point]));
  const rows = groups.map(({ groupIdx, gid, instanceId }) => {
    const point = byGroup.get(groupIdx);
    return [
      groupIdx,
      gid,
      instanceId,
      point && `${timeText(point.nowMs)}${point.isEndOfLog ? ', the end of the log' : ''}`,
    ];
  });
  return table(['group', 'gid', 'instance', ...(points === undefined ? [] : ['agreed time'])], rows);
};

const importedText = (
  { nodes, groups, lacks }: Imported,
  members: readonly TargetMember[],
  points: readonly Point[] | undefined,
): string => {
  const rows = nodes.map(({ nodeId, folder, storageId }) => {
    const { address, role } = members.find((each) => each.nodeId === nodeId)!;
    return [nodeId, address, role, storageId.slice(0, 8), folder];
  });
  return [
    groupsText(groups, points),
    table(['node', 'address', 'role', 'disk', 'folder'], rows),
    'This is a new cluster. It refuses the nodes of the old cluster and of other imports.',
    'Start each node on its folder. If a folder goes to another host, move it there without keeping a copy, and run',
    '`gaios disk adopt` on it before the first start.',
    lacksText(lacks),
  ].join('\n');
};
