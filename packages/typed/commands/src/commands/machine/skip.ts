/** `gaios machine skip` and `gaios machine allow`: handlers that cannot finish (docs/typed/failures.md). */

import { InvalidArgumentError, Option } from 'commander';
import { printable } from '@gaios/sm-base';
import type { SkipResult } from '@gaios/services/internal';
import { grouped } from '@gaios/operations/client/internal';
import {
  CliError,
  groupIdx as parseGroup,
  jsonLine,
  timeoutOption,
  usageError,
  type CliIo,
  type Register,
} from '@gaios/cli-base/calls/internal';
import {
  askFirst,
  byMember,
  checkAllKnown,
  choose,
  clientsFor,
  entryText,
  finishAdmin,
  gapsText,
  givenUpIn,
  handlerText,
  refusedIn,
  type AdminClient,
  type Chosen,
  type Entry,
  type InGroup,
  type MachineFlags,
  type TimedFlags,
} from '@gaios/cli-base/tools/internal';

interface Flags extends MachineFlags, TimedFlags {
  readonly refuse?: true;
  readonly acceptLoss?: true;
  readonly instance?: Entry;
  readonly retry?: true;
}

type Done = InGroup &
  (SkipResult | { readonly error: { readonly code: string | undefined; readonly message: string } });

/** The latest entry at which a node has stopped in a group, and the nodes that have stopped there. */
interface Stall extends InGroup {
  readonly smId: number;
  readonly entry: Entry;
  readonly nodes: readonly (Entry & { readonly client: AdminClient })[];
  /** Whether all stalled nodes of the group have stopped at this entry. */
  readonly isOnlyEntry: boolean;
}

const SKIP_MS = 30_000;

const parseEntry = (text: string): Entry => {
  const [, instanceId, batchIndex = 0] = /^(\d{1,15})(?:\.(\d{1,9}))?$/.exec(text) ?? [];
  if (instanceId !== undefined) return { instanceId: Number(instanceId), batchIndex: Number(batchIndex) };
  throw new InvalidArgumentError('It must be an instance as this command prints it, such as 8121 or 8121.2.');
};

export const registerSkip: Register = (family, io) => {
  const add = (name: string, description: string): ReturnType<typeof family.command> =>
    family
      .command(name)
      .description(description)
      .argument('[machine]', "the machine's class name or id (default: all machines)")
      .option('--group <index>', 'only this group', parseGroup)
      .addOption(timeoutOption('time limit for each group', SKIP_MS));
  const skipCommand = add('skip', 'end a stall at a handler that cannot finish, by failing its call')
    .option(
      '--refuse',
      'also fail all further calls of that handler, until the next release or `gaios machine allow`',
    )
    .option(
      '--accept-loss',
      'skip even if a member may have finished the handler, and may have told its caller so',
    )
    .option('--instance <instance>', 'with --accept-loss: the entry whose loss you accept', parseEntry)
    .addOption(
      new Option('--retry', 'skip nothing, and run the handler once more').conflicts([
        'refuse',
        'acceptLoss',
      ]),
    )
    .action((wanted: string | undefined, flags: Flags) => skip(wanted, flags, io));
  finishAdmin(
    skipCommand,
    'gaios machine skip --secret-file secret',
    'gaios machine skip --group 2 --refuse --secret-file secret',
    'gaios machine skip --group 2 --accept-loss --instance 8121 --secret-file secret',
  );
  const allowCommand = add('allow', 'let the handlers run again that `skip --refuse` has refused').action(
    (wanted: string | undefined, flags: Flags) => allow(wanted, flags, io),
  );
  finishAdmin(allowCommand, 'gaios machine allow Wallet --secret-file secret');
};

const skip = async (wanted: string | undefined, flags: Flags, io: CliIo): Promise<void> => {
  if (flags.instance !== undefined && flags.acceptLoss !== true)
    throw usageError('--instance names the entry whose loss you accept, so it needs --accept-loss');
  const chosen = await choose(wanted, flags, io);
  const stalls = named(stallsIn(chosen, flags), flags);
  // Without --instance, a loss is accepted only if there is no doubt which entry is meant.
  const isClear = flags.instance !== undefined || (stalls.length === 1 && stalls[0]?.isOnlyEntry === true);
  const results: Done[] = [];
  for (const stall of stalls) {
    const { groupIdx } = stall;
    try {
      const result = await skipAt(stall, flags.acceptLoss === true && isClear, flags, io);
      if (result.outcome !== 'none') results.push({ groupIdx, ...result });
    } catch (error) {
      if (!(error instanceof CliError) || error.exit === 'usage' || io.signal.aborted) throw error;
      results.push({ groupIdx, error: { code: error.code, message: error.message } });
    }
  }
  const none = `No node that answered has given up a handler. Nothing was changed.\n${gapsText(chosen)}`;
  const lines = results.flatMap((each) => linesOf(each, flags)).map((line) => `${printable(line)}\n`);
  io.out(flags.json ? jsonLine({ groups: results }) : lines.join('') || none);
  if (results.some((each) => 'error' in each || each.outcome === 'at-risk'))
    throw new CliError('', { exit: 'told' });
};

const skipAt = (stall: Stall, acceptsLoss: boolean, flags: Flags, io: CliIo): Promise<SkipResult> => {
  const { groupIdx, smId, entry, nodes } = stall;
  const { refuse = false, retry = false, timeout: timeoutMs } = flags;
  const fields = {
    machine: smId,
    group: groupIdx,
    refuse,
    acceptLoss: acceptsLoss && entry,
    retry,
    timeoutMs,
  };
  const clients = nodes.map(({ client }) => client);
  return askFirst(clients, (client) =>
    client.post('/machine/skip', fields, { signal: io.signal, timeoutMs }),
  );
};

/** Selects the one stall that --instance names, or all stalls without that flag. @throws CliError */
const named = (stalls: readonly Stall[], { instance }: Flags): readonly Stall[] => {
  if (instance === undefined || stalls.length === 0) return stalls;
  const wanted = entryText(instance);
  const found = stalls.filter(({ entry }) => entryText(entry) === wanted);
  if (found.length === 1) return found;
  if (found.length > 1) throw usageError(`several groups are stalled at instance ${wanted}: add --group`);
  const now = stalls.map(
    ({ groupIdx, entry }) => `group ${groupIdx} is stalled at instance ${entryText(entry)}`,
  );
  throw new CliError(
    `${now.join(', and ')}, not at ${wanted}. Nothing was changed. To see what is at risk now, run the command without --accept-loss and --instance`,
  );
};

const stallsIn = ({ cluster, machines }: Chosen, { group }: Flags): Stall[] => {
  const all = cluster.nodes
    .flatMap(({ client, status }) => givenUpIn(status).map((handler) => ({ client, ...handler })))
    .filter(
      ({ groupIdx, smId }) => (group ?? groupIdx) === groupIdx && machines.some((each) => each.smId === smId),
    )
    .toSorted(
      (a, b) =>
        a.groupIdx - b.groupIdx || b.instanceId - a.instanceId || (b.batchIndex ?? 0) - (a.batchIndex ?? 0),
    );
  return grouped(all, ({ groupIdx }) => `${groupIdx}`).map((some) => {
    const [{ groupIdx, smId, instanceId, batchIndex = 0 }] = some;
    const nodes = some.filter(
      (each) => each.instanceId === instanceId && (each.batchIndex ?? 0) === batchIndex,
    );
    return {
      groupIdx,
      smId,
      entry: { instanceId, batchIndex },
      nodes,
      isOnlyEntry: nodes.length === some.length,
    };
  });
};

const linesOf = (done: Done, { refuse }: Flags): string[] => {
  const group = `Group ${done.groupIdx}`;
  if ('error' in done) return [`${group}: ${done.error.message}`];
  const { outcome, handlers } = done;
  const what = handlers.map(handlerText).join(', and ');
  const risks = done.risks.map((risk) => `  ${risk}`);
  if (outcome === 'loaded')
    return [
      `${group}: nothing was skipped, because a member has finished ${what}. The stalled members now load its state.`,
    ];
  if (outcome === 'retried')
    return [
      `${group}: ${what} runs once more. After a stack overflow in memory, a node has to be restarted for that.`,
    ];
  if (outcome === 'at-risk')
    return [
      `${group}: nothing was changed. A caller may have been told that ${what} has succeeded:`,
      ...risks,
      'If a member is down or busy, repeat the command when it is back. Other risks remain however long you wait.',
      `To skip this handler all the same, and lose what it may have done, use --group ${done.groupIdx} --accept-loss --instance ${entryText(handlers[0] as Entry)}`,
    ];
  const isBackground = handlers.some(({ kind }) => kind === 'timer' || kind === 'continuation');
  return [
    `${group}: skipped ${what}.${isBackground ? ' See `gaios machine dead-letters`.' : ''}`,
    ...(refuse ? ['Its further calls fail until the next release, or until `gaios machine allow`.'] : []),
    ...(risks.length === 0 ? [] : ['A caller may have been told that it has succeeded:', ...risks]),
  ];
};

const allow = async (wanted: string | undefined, flags: Flags, io: CliIo): Promise<void> => {
  const chosen = await choose(wanted, flags, io);
  checkAllKnown(chosen);
  const refusing = chosen.cluster.nodes
    .flatMap(({ status }) => refusedIn(status))
    .filter(({ groupIdx, smId }) =>
      chosen.machines.some((each) => each.smId === smId && each.groups.includes(groupIdx)),
    );
  const results = [];
  for (const [{ groupIdx, smId, machine }] of grouped(refusing, (each) => `${each.groupIdx}/${each.smId}`)) {
    const fields = { machine: smId, group: groupIdx, timeoutMs: flags.timeout };
    const { allowed } = await askFirst(clientsFor(chosen.cluster, smId, groupIdx), (client) =>
      client.post('/machine/allow', fields, { signal: io.signal, timeoutMs: flags.timeout }),
    );
    results.push(...allowed.map((name) => ({ groupIdx, smId, machine, name })));
  }
  const lines = byMember(results, (member, groups) => `${printable(member)} runs again in ${groups}.\n`);
  io.out(
    flags.json
      ? jsonLine({ allowed: results })
      : lines.join('') || 'No handler is refused. Nothing was changed.\n',
  );
};
