/** `gaios checkpoint create`: makes a checkpoint of a group at the same instance on all replicas. */

import { distinct } from '@gaios/operations/client/internal';
import { ableFirst, answersOf, askAll, askFirst } from '../../admin/ask.ts';
import type { AdminClient } from '../../admin/client.ts';
import { clientsOf, finishAdmin } from '../../admin/options.ts';
import type { CheckpointAnswer } from '../../admin/wire.ts';
import { bytesText } from '../../checkpoint/bar.ts';
import { comparisonText, withComparisons, type Compared } from '../../checkpoint/comparison.ts';
import { jsonLine, type Register } from '../../command.ts';
import { CliError } from '../../failure.ts';
import { groupIdx, repeated } from '../../parse.ts';
import { ranges, table } from '../../table.ts';
import { longCall, longTimeoutOption, type LongFlags } from '../../admin/long-call.ts';

/** A machine may prepare its files for long before it gives any of them. */
const CREATE_MS = 300_000;

export const registerCheckpointCreate: Register = (parent, io) => {
  const command = parent
    .command('create')
    .description(
      'make a checkpoint of each group now, at the same instance on all replicas; exits with 1 if they differ',
    )
    .argument(
      '[group...]',
      'indexes of the groups (default: all groups that the named nodes run)',
      repeated(groupIdx),
    )
    .addOption(longTimeoutOption('time limit for each group', CREATE_MS))
    .action(async (groups: readonly number[], flags: LongFlags) => {
      const clients = await clientsOf(flags, io);
      const options = longCall(flags, io, CREATE_MS);
      const create = (client: AdminClient, group: number): Promise<CheckpointAnswer> =>
        client.post('/checkpoint/create', { group, timeoutMs: options.timeoutMs }, options);
      const chosen = groups.length > 0 ? groups : await allGroups(clients);
      const made: CheckpointAnswer[] = [];
      // One group after the other, because they share the disks of the nodes.
      const failed = new Map<number, CliError>();
      for (const group of chosen) {
        try {
          made.push(await askFirst(ableFirst(clients, group), (client) => create(client, group)));
        } catch (error) {
          // An error without a code does not concern just one group, so it ends the command.
          if (!(error instanceof CliError) || error.code === undefined) throw error;
          failed.set(group, error);
        }
      }
      if (failed.size > 0) {
        if (!flags.json && made.length > 0) io.out(madeText(made));
        throw failureOf(failed, made);
      }
      const checkpoints = await withComparisons(made, clients, { ...flags, signal: io.signal });
      io.out(flags.json ? jsonLine({ checkpoints }) : madeText(checkpoints));
      if (checkpoints.every(({ different = [] }) => different.length === 0)) return;
      if (!flags.json) io.err('The replicas differ. `gaios status` says what to do.\n');
      throw new CliError('the replicas differ', { exit: 'told' });
    });
  finishAdmin(command, 'gaios checkpoint create --admin 127.0.0.1:7201');
};

const failureOf = (failed: ReadonlyMap<number, CliError>, made: readonly CheckpointAnswer[]): CliError => {
  const groups = [...failed.keys()];
  const first = failed.get(groups[0]!)!;
  const { code, outcome } = first;
  return new CliError(`no checkpoint was made for group ${ranges(groups)}: ${first.message}`, {
    ...(code !== undefined && { code }),
    ...(outcome !== undefined && { outcome }),
    facts: { ...first.facts, groups, ...(made.length > 0 && { checkpoints: made }) },
  });
};

const allGroups = async (clients: readonly AdminClient[]): Promise<readonly number[]> => {
  const heard = await askAll(clients, (client) => client.status());
  return distinct(answersOf(heard).flatMap(({ groups }) => groups.map((group) => group.groupIdx)));
};

const madeText = (made: readonly Compared[]): string =>
  table(
    ['group', 'id', 'instance', 'size', 'replicas'],
    made.map((each) => [
      each.groupIdx,
      each.id,
      each.instanceId,
      bytesText(each.bytes),
      comparisonText(each),
    ]),
  );
