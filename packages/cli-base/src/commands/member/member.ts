/** `gaios member …`: lists, plans and changes the members of groups. `gaios group destroy` ends a group. */

import type { Command } from 'commander';
import { listGroups } from '../../admin/all-groups.ts';
import type { AdminClient } from '../../admin/client.ts';
import { refuseIfManaged, statusesOf } from '../../admin/managed.ts';
import { clientsOf, withAdmin, type AdminFlags } from '../../admin/options.ts';
import type { ChangeAnswer, WireProgress } from '../../admin/wire.ts';
import { jsonLine, withExamples, withJson, type Register } from '../../command.ts';
import { reported, usageError } from '../../failure.ts';
import type { CliIo } from '../../io.ts';
import { addOperation, operationRows, type OperationRow, type TypedOperation } from './operations.ts';
import { Progress } from '../../member/progress.ts';
import { askMembers } from '../../member/spread.ts';
import { changeText, membershipText, planText } from '../../member/text.ts';
import { groupIdx, instanceId } from '../../parse.ts';
import { longCall, longTimeoutOption, type LongFlags } from '../../admin/long-call.ts';

export { registerGroup } from './destroy-group.ts';

interface Flags extends AdminFlags {
  readonly group?: number;
}

interface ChangeFlags extends Flags, LongFlags {
  readonly force?: true;
  readonly fromVersion?: number;
}

/** Enough for a new node to start. */
const CHANGE_MS = 60_000;
/** Enough for the node to ask all members, and to wait a little for those that do not answer. */
const PLAN_MS = 10_000;

/** The autopilot does not undo these. */
const LASTING: ReadonlySet<TypedOperation['kind']> = new Set(['removeMember', 'leave', 'takeBack']);

export const registerMember: Register = (parent, io) => {
  const member = parent.command('member').description('show and change the members of groups');
  registerList(member, io);
  const plan = member.command('plan').description('show what a change would do, without making it');
  for (const row of operationRows) registerPlan(plan, row, io);
  for (const row of operationRows) registerChange(member, row, io);
};

const finish = (command: Command, ...examples: readonly string[]): Command => {
  withAdmin(command).option('--group <number>', 'this group only (default: all groups)', groupIdx);
  return withExamples(withJson(command), ...examples);
};

const registerList = (parent: Command, io: CliIo): void => {
  const command = parent
    .command('list')
    .description('list the members with their roles, addresses and disks')
    .action(async (flags: Flags) => {
      const answer = await listGroups(await clientsOf(flags, io), flags.group, (client, query) =>
        client.get('/membership', { query }),
      );
      io.out(flags.json ? jsonLine(answer) : membershipText(answer));
    });
  finish(command, 'gaios member list --admin 127.0.0.1:7201', 'gaios member list --group 3 --json');
};

const registerPlan = (parent: Command, row: OperationRow, io: CliIo): void => {
  const command = addOperation(parent, row).action(async (): Promise<void> => {
    const [operation, flags] = [operationOf(row, command), command.opts<Flags>()];
    const options = { signal: io.signal, timeoutMs: PLAN_MS };
    const answer = await askMembers(
      await chosen(operation, flags, io),
      operation,
      flags.group,
      (client, group) => client.post('/membership/plan', { operation, group }, options),
    );
    io.out(flags.json ? jsonLine(answer) : planText(answer));
    const refused = answer.groups.filter((each) => 'error' in each || each.plan.refusals.length > 0);
    if (refused.length > 0)
      throw reported(
        flags,
        `the change would be refused in ${refused.length} of ${answer.groups.length} groups`,
      );
  });
  finish(command, `gaios member plan ${row.name} ${row.example}`.trim());
};

const registerChange = (parent: Command, row: OperationRow, io: CliIo): void => {
  const command = addOperation(parent, row)
    .option('--force', 'skip the checks that protect the quorum, and do not wait for them')
    .option(
      '--from-version <version>',
      'fail if the membership of the group no longer has this version',
      instanceId,
    )
    .addOption(longTimeoutOption('time limit for each group; completed steps are not undone', CHANGE_MS))
    .action(async (): Promise<void> => {
      const flags = command.opts<ChangeFlags>();
      const answer = await change(operationOf(row, command), flags, io);
      io.out(flags.json ? jsonLine(answer) : changeText(answer));
      const { length } = answer.groups.filter((each) => 'error' in each);
      if (length > 0)
        throw reported(
          flags,
          `failed in ${length} of ${answer.groups.length} groups; run the command again to continue`,
        );
    });
  finish(
    command,
    `gaios member ${row.name} ${row.example}`.trim(),
    `gaios member ${row.name} ${row.example} --group 0 --timeout 600 --json`.replaceAll('  ', ' '),
  );
};

const change = async (operation: TypedOperation, flags: ChangeFlags, io: CliIo): Promise<ChangeAnswer> => {
  const { fromVersion: version, force } = flags;
  const options = longCall(flags, io, CHANGE_MS);
  const fields = { operation, version, force, timeoutMs: options.timeoutMs };
  const clients = await chosen(operation, flags, io);
  if (!LASTING.has(operation.kind)) refuseIfManaged(await statusesOf(clients));
  const progress = flags.json ? undefined : new Progress(io);
  const onProgress = (event: unknown): void => progress?.add(event as WireProgress);
  try {
    return await askMembers(clients, operation, flags.group, (client, group) =>
      client.post('/membership/change', { ...fields, group }, { ...options, onProgress }),
    );
  } finally {
    progress?.end();
  }
};

/** The nodes to ask. A node leaves only if it is asked itself. */
const chosen = async ({ kind }: TypedOperation, flags: Flags, io: CliIo): Promise<readonly AdminClient[]> => {
  const clients = await clientsOf(flags, io);
  if (kind !== 'leave' || clients.length === 1) return clients;
  throw usageError('leave removes the node that is asked: name exactly one --admin');
};

const operationOf = ({ build }: OperationRow, { processedArgs }: Command): TypedOperation =>
  build(...(processedArgs as never[]));
