/** `gaios disk show|adopt|mend-marker`: inspects, adopts and mends the data folder of a stopped node. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { printable } from '@gaios/sm-base';
import { adoptDisk, describeDisk, type DiskReport } from '@gaios/storage-sqlite';
import { mendMarker } from '@gaios/storage-sqlite/internal';
import { jsonLine, withExamples, withJson, type Register } from '../../command.ts';
import { usageError } from '../../failure.ts';
import { planAdoption, type Adoption } from './adoption.ts';
import { registerDiskAllow } from './allow.ts';
import { registerDiskCheck } from './check.ts';

interface Flags {
  readonly json: boolean;
}

interface AdoptFlags extends Flags {
  readonly yes: boolean;
  readonly force: boolean;
}

export const registerDisk: Register = (parent, io) => {
  const disk = parent
    .command('disk')
    .description('inspect data folders, adopt moved ones, and get out of a full disk');
  const show = disk
    .command('show')
    .description(
      'show which node owns a data folder, whether it was closed cleanly, and whether it was moved',
    )
    .argument('<folder>', 'data folder of a stopped node')
    .action((folder: string, flags: Flags) => {
      const report = describeDisk(folder);
      io.out(flags.json ? jsonLine(report) : textOf(report));
    });
  withExamples(withJson(show), 'gaios disk show /srv/gaios');
  const adopt = disk
    .command('adopt')
    .description(
      'let a node use a data folder that was moved, even if the node has already set the disk aside',
    )
    .option('--yes', 'confirm that the folder is the only copy, and the latest one', false)
    .option(
      '--force',
      'adopt even if the node was killed or its disk was full; never use this for a copy of a running node',
      false,
    )
    .argument('<folder>', 'data folder of a stopped node')
    .action(async (folder: string, { yes, force, json }: AdoptFlags) => {
      const adoption = await planAdoption(folder, force);
      const text = vouched(adoption);
      if (!yes) throw usageError(`${text}\nIf this is true, run the command with --yes.`);
      const after = adoptDisk(folder, { force, keptIn: adoption.keptIn });
      io.out(json ? jsonLine(after) : `${text}\nAdopted.\n`);
    });
  withExamples(withJson(adopt), 'gaios disk adopt --yes /srv/gaios');
  const mend = disk
    .command('mend-marker')
    .description(
      'write a damaged or missing gaios.marker anew, in a data folder that the cluster cannot do without',
    )
    .option(
      '--yes',
      'confirm that no other file of the folder was lost, cut or replaced by an older copy',
      false,
    )
    .argument('<folder>', 'data folder of a stopped node')
    .action((folder: string, { yes }: AdoptFlags) => {
      if (!yes)
        throw usageError(
          'Without the old marker, a loss at the end of the log can go unnoticed, and acknowledged commands would be gone. If the other nodes can do without this folder (`gaios disk check`), start the node with an empty one instead. Otherwise, run the command with --yes.',
        );
      io.out(
        mendMarker(folder) ? 'The marker was written anew. Start the node.\n' : 'The marker is intact.\n',
      );
    });
  withExamples(mend, 'gaios disk mend-marker --yes /srv/gaios');
  registerDiskCheck(disk, io);
  registerDiskAllow(disk, io);
};

const placeText = ({ place, why = '' }: DiskReport): string =>
  ({
    same: 'not moved',
    unknown: 'unknown: the next start will assume that the folder was not moved',
    moved: `MOVED: ${why}. Adopt the folder before its node starts, or the node will not use its contents`,
  })[place];

const keptText = (folder: string, keptIn: string): string =>
  existsSync(join(folder, keptIn)) ? `is kept in ${keptIn}` : 'has been deleted';

const textOf = (report: DiskReport): string => {
  const { folder, identity, groups, lastCommit, closedCleanly, replaced } = report;
  return [
    `folder    ${folder}`,
    `node      ${identity.nodeId}`,
    `disk      ${identity.storageId}, opened ${identity.boot} times`,
    `holds     ${groups} groups, ${lastCommit} commits`,
    `closed    ${closedCleanly ? 'cleanly' : 'NOT CLEANLY: its node was killed, its disk was full, or the folder was copied while in use'}`,
    `place     ${placeText(report)}`,
    ...(replaced === undefined
      ? []
      : [
          `replaces  disk ${replaced.storageId}, which ${keptText(folder, replaced.keptIn)}: ${replaced.why}`,
        ]),
    '',
  ]
    .map(printable)
    .join('\n');
};

const vouched = ({ disk, keptIn }: Adoption): string =>
  [
    ...(keptIn === undefined
      ? []
      : [`The disk in ${printable(keptIn)} comes back. The disk that replaced it is set aside.`]),
    onlyCopy(disk),
    ...(disk.closedCleanly
      ? []
      : ['It was not closed cleanly. You confirm that its node had ended before the copy began.']),
  ].join('\n');

const onlyCopy = ({ folder, identity: { nodeId, storageId, boot } }: DiskReport): string =>
  `You confirm that ${printable(folder)} is the only copy of disk ${storageId} of node ${nodeId}, and the latest one: the disk was opened ${boot} times.
No node has run on another copy since this one was made, and none ever will. If this is not true, acknowledged writes may
be lost, and replicas may diverge.`;
