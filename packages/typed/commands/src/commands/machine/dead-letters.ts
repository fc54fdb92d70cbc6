/** `gaios machine dead-letters|retry|drop` (docs/typed/failures.md). A dead letter is named as `group/id`. */

import { InvalidArgumentError } from 'commander';
import { decodeState } from '@gaios/codec';
import type { DeadLettersResult } from '@gaios/machine';
import { printable } from '@gaios/sm-base';
import type { MachineSummary, WireDeadLetter } from '@gaios/operations/internal';
import { faithfulJson, lineOf } from '@gaios/backups/restore/internal';
import {
  CliError,
  counted,
  groupIdx as parseGroup,
  integer,
  jsonLine,
  table,
  timeoutOption,
  timeText,
  usageError,
  type CliIo,
  type Register,
} from '@gaios/cli-base/calls/internal';
import {
  askFirst,
  checkAllKnown,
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

interface ListFlags extends MachineFlags {
  readonly limit: number;
}

interface SettleFlags extends MachineFlags, TimedFlags {
  readonly all?: true;
  readonly yes?: true;
}

interface LetterId {
  readonly groupIdx: number;
  readonly id: number;
}

type Letter = LetterId &
  Omit<WireDeadLetter, 'payload' | 'outcome'> & { readonly payload?: unknown; readonly outcome?: unknown };

/** The most that a node lists, retries or drops at once. */
const PAGE = 1_000;
const SETTLE_MS = 30_000;

const idText = ({ groupIdx, id }: LetterId): string => `${groupIdx}/${id}`;

const addId = (text: string, before: readonly LetterId[] = []): LetterId[] => {
  const [, group, id] = /^(\d{1,5})\/([1-9]\d{0,14})$/.exec(text) ?? [];
  if (id === undefined)
    throw new InvalidArgumentError(
      'It must be group/number, such as 0/7, as `gaios machine dead-letters` shows it.',
    );
  return [...before, { groupIdx: Number(group), id: Number(id) }];
};

export const registerDeadLetters: Register = (family, io) => {
  const list = family
    .command('dead-letters')
    .description('list the failed timers and continuations that wait for your decision')
    .argument('[machine]', "the machine's class name or id (default: all machines)")
    .option('--group <index>', 'only this group', parseGroup)
    .option('--limit <count>', 'maximum number of dead letters to list', integer(1, 1_000_000), 100)
    .action((wanted: string | undefined, flags: ListFlags) => showLetters(wanted, flags, io));
  finishAdmin(list, 'gaios machine dead-letters Orders --secret-file secret');
  const descriptions = {
    retry: 'run the handlers of dead letters again',
    drop: 'delete dead letters permanently',
  };
  for (const action of ['retry', 'drop'] as const) {
    const command = family
      .command(action)
      .description(descriptions[action])
      .argument('<machine>', "the machine's class name or id")
      .argument('[letters...]', 'as `dead-letters` names them', addId)
      .option('--all', 'all dead letters of the machine')
      .option('--group <index>', 'with --all: only this group', parseGroup)
      .addOption(timeoutOption('time limit for each request', SETTLE_MS))
      .action((wanted: string, named: readonly LetterId[], flags: SettleFlags) =>
        settle({ action, wanted, named }, flags, io),
      );
    if (action === 'drop') command.option('--yes', 'confirm --all');
    finishAdmin(
      command,
      `gaios machine ${action} Orders 0/7 3/12`,
      `gaios machine ${action} Orders --all${action === 'drop' ? ' --yes' : ''}`,
    );
  }
};

const showLetters = async (wanted: string | undefined, flags: ListFlags, io: CliIo): Promise<void> => {
  const chosen = await choose(wanted, flags, io);
  const letters: (Letter & { readonly machine: string; readonly smId: number })[] = [];
  for (const machine of chosen.machines)
    for (const letter of await lettersOf(chosen, machine, {
      limit: flags.limit - letters.length,
      withValues: true,
    }))
      letters.push({ machine: machine.name, smId: machine.smId, ...letter });
  const counts = chosen.machines.reduce((sum, each) => sum + each.counts.deadLetters, 0);
  const total = letters.length < flags.limit ? letters.length : Math.max(counts, letters.length);
  const { unknownGroups } = chosen;
  if (flags.json) return io.out(`${faithfulJson({ deadLetters: letters, total, unknownGroups })}\n`);
  const rows = letters.map((each) => [
    each.machine,
    idText(each),
    timeText(each.failedMs),
    each.kind,
    each.name,
    ...(each.key === undefined ? ['hidden', 'hidden'] : [lineOf(each.key), valuesText(each)]),
  ]);
  const remarks = [
    total > letters.length ? `These are ${letters.length} of ${total}. --limit shows more.\n` : '',
    letters.some(({ key }) => key === undefined) ? `Keys and payloads ${VALUES_HIDDEN}` : '',
    gapsText(chosen),
  ].join('');
  const head = ['machine', 'letter', 'failed', 'kind', 'handler', 'key', 'payload'];
  io.out(
    `${rows.length === 0 ? 'There are no dead letters.\n' : table(head, rows)}${remarks && `\n${remarks}`}`,
  );
};

const valuesText = (letter: Letter): string =>
  `${lineOf(letter.payload)}${'outcome' in letter ? `, outcome ${lineOf(letter.outcome)}` : ''}`;

/** Fetches a machine's dead letters, with their values if those are wanted and the node shows them. */
const lettersOf = async (
  { cluster }: Chosen,
  { smId, withDeadLetters }: MachineSummary,
  { limit, withValues }: { readonly limit: number; readonly withValues: boolean },
): Promise<Letter[]> => {
  const letters: Letter[] = [];
  for (const groupIdx of withDeadLetters) {
    for (let after = 0; letters.length < limit;) {
      const count = Math.min(PAGE, limit - letters.length);
      const query = `machine=${smId}&group=${groupIdx}&after=${after}&limit=${count}`;
      const { deadLetters } = await askFirst(
        clientsFor(cluster, smId, groupIdx),
        async (client) =>
          (withValues ? await client.getValues('/machine/dead-letters/values', { query }) : undefined) ??
          client.get('/machine/dead-letters', { query }),
      );
      letters.push(...deadLetters.map((each) => decodedLetter(groupIdx, each)));
      if (deadLetters.length < count) break;
      after = deadLetters.at(-1)!.id;
    }
  }
  return letters;
};

const decodedLetter = (groupIdx: number, { payload, outcome, ...fields }: WireDeadLetter): Letter => ({
  groupIdx,
  ...fields,
  ...(payload !== undefined && { payload: decodeState(Buffer.from(payload, 'base64')) }),
  ...(outcome !== undefined && { outcome: decodeState(Buffer.from(outcome, 'base64')) }),
});

interface Settling {
  readonly action: 'retry' | 'drop';
  readonly wanted: string;
  readonly named: readonly LetterId[];
}

/** `missing`: there is no such dead letter. */
type Settled = Record<keyof DeadLettersResult | 'missing', LetterId[]>;

const settle = async ({ action, wanted, named }: Settling, flags: SettleFlags, io: CliIo): Promise<void> => {
  if ((named.length === 0) === (flags.all === undefined))
    throw usageError('either name dead letters, or add --all');
  if (flags.group !== undefined && flags.all === undefined) throw usageError('--group needs --all');
  if (action === 'drop' && flags.all && flags.yes === undefined)
    throw usageError('this deletes all of these dead letters permanently: add --yes if you mean it');
  const chosen = await choose(wanted, flags, io);
  const [machine, other] = chosen.machines as [MachineSummary, MachineSummary?];
  if (other !== undefined)
    throw usageError(
      printable(
        `${wanted} names several machines: ${chosen.machines.map(({ name, smId }) => `${name} (${smId})`).join(', ')}`,
      ),
    );
  if (flags.all) checkAllKnown(chosen);
  // The list is read first, so that what fails from now on is left alone.
  const all = flags.all ? await lettersOf(chosen, machine, { limit: Infinity, withValues: false }) : named;
  const stray = all.find(({ groupIdx }) => !machine.groups.includes(groupIdx));
  if (stray !== undefined)
    throw new CliError(printable(`no node that answered serves ${machine.name} in group ${stray.groupIdx}`));
  const settled: Settled = { removed: [], failed: [], missing: [] };
  for (const groupIdx of new Set(all.map((each) => each.groupIdx))) {
    const own = [...new Set(all.filter((each) => each.groupIdx === groupIdx).map(({ id }) => id))];
    for (let at = 0; at < own.length; at += PAGE) {
      const ids = own.slice(at, at + PAGE);
      const fields = { machine: machine.smId, group: groupIdx, ids, timeoutMs: flags.timeout };
      const { removed, failed } = await askFirst(
        clientsFor(chosen.cluster, machine.smId, groupIdx),
        (client) =>
          client.post(`/machine/${action}`, fields, { signal: io.signal, timeoutMs: flags.timeout }),
      );
      const fateOf = (id: number): keyof Settled =>
        removed.includes(id) ? 'removed' : failed.includes(id) ? 'failed' : 'missing';
      for (const id of ids) settled[fateOf(id)].push({ groupIdx, id });
    }
  }
  io.out(flags.json ? jsonLine(settled) : settledText(action, machine, settled));
  if (settled.failed.length + settled.missing.length > 0) throw new CliError('', { exit: 'told' });
};

const SHOWN_MAX = 20;

const idsText = (ids: readonly LetterId[]): string =>
  `${ids.slice(0, SHOWN_MAX).map(idText).join(' ')}${ids.length > SHOWN_MAX ? ' …' : ''}`;

const settledText = (
  action: Settling['action'],
  machine: MachineSummary,
  { removed, failed, missing }: Settled,
): string =>
  [
    `${action === 'drop' ? 'Dropped' : 'Retried'} ${counted(removed.length, 'dead letter')}${action === 'drop' ? '' : ' with success'}.\n`,
    failed.length === 0
      ? ''
      : `Failed again, and kept: ${idsText(failed)}. ${commandFor('failures', machine)} says why.\n`,
    missing.length === 0 ? '' : `Not found: ${idsText(missing)}.\n`,
  ].join('');
