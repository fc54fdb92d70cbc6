/** `gaios slots`: shows where the keys of a `StateMachine` are, and moves them between groups (docs/reference/slots.md). */

import { bytesText, conflictLines } from '@gaios/engine/internal';
import { CONFLICT_ADVICE, counted, ranges } from '@gaios/sm-base/internal';
import { slotOfKey } from '@gaios/handles/internal';
import { quantity } from '@gaios/operations/client/internal';
import type { AnswerOf } from '@gaios/operations/internal';
import type { LeftSlot, MoveOptions, SlotMove } from '@gaios/services/internal';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { ableFirst, askFirst } from '../admin/ask.ts';
import type { AdminClient, PostOptions } from '../admin/client.ts';
import { clientsOf, finishAdmin, type TimedFlags } from '../admin/options.ts';
import { jsonLine, type Register } from '../command.ts';
import { CliError, CutOffError, usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { groupIdx, integer, repeated, seconds, timeoutOption } from '../parse.ts';
import { table } from '../table.ts';

interface Flags extends TimedFlags {
  readonly machine?: number;
  readonly key?: string;
  /** ms. */
  readonly pause?: number;
  readonly maxBytesPerSecond?: number;
}

interface SpreadFlags extends Flags {
  readonly groups: number;
  readonly plan?: true;
  readonly concurrency?: number;
  readonly ignorePins?: true;
}

type Report = AnswerOf<'/slots'>;
type Wait = Parameters<NonNullable<MoveOptions['onWait']>>[0];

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

const size = (text: string): number => {
  try {
    const bytes = quantity('bytes', text);
    if (Number.isSafeInteger(bytes) && bytes > 0) return bytes;
  } catch {}
  throw new InvalidArgumentError('It must be a size of at least one byte, such as 4096, 200KiB or 10MB.');
};

const rateOption = (): Option =>
  new Option(
    '--max-bytes-per-second <size>',
    'limit for the copying, such as 10MB (default: none)',
  ).argParser(size);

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
const limitsOf = ({ machine, timeout, pause, maxBytesPerSecond }: Flags) => ({
  machine,
  pauseMs: pause,
  maxBytesPerSecond,
  timeoutMs: Math.ceil(timeout + (pause ?? 0)),
});

/** A long copy reports nothing. So the node is asked for signs of life, and its timeout limits only the time without progress. */
const patiently = ({ signal }: CliIo, timeoutMs: number): PostOptions => ({
  signal,
  timeoutMs,
  onUnderWay: () => {},
  byProgress: true,
});

/** Adds `advice` to a failure, unless the command line itself is wrong. */
const advising =
  (advice: string) =>
  (error: unknown): never => {
    if (!(error instanceof CliError) || error.exit === 'usage' || error.code === 'INVALID_ARGUMENT')
      throw error;
    const { exit, code, facts, outcome } = error;
    const what = error instanceof CutOffError ? error.what : error.message.replace(/\.$/, '');
    throw new CliError(`${what}. ${advice}`, {
      exit,
      facts,
      cause: error,
      ...(code && { code }),
      ...(outcome && { outcome }),
    });
  };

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
    .description('move one slot to another group, where a spread leaves it')
    .argument('[slot]', 'number of the slot', slotNumber)
    .option('--key <key>', 'move the slot of this key instead')
    .requiredOption('--to <group>', 'index of the group, which must exist', groupIdx)
    .addOption(pauseOption())
    .addOption(rateOption())
    .action(async (named: number | undefined, flags: Flags & { readonly to: number }) => {
      const { key, to } = flags;
      if ((named === undefined) === (key === undefined)) throw usageError('name either a slot or a --key');
      const slot = named ?? slotOfKey(key as string, (await reportOf(flags, io)).staticGroups);
      const fields = { ...limitsOf(flags), slot, to };
      const options = {
        ...patiently(io, fields.timeoutMs),
        ...(!flags.json && { onProgress: progressTo(io) }),
      };
      const answer = await ask(flags, io, (client) => client.post('/slots/move', fields, options)).catch(
        (error: unknown) =>
          error instanceof CutOffError || (error instanceof CliError && error.outcome === 'unknown')
            ? advising('A move that has begun ends by itself. Run the same command again to wait for it')(
                error,
              )
            : Promise.reject(error),
      );
      io.out(flags.json ? jsonLine(answer) : `Slot ${slot} is in group ${to}.\n`);
    });
  finish(
    command,
    'time limit without progress, besides the pause',
    'gaios slots move 17 --to 5',
    'gaios slots move --key photos --to 5 --pause 20',
  );
};

const registerSpread: Register = (parent, io) => {
  const command = parent
    .command('spread')
    .description(
      'give the first groups equal shares of the data and load; you can interrupt it, and run it again',
    )
    .requiredOption(
      '--groups <count>',
      'number of groups; those that do not exist are created',
      integer(1, 65_536),
    )
    .option('--plan', 'show the moves without making them')
    .option('--concurrency <count>', 'number of slots to move at a time (default: 4)', integer(1, 64))
    .option('--ignore-pins', 'also move the slots that `gaios slots move` has placed')
    .addOption(pauseOption())
    .addOption(rateOption())
    .action(async (flags: SpreadFlags) => {
      const { groups, plan, concurrency, ignorePins, json } = flags;
      const fields = { ...limitsOf(flags), groups, plan, concurrency, ignorePins };
      const options = { ...patiently(io, fields.timeoutMs), ...(!json && { onProgress: progressTo(io) }) };
      const answer = await ask(flags, io, (client) => client.post('/slots/spread', fields, options)).catch(
        advising('Run the same command again: it goes on where it has stopped'),
      );
      // A node of 0.12.0 names no slots that it has left.
      const left = (answer as Partial<typeof answer>).left ?? [];
      io.out(json ? jsonLine(answer) : spreadText(answer.moves, flags) + leftText(left));
    });
  finish(
    command,
    'time limit for each step, besides the pause',
    'gaios slots spread --groups 16 --plan',
    'gaios slots spread --groups 16 --max-bytes-per-second 10MB',
  );
};

/** Says the first move at once. The measurement before it is mentioned only if it takes long. */
const progressTo = (io: CliIo): ((event: unknown) => void) => {
  const saidMs = { measured: performance.now(), moved: -Infinity, rate: -Infinity, moves: -Infinity };
  return (event) => {
    const { measured, moved, total, wait } = event as {
      measured?: number;
      moved: number;
      total: number;
      wait?: Wait;
    };
    if (wait?.waitMs !== undefined && wait.waitMs < SAY_EVERY_MS.terminal) return;
    const kind = wait?.reason ?? (measured === undefined ? 'moved' : 'measured');
    // The line about a wait has no number that grows, so a terminal gets it as seldom as a log.
    const everyMs = SAY_EVERY_MS[io.isTerminal && wait === undefined ? 'terminal' : 'log'];
    if (performance.now() < saidMs[kind] + everyMs) return;
    saidMs[kind] = performance.now();
    io.err(
      `${wait === undefined ? `${kind} ${measured ?? moved} of ${counted(total, 'slot')}` : waitText(wait)}\n`,
    );
  };
};

const waitText = ({ reason, slots, waitMs = 0 }: Wait): string => {
  const named = `${slots.length === 1 ? 'slot' : 'slots'} ${ranges(slots.toSorted((a, b) => a - b))}`;
  return reason === 'rate'
    ? `${named} has moved; waiting ${Math.round(waitMs / 1000)} s to keep the average within --max-bytes-per-second. A slot that takes writes is copied at full speed, because its writes wait for the copy`
    : `waiting for the ${slots.length === 1 ? 'move' : 'moves'} of ${named} to end, because a plan needs to know where each slot is`;
};

const spreadText = (moves: readonly SlotMove[], { groups, plan }: SpreadFlags): string => {
  if (moves.length === 0)
    return `The slots are spread over ${counted(groups, 'group')} already, as evenly as they can be.\n`;
  if (plan) return `${planText(moves)}\n${counted(moves.length, 'slot')} would move.\n`;
  return `Moved ${counted(moves.length, 'slot')}. The slots are now spread over ${counted(groups, 'group')}.\n`;
};

const WHY_LEFT: Readonly<Record<LeftSlot['reason'], string>> = {
  pause:
    'These slots stay, because their copies took longer than the pause. To move them, run the command again with a longer --pause, or while they get no writes:',
  pinned:
    'These slots stay, because `gaios slots move` has placed them. To let them move, add --ignore-pins:',
};

const leftText = (left: readonly LeftSlot[]): string =>
  Object.entries(WHY_LEFT)
    .map(([reason, why]) => {
      const rows = left
        .filter((each) => each.reason === reason)
        .map((each) => [each.slot, each.groupIdx, bytesText(each.bytes)]);
      return rows.length === 0 ? '' : `\n${why}\n${table(['slot', 'group', 'size'], rows)}`;
    })
    .join('');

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
