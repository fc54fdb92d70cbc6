/** `gaios dev`: runs a cluster of three nodes on this computer, for development (docs/server.md). */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { printable } from '@gaios/sm-base';
import { BACKUP, withFetching } from '../checkpoint/fetch.ts';
import { jsonLine, withExamples, withJson, type Register } from '../command.ts';
import { DEV_PORT, DEV_PORT_MAX, devNodes, devSecret, type DevNode } from '../dev/cluster.ts';
import { handOverInspector } from '../dev/inspector.ts';
import { ReservedPorts } from '../dev/ports.ts';
import { markIfCopy, restoreCopy, type StagingFlags } from '../dev/staging.ts';
import { Supervisor } from '../dev/supervisor.ts';
import { usageError } from '../failure.ts';
import { integer } from '../parse.ts';
import { withSettings } from '../server/setting-flags.ts';
import { time, TIMES } from '../time.ts';

interface Flags extends StagingFlags {
  readonly fromBackup?: string;
  readonly dataDir?: string;
  readonly port: number;
}

export const registerDev: Register = (parent, io) => {
  const command = parent
    .command('dev')
    .description('run three nodes on this computer, and reload them when you change the code')
    .argument(
      '[module]',
      'JavaScript or TypeScript file that exports the machines; default: locks, queues and maps',
    )
    .option(
      '--data-dir <path>',
      'keep the data in this folder; default: a temporary folder that is deleted on exit',
    )
    .option(
      '--port <port>',
      "base port, from which the nodes' ports are numbered; 0 picks free ports",
      integer(0, DEV_PORT_MAX),
      DEV_PORT,
    )
    .option('--from-backup <backup>', `start with effects off, on a copy of ${BACKUP}`)
    .option(
      '--at <time>',
      `with the backups' destination as --from-backup: the data of this time, ${TIMES}`,
      time,
    )
    .option('--partial', 'accept a backup that lacks groups');
  const args = withSettings(withFetching(command), ({ key }) =>
    ['groupCount', 'logLevel', 'clients.origins', 'clients.countersAndExpiry', 'performEffects'].includes(
      key,
    ),
  );
  const run = async (path: string | undefined, flags: Flags, ports: ReservedPorts): Promise<void> => {
    const { fromBackup } = flags;
    if (flags.at !== undefined && fromBackup === undefined) throw usageError('--at needs --from-backup');
    const inspector = await handOverInspector(ports);
    // Each replica would stop at the same breakpoint.
    const nodes = await devNodes(ports, flags.port, inspector && 1);
    const isKept = flags.dataDir !== undefined;
    const folder = resolve(flags.dataDir ?? mkdtempSync(join(tmpdir(), 'gaios-dev-')));
    try {
      const isRestored = fromBackup !== undefined;
      if (isRestored) await restoreCopy(fromBackup, { folder, nodes, path }, flags, io);
      else markIfCopy(folder);
      const secrets = { secretFile: devSecret(folder), tokenFile: devSecret(folder, 'token') };
      const settings = { path, folder, nodes, args, json: flags.json === true, inspector, isRestored };
      const welcome = (): void =>
        io.out(
          flags.json
            ? jsonLine({ nodes, dataDir: folder, ...secrets })
            : welcomeText(nodes, folder, secrets, isKept),
        );
      await new Supervisor({ settings, isKept, welcome }, io).run();
    } finally {
      if (!isKept) rmSync(folder, { recursive: true, force: true });
    }
  };
  command.action((path: string | undefined, flags: Flags) => {
    const ports = new ReservedPorts();
    return run(path, flags, ports).finally(() => ports.release());
  });
  withExamples(
    withJson(command),
    'gaios dev machines.ts',
    'gaios dev machines.js --data-dir data --port 8100',
    'gaios dev server.ts --from-backup backup.tar --data-dir staging',
    'gaios dev server.ts --from-backup s3://backups/shop --at 2h',
  );
};

const quoted = (path: string): string => `'${printable(path).replaceAll("'", "'\\''")}'`;

const welcomeText = (
  nodes: readonly DevNode[],
  folder: string,
  { secretFile, tokenFile }: Readonly<Record<'secretFile' | 'tokenFile', string>>,
  isKept: boolean,
): string =>
  [
    nodes.length === 1
      ? 'One node is serving, so that a breakpoint stops once for a call. Ctrl-C stops it.'
      : 'Three nodes are serving. Ctrl-C stops them.',
    '',
    `  clients   ws://${nodes[0]?.clients}`,
    `  console   http://${nodes[0]?.admin}/console`,
    `  data      ${printable(folder)}${isKept ? '' : ' (deleted at the end; --data-dir keeps them)'}`,
    '',
    'For `gaios status` and the other commands:',
    '',
    `  export GAIOS_ADMIN=${nodes.map(({ admin }) => admin).join(',')}`,
    `  export GAIOS_CLIENTS=${nodes.map(({ clients }) => clients).join(',')}`,
    `  export GAIOS_CLIENTS_TOKEN_FILE=${quoted(tokenFile)}`,
    `  export GAIOS_SECRET_FILE=${quoted(secretFile)}`,
    '',
  ].join('\n');
