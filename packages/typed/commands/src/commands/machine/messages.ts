/**
 * `gaios machine messages` (docs/typed/messages.md). The channel from a machine to one receiver is named as
 * `sender's group/receiver's group/receiver's id`.
 */

import { InvalidArgumentError, Option } from 'commander';
import { decodeState } from '@gaios/codec';
import type { MachineStatus, StoppedChannel, StuckChannel } from '@gaios/machine';
import { printable } from '@gaios/sm-base';
import type { MachineSummary, WireMessage } from '@gaios/operations/internal';
import { faithfulJson, lineOf } from '@gaios/backups/restore/internal';
import {
  CliError,
  counted,
  groupIdx as parseGroup,
  integer,
  jsonLine,
  table,
  timeoutOption,
  usageError,
  type CliIo,
  type Register,
} from '@gaios/cli-base/calls/internal';
import {
  askFirst,
  choose,
  clientsFor,
  commandFor,
  finishAdmin,
  gapsText,
  VALUES_HIDDEN,
  type Chosen,
  type MachineFlags,
  type TimedFlags,
} from '@gaios/cli-base/tools/internal';

interface ChannelId {
  readonly group: number;
  readonly toGroup: number;
  readonly toMachine: number;
}

interface Flags extends MachineFlags, TimedFlags {
  readonly limit: number;
  readonly resend?: ChannelId;
  readonly giveUp?: ChannelId;
}

type Named<T> = ChannelId & { readonly machine: string; readonly smId: number } & Omit<
    T,
    'groupIdx' | 'smId'
  >;
type Stopped = Named<StoppedChannel> & {
  readonly messages: readonly (Omit<WireMessage, 'payload'> & { readonly payload?: unknown })[];
};

const RESUME_MS = 30_000;

const channelText = ({ group, toGroup, toMachine }: ChannelId): string => `${group}/${toGroup}/${toMachine}`;

const parseChannel = (text: string): ChannelId => {
  const [, group, toGroup, toMachine] = /^(\d{1,5})\/(\d{1,5})\/(\d{1,10})$/.exec(text) ?? [];
  if (toMachine === undefined)
    throw new InvalidArgumentError(
      'It must be a channel as `gaios machine messages` shows it, such as 0/3/1.',
    );
  return { group: Number(group), toGroup: Number(toGroup), toMachine: Number(toMachine) };
};

export const registerMessages: Register = (family, io) => {
  const decision = (flags: string, description: string): Option =>
    new Option(flags, description).argParser(parseChannel);
  const command = family
    .command('messages')
    .description('show the messages that are stuck or in doubt, and resume stopped channels')
    .argument('[machine]', "the sender's class name or id (default: all machines)")
    .option('--group <index>', 'only the messages from this group', parseGroup)
    .option(
      '--limit <count>',
      'maximum number of messages to list for each channel',
      integer(1, 1_000_000),
      20,
    )
    .addOption(
      decision(
        '--resend <channel>',
        "deliver the channel's messages that are in doubt; they may be executed a second time",
      ).conflicts('giveUp'),
    )
    .addOption(
      decision(
        '--give-up <channel>',
        'end the channel\'s messages that are in doubt with the outcome "unknown"',
      ),
    )
    .addOption(timeoutOption('time limit for --resend and --give-up', RESUME_MS))
    .action((wanted: string | undefined, flags: Flags) => {
      const channel = flags.resend ?? flags.giveUp;
      return channel === undefined ? show(wanted, flags, io) : resume(wanted, channel, flags, io);
    });
  finishAdmin(
    command,
    'gaios machine messages --secret-file secret',
    'gaios machine messages Wallet --give-up 0/3/1 --secret-file secret',
  );
};

const show = async (wanted: string | undefined, flags: Flags, io: CliIo): Promise<void> => {
  const chosen = await choose(wanted, flags, io);
  const stuck: Named<StuckChannel>[] = [];
  const stopped: Stopped[] = [];
  const texts: string[] = [];
  for (const machine of chosen.machines) {
    for (const group of machine.withStuckMessages) {
      const { stuckChannels = [] } =
        statusesOf(chosen, machine, group).find((each) => each.stuckChannels) ?? {};
      stuck.push(...stuckChannels.map((each) => named(machine, group, each)));
    }
    for (const group of machine.withStoppedMessages) {
      for (const each of statusesOf(chosen, machine, group)[0]?.stoppedChannels ?? []) {
        const channel = named(machine, group, each);
        stopped.push({ ...channel, messages: await inDoubt(chosen, channel, flags.limit) });
        texts.push(stoppedText(stopped.at(-1)!));
      }
    }
  }
  const waiting = chosen.machines.reduce((sum, { counts }) => sum + counts.messages, 0);
  const { unknownGroups } = chosen;
  if (flags.json) return io.out(`${faithfulJson({ waiting, stuck, stopped, unknownGroups })}\n`);
  const isHidden = stopped.some(({ messages }) => messages.some((each) => !('payload' in each)));
  const isWell = stuck.length + stopped.length === 0;
  const parts = [
    `${counted(waiting, 'message')} under way.${isWell ? ' None is stuck or in doubt.' : ''}\n`,
    stuckText(stuck),
    ...texts,
    isHidden ? `Payloads ${VALUES_HIDDEN}` : '',
    gapsText(chosen),
  ];
  io.out(parts.filter((part) => part !== '').join('\n'));
};

/** The status of each replica of a machine. The replica that has executed most comes first. */
const statusesOf = ({ cluster }: Chosen, { smId }: MachineSummary, groupIdx: number): MachineStatus[] =>
  cluster.nodes
    .flatMap(({ status }) => status.groups.filter((group) => group.groupIdx === groupIdx))
    .toSorted((a, b) => b.executedUpTo - a.executedUpTo)
    .flatMap(({ machines = [] }) => machines.filter((each) => each.smId === smId));

const named = <T extends StuckChannel | StoppedChannel>(
  { name: machine, smId }: MachineSummary,
  group: number,
  { groupIdx: toGroup, smId: toMachine, ...fields }: T,
): Named<T> => ({ machine, smId, group, toGroup, toMachine, ...fields });

/** Fetches the messages of a stopped channel that are in doubt, with their payloads if the node shows them. */
const inDoubt = async (
  { cluster }: Chosen,
  { smId, group, toGroup, toMachine }: Named<StoppedChannel>,
  limit: number,
): Promise<Stopped['messages']> => {
  const query = `machine=${smId}&group=${group}&toMachine=${toMachine}&toGroup=${toGroup}&limit=${limit}`;
  const { messages } = await askFirst(
    clientsFor(cluster, smId, group),
    async (client) =>
      (await client.getValues('/machine/messages/values', { query })) ??
      client.get('/machine/messages', { query }),
  );
  return messages.map(({ payload, ...fields }) => ({
    ...fields,
    ...(payload !== undefined && { payload: decodeState(Buffer.from(payload, 'base64')) }),
  }));
};

const stuckText = (stuck: readonly Named<StuckChannel>[]): string => {
  if (stuck.length === 0) return '';
  const rows = stuck.map((each) => [
    each.machine,
    each.group,
    each.toGroup,
    each.toMachine,
    each.waiting,
    each.code,
  ]);
  return (
    'These have waited for more than 30 seconds:\n' +
    table(['machine', 'group', 'to group', 'to machine', 'messages', 'error'], rows) +
    'They are delivered automatically once the receiver serves and has the code of the sender. See `gaios status`.\n'
  );
};

const stoppedText = (channel: Stopped): string => {
  const {
    machine: name,
    smId,
    group,
    toGroup,
    toMachine,
    concluded,
    received,
    inDoubt: count,
    messages,
  } = channel;
  const rows = messages.map((each) => [each.name, 'payload' in each ? lineOf(each.payload) : 'hidden']);
  const decide = (flag: string): string =>
    commandFor('messages', { name, smId }).replace(/`$/, ` ${flag} ${channelText(channel)}\``);
  const loss =
    received < concluded
      ? `The receiver has lost ${counted(concluded - received, 'message')} that the sender considers delivered.`
      : 'The receiver has executed messages that the sender has forgotten or still holds.';
  return [
    `${printable(`Messages from ${name} in group ${group} to machine ${toMachine} in group ${toGroup} have stopped.`)}\n`,
    `The sender has the outcomes of ${concluded}, and the receiver has received ${received}. ${loss}\n`,
    `In doubt: ${counted(count, 'message')}${count > rows.length ? `. These are the first ${rows.length}; --limit shows more` : ''}.\n`,
    table(['message', 'payload'], rows),
    'Correct your data with commands, and then decide:\n',
    `  ${decide('--resend')} delivers them. They may be executed a second time.\n`,
    `  ${decide('--give-up')} ends them with the outcome "unknown".\n`,
  ].join('');
};

const resume = async (
  wanted: string | undefined,
  channel: ChannelId,
  flags: Flags,
  io: CliIo,
): Promise<void> => {
  if (wanted === undefined) throw usageError('name the machine that sent the messages');
  const chosen = await choose(wanted, { ...flags, group: channel.group }, io);
  const { smId } = chosen.machines[0]!;
  const resend = flags.resend !== undefined;
  const fields = { machine: smId, ...channel, resend, timeoutMs: flags.timeout };
  const options = { signal: io.signal, timeoutMs: flags.timeout };
  const { wasStopped } = await askFirst(clientsFor(chosen.cluster, smId, channel.group), (client) =>
    client.post('/machine/resume', fields, options),
  );
  if (!wasStopped)
    throw new CliError(
      `the channel ${channelText(channel)} is not stopped. \`gaios machine messages\` lists the stopped channels`,
    );
  const fate = resend ? 'are being delivered' : 'have ended as "unknown"';
  io.out(
    flags.json
      ? jsonLine({ wasStopped })
      : `The channel ${channelText(channel)} has resumed. The messages in doubt ${fate}.\n`,
  );
};
