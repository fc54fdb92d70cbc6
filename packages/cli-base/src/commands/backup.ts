/** `gaios backup`: makes, fetches and verifies a backup over admin ports. */

import { printable } from '@gaios/sm-base';
import type { BackupResult } from '@gaios/backups/internal';
import type { NodeStatus } from 'gaios/engine';
import { publicKeysIn, type Sources } from '@gaios/backups/internal';
import { answersOf, askAll, type Heard } from '../admin/ask.ts';
import { clientsOf, finishAdmin } from '../admin/options.ts';
import { runningSources } from '../checkpoint/admin-source.ts';
import { bytesText } from '../checkpoint/bar.ts';
import { encryptToOf } from '../checkpoint/key-options.ts';
import { save, tellSaved, withTarget, type SaveFlags } from '../checkpoint/save.ts';
import { jsonLine, type Register } from '../command.ts';
import { table } from '../table.ts';
import { longCall, longTimeoutOption, type LongFlags } from '../admin/long-call.ts';

type Flags = LongFlags & SaveFlags;

/** As for `checkpoint create`. */
const CREATE_MS = 300_000;

export const registerBackup: Register = (parent, io) => {
  const command = withTarget(parent.command('backup'))
    .description('make a checkpoint of each group, download it from the admin port, and verify it')
    .addOption(
      longTimeoutOption(
        'time limit for making each checkpoint, and for a node that stops answering',
        CREATE_MS,
      ),
    )
    .action(async (flags: Flags) => {
      const clients = await clientsOf(flags, io);
      const onFork = (text: string): void => io.err(`warning: ${printable(text)}\n`);
      const options = { ...longCall(flags, io, CREATE_MS), onFork };
      const given = encryptToOf(flags, io);
      // If no node answers, that is reported only after the mistakes in the destination.
      const heard = askAll(clients, (client) => client.status());
      const ofNodes = await heard.then(keysOf, () => undefined);
      const findSources = async (): Promise<Sources> => runningSources(await heard, options);
      const saved = await save({ ...flags, encryptTo: given ?? ofNodes }, io, 'fetching', findSources);
      if (flags.json) io.out(jsonLine(saved));
      else tellSaved(saved, checkpointsText(saved), io);
    });
  finishAdmin(
    command,
    'gaios backup --admin a:7201,b:7201,c:7201 --secret-file secret --to /backup/monday',
    'gaios backup --to s3://backups/monday.tar --s3-endpoint https://s3.example.com',
    'gaios backup --to - --encrypt-to "$(age-keygen -y key.txt)" > monday.tar.age',
  );
};

/** The public keys to which the nodes encrypt their own backups. */
const keysOf = (heard: readonly Heard<NodeStatus>[]): string[] | undefined => {
  const keys = publicKeysIn(answersOf(heard).flatMap(({ backups }) => backups?.encryptTo ?? []));
  return keys.length === 0 ? undefined : keys;
};

const checkpointsText = (saved: BackupResult): string => {
  const rows = saved.checkpoints.map((each) => [
    each.groupIdx,
    each.id,
    each.instanceId,
    bytesText(each.bytes),
    each.from,
  ]);
  return table(['group', 'id', 'instance', 'size', 'from'], rows);
};
