/** `gaios slots`: shows where the keys of a `StateMachine` are, and moves them between groups (docs/reference/slots.md). */

import { CONFLICT_ADVICE, conflictLines } from '@gaios/engine/internal';
import { slotOfKey } from '@gaios/machine/caller';
import type { AnswerOf } from '@gaios/operations/internal';
import type { SlotMove } from '@gaios/services/internal';
import { Option, type Command } from 'commander';
import { ableFirst, askFirst } from '../admin/ask.ts';
import type { AdminClient } from '../admin/client.ts';
import { clientsOf, finishAdmin, type TimedFlags } from '../admin/options.ts';
import { jsonLine, type Register } from '../command.ts';
import { CliError, usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { groupIdx, integer, repeated, seconds, timeoutOption } from '../parse.ts';
import { table } from '../table.ts';

interface Flags extends TimedFlags {
  readonly machine?: number;
  readonly key?: string;
  /** ms. */
  readonly pause?: number;
}

type Report = AnswerOf<'/slots'>;

/** Enough to create a group, or to wait for an election and then copy a slot. */
const STEP_MS = 60_000;
/** The least time between two lines of progress on a terminal, and in a log, ms. */
const SAY_EVERY_MS = { terminal: 1_000, log: 10_000 };

const slotNumber = integer(0, 2 ** 24 - 1);

const pauseOption = (): Option =>
  new Option(
    '--pause <seconds>',
    "how long a slot's writes may wait for its copy; then it stays (default: 5)",
  ).argParser(seconds);

const finish = (command: Command, timeout: string, ...examples: readonly string[]): Command =>
  finishAdmin(
    command
      .option('--machine <smId>', 'id of the state machine, if several have slots', integer(1, 99_999_999))
      .addOption(timeoutOption(timeout, STEP_MS)),
    ...examples,
  );

const ask = async <T>(flags: Flags, io: CliIo, request: (client: AdminClient) => Promise<T>): Promise<T> =>
  askFirst(ableFirst(await clientsOf(flags, io)), request);

const reportOf = (flags: Flags, io: CliIo): Promise<Report> => {
  const { machine, timeout } = flags;
  const query = `timeoutMs=${timeout}${machine === undefined ? '' : `&machine=${machine}`}`;
  return ask(flags, io, (client) => client.get('/slots', { query, timeout: 3 * timeout, signal: io.signal }));
};

/** The time of a move includes its pause. */
const limitsOf = ({ machine, timeout, pause }: Flags) => ({
  machine,
  pauseMs: pause,
  timeoutMs: Math.ceil(timeout + (pause ?? 0)),
});

export const registerSlots: Register = (parent, io) => {
  const slots = parent.command('slots').description('move the keys of a StateMachine between groups');
  for (const register of [registerShow, registerMove, registerSpread, registerAssign]) register(slots, io);
};

const registerShow: Register = (parent, io) => {
  const command = parent
    .command('show')
    .description('show how many slots each group owns, and its load; fail if a slot has two owners or none')
    .option('--key <key>', 'show only the slot of this key, and its group')
    .addOption(
      new Option('--slot <number>', 'show only the group of this slot')
        .argParser(slotNumber)
        .conflicts('key'),
    )
    .action(async (flags: Flags & { readonly slot?: number }) => {
      const report = await reportOf(flags, io);
      const slot = flags.key === undefined ? flags.slot : slotOfKey(flags.key, report.staticGroups);
      const conflicts = report.conflicts.filter((each) => each.slot === (slot ?? each.slot));
      const owner = report.groups.find(({ slots }) => slot !== undefined && slots.includes(slot))?.groupIdx;
      if (slot === undefined) io.out(flags.json ? jsonLine(report) : reportText(report));
      else if (owner === undefined && conflicts.length === 0)
        throw usageError(`machine ${report.smId} has no slot ${slot}`);
      else if (flags.json) io.out(jsonLine({ smId: report.smId, slot, groupIdx: owner, conflicts }));
      else if (conflicts.length === 0) io.out(`Slot ${slot} is in group ${owner}.\n`);
      if (conflicts.length === 0) return;
      if (!flags.json) io.err(`error: ${conflictLines(conflicts).join(';\n')}.\n${CONFLICT_ADVICE}.\n`);
      throw new CliError('', { exit: 'told' });
    });
  finish(command, 'time limit', 'gaios slots show --admin 127.0.0.1:7201', 'gaios slots show --key photos');
};

const reportText = ({ groups, moves }: Report): string => {
  const count = (group: number, end: 'from' | 'to'): number | undefined =>
    moves.filter((move) => move[end] === group).length || undefined;
  return table(
    ['group', 'slots', 'writes/s', 'arriving', 'leaving'],
    groups.map(({ groupIdx: group, slots, writesPerSecond }) => [
      group,
      slots.length,
      writesPerSecond && Math.ceil(writesPerSecond),
      count(group, 'to'),
      count(group, 'from'),
    ]),
  );
};

const registerMove: Register = (parent, io) => {
  const command = parent
    .command('move')
    .description('move one slot to another group')
    .argument('[slot]', 'number of the slot', slotNumber)
    .option('--key <key>', 'move the slot of this key instead')
    .requiredOption('--to <group>', 'index of the group, which must exist', groupIdx)
    .addOption(pauseOption())
    .action(async (named: number | undefined, flags: Flags & { readonly to: number }) => {
      const { key, to } = flags;
      if ((named === undefined) === (key === undefined)) throw usageError('name either a slot or a --key');
      const slot = named ?? slotOfKey(key as string, (await reportOf(flags, io)).staticGroups);
      const fields = { ...limitsOf(flags), slot, to };
      const answer = await ask(flags, io, (client) =>
        client.post('/slots/move', fields, { signal: io.signal, timeoutMs: fields.timeoutMs }),
      );
      io.out(flags.json ? jsonLine(answer) : `Slot ${slot} is in group ${to}.\n`);
    });
  finish(
    command,
    'time limit, besides the pause',
    'gaios slots move 17 --to 5',
    'gaios slots move --key photos --to 5 --pause 20',
  );
};

const registerSpread: Register = (parent, io) => {
  const command = parent
    .command('spread')
    .description('give the first groups equal shares of the slots; you can interrupt it, and run it again')
    .requiredOption(
      '--groups <count>',
      'number of groups; those that do not exist are created',
      integer(1, 65_536),
    )
    .option('--plan', 'show the moves without making them')
    .option('--concurrency <count>', 'number of slots to move at a time (default: 4)', integer(1, 64))
    .addOption(pauseOption())
    .action(
      async (
        flags: Flags & { readonly groups: number; readonly plan?: true; readonly concurrency?: number },
      ) => {
        const { groups, plan, concurrency, json } = flags;
        const fields = { ...limitsOf(flags), groups, plan, concurrency };
        let saidMs = -Infinity;
        const onProgress = (event: unknown): void => {
          const { moved, total } = event as { readonly moved: number; readonly total: number };
          if (json || performance.now() < saidMs + SAY_EVERY_MS[io.isTerminal ? 'terminal' : 'log']) return;
          saidMs = performance.now();
          io.err(`moved ${moved} of ${total} slots\n`);
        };
        // The node says nothing while it creates the groups.
        const options = {
          signal: io.signal,
          timeoutMs: Math.min(2 ** 30, fields.timeoutMs * (groups + 2)),
          onProgress,
        };
        const answer = await ask(flags, io, (client) => client.post('/slots/spread', fields, options));
        const { length } = answer.moves;
        if (json) io.out(jsonLine(answer));
        else if (length === 0) io.out(`The slots are spread over ${groups} groups already.\n`);
        else if (plan) io.out(`${planText(answer.moves)}\n${length} slots would move.\n`);
        else io.out(`Moved ${length} slots. They are now spread over ${groups} groups.\n`);
      },
    );
  finish(
    command,
    'time limit for each slot, besides the pause',
    'gaios slots spread --groups 16 --plan',
    'gaios slots spread --groups 16',
  );
};

const planText = (moves: readonly SlotMove[]): string => {
  const rows = new Map<string, [from: number, to: number, slots: number]>();
  for (const { from, to } of moves)
    rows.set(`${from} ${to}`, [from, to, (rows.get(`${from} ${to}`)?.[2] ?? 0) + 1]);
  return table(['from group', 'to group', 'slots'], [...rows.values()]);
};

const registerAssign: Register = (parent, io) => {
  const command = parent
    .command('assign')
    .description(
      'after a repair or a partial restore, choose the owner of slots that have two owners or none',
    )
    .argument('<slots...>', 'numbers of the slots', repeated(slotNumber))
    .requiredOption('--to <group>', 'index of the group that keeps what it has of them', groupIdx)
    .requiredOption('--delete-others', 'confirm that all other groups delete what they have of them')
    .action(async (slots: readonly number[], flags: Flags & { readonly to: number }) => {
      const { machine, to, timeout: timeoutMs } = flags;
      const clients = ableFirst(await clientsOf(flags, io));
      for (const slot of slots) {
        await askFirst(clients, (client) =>
          client.post('/slots/assign', { machine, slot, to, timeoutMs }, { signal: io.signal, timeoutMs }),
        );
        if (!flags.json) io.out(`Slot ${slot} is in group ${to}.\n`);
      }
      if (flags.json) io.out(jsonLine({ slots, groupIdx: to }));
    });
  finish(command, 'time limit for each slot', 'gaios slots assign 17 21 --to 5 --delete-others');
};
