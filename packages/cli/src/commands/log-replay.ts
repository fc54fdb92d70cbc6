/** `gaios log replay`: executes a log on the user's machines, to see a past state or to compare two versions. */

import { InvalidArgumentError, Option } from 'commander';
import { printable, type StateMachine } from '@gaios/sm-base';
import { withExamples, withJson, type Register } from '../command.ts';
import { CliError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { compareVersions, type Compared, type Difference } from '../log/compare.ts';
import { lineOf, linesOf, timeText } from '../log/decode.ts';
import { INSTANCE_MAX, withLogFolder, type GroupLog } from '../log/folder.ts';
import { expression, stateOf, viewProbe, type Probe } from '../log/inspect.ts';
import { faithfulJson } from '../log/json.ts';
import { chooseMachine } from '../log/machines.ts';
import {
  commandText,
  thrownText,
  withReplay,
  type Command,
  type Replay,
  type ReplayOptions,
} from '../log/replay.ts';
import { loadMachines } from '../machines-module.ts';
import { groupIdx, instanceId } from '../parse.ts';

interface Flags {
  readonly json?: true;
  readonly group: number;
  readonly from?: number;
  readonly to?: number;
  readonly machine?: string;
  readonly view?: string;
  readonly argument?: { readonly value: unknown };
  readonly print?: Probe;
  readonly until?: Probe;
  readonly against?: string;
  readonly exact?: true;
}

export const FOLDER = 'data folder of a stopped node, or a copy of it';

/** Short logs and small states are compared after each command, and a million commands take minutes, not days. */
const BUDGET = { firstMs: 10_000, commandMs: 0.2 };

const jsonArgument = (text: string): Flags['argument'] => {
  try {
    return { value: JSON.parse(text) };
  } catch {
    throw new InvalidArgumentError(`It must be JSON. Text needs quotes of its own: '"text"'.`);
  }
};

export const registerLogReplay: Register = (parent, io) => {
  const command = parent
    .command('replay')
    .description(
      'execute the log up to an instance and print the state; find when it changed; compare two versions',
    )
    .usage('[options] [module] <folder>')
    .argument(
      '<module>',
      'file that exports your state machines; leave it out for those that come with Gaios',
    )
    .argument('[folder]', FOLDER)
    .addOption(new Option('--group <index>', 'the group').argParser(groupIdx).default(0))
    .option('--machine <id|class>', 'the machine to look at, if the module has several')
    .option('--to <instance>', 'last instance to execute (default: the last chosen one)', instanceId)
    .option('--from <instance>', 'begin with the nearest checkpoint up to this instance', instanceId)
    .addOption(
      new Option('--view <name>', 'show a view of a Machine in place of the state').conflicts('print'),
    )
    .option('--argument <json>', 'the argument of the view', jsonArgument)
    .option('--print <expression>', 'show this JavaScript expression in place of the state', expression)
    .option('--until <expression>', 'stop at the first command after which this JavaScript holds', expression)
    .addOption(
      new Option('--against <module>', 'name the first command that differs under this module').conflicts(
        'until',
      ),
    )
    .option('--exact', 'with --against: compare the states after every command, however long it takes')
    .action((first: string, second: string | undefined, flags: Flags) =>
      runReplay(second === undefined ? undefined : first, second ?? first, flags, io),
    );
  withExamples(
    withJson(command),
    'gaios log replay queue.js /srv/gaios --to 1200',
    "gaios log replay queue.js /srv/gaios --until 'state.jobs.size > 1000'",
    'gaios log replay old/queue.js /srv/gaios --against new/queue.js',
  );
};

const usage = (message: string): CliError => new CliError(message, { exit: 'usage' });

export const checkRange = ({ from = 0, to = INSTANCE_MAX }: Pick<Flags, 'from' | 'to'>): void => {
  if (from > to) throw usage(`--from ${from} is after --to ${to}`);
};

const runReplay = async (file: string | undefined, path: string, flags: Flags, io: CliIo): Promise<void> => {
  checkRange(flags);
  if (flags.argument !== undefined && flags.view === undefined) throw usage('--argument needs --view');
  if (flags.exact && flags.against === undefined) throw usage('--exact needs --against');
  if (file === undefined && /\.[cm]?[jt]s$/.test(path)) throw usage('name the data folder after the module');
  const module = await loadMachines(file);
  const other = flags.against === undefined ? undefined : await loadMachines(flags.against);
  const probe = flags.view === undefined ? flags.print : viewProbe(flags.view, flags.argument?.value);
  await withLogFolder(path, io.signal, async (folder) => {
    const log = folder.group(flags.group);
    const warn = (text: string): void => io.err(`warning: ${text}\n`);
    const to = await endOf(log, flags, warn);
    // A search has to see as much of the history as there is.
    const isSearch = flags.until !== undefined || other !== undefined;
    const from = Math.min(flags.from ?? (isSearch ? 0 : to), to);
    const options = { folder, log, from, to, machine: flags.machine, warn };
    if (other === undefined)
      return withReplay(options, module, (replay) => showState(replay, options, { ...flags, probe }, io));
    const budget = flags.exact ? { ...BUDGET, firstMs: Infinity } : BUDGET;
    const compared = await compareVersions({ ...options, modules: [module, other], probe, budget });
    const names = [file ?? 'built-in', flags.against ?? ''].map(printable);
    io.out(
      flags.json ? `${faithfulJson(comparedRecord(compared, to))}\n` : comparedText(compared, to, names),
    );
    if (compared.difference !== undefined) throw new CliError('the versions differ', { exit: 'told' });
  });
};

const endOf = async (log: GroupLog, { to }: Flags, warn: ReplayOptions['warn']): Promise<number> => {
  const { chosenUpTo } = log.meta;
  const known = `this folder knows the log of group ${log.groupIdx} to be chosen up to instance ${chosenUpTo}`;
  if (to !== undefined && to > chosenUpTo) throw new CliError(`--to ${to}: ${known}`);
  if (to !== undefined) return to;
  const { done } = await log
    .records(chosenUpTo + 1, INSTANCE_MAX)
    .next()
    .catch(() => ({ done: false }));
  if (done !== true) warn(`${known}; later instances are accepted, but are not executed here`);
  return chosenUpTo;
};

/** Where a replay has stopped. `command`: the one that made the condition hold. */
interface Stop {
  readonly instanceId: number;
  readonly holds: boolean;
  readonly command?: Command;
}

const executeUntil = async (
  replay: Replay,
  { log, to }: ReplayOptions,
  until: { readonly machine: StateMachine; readonly condition: Probe } | undefined,
): Promise<Stop> => {
  const holdsAt = async (id: number): Promise<boolean> =>
    Boolean(await until?.condition(until.machine, { groupIdx: log.groupIdx, gid: log.gid, instanceId: id }));
  if (await holdsAt(replay.startsAfter)) return { instanceId: replay.startsAfter, holds: true };
  for await (const operation of replay.operations()) {
    const outcome = await replay.execute(operation);
    if (outcome !== undefined && 'thrown' in outcome) throw await replay.failure(operation, outcome.thrown);
    if (operation.smId === until?.machine.smId && (await holdsAt(operation.instanceId)))
      return { instanceId: operation.instanceId, holds: true, command: await replay.describe(operation) };
  }
  return { instanceId: to, holds: false };
};

const showState = async (
  replay: Replay,
  options: ReplayOptions,
  { until: condition, probe, json }: Flags & { readonly probe: Probe | undefined },
  io: CliIo,
): Promise<void> => {
  const { startsAfter, machines } = replay;
  const isOne = (options.machine ?? condition ?? probe) !== undefined;
  const shown = isOne ? [chooseMachine(machines, options.machine)] : machines.users();
  const stop = await executeUntil(replay, options, condition && { machine: shown[0]!, condition });
  const at = { groupIdx: options.log.groupIdx, gid: options.log.gid, instanceId: stop.instanceId };
  const isMissed = condition !== undefined && !stop.holds;
  const states: { readonly smId: number; readonly state: unknown }[] = [];
  for (const machine of isMissed ? [] : shown)
    states.push({
      smId: machine.smId,
      state: probe ? await probe(machine, at) : stateOf(machine, at.groupIdx),
    });
  if (json) {
    const found = condition && { holds: stop.holds, ...stop.command };
    io.out(`${faithfulJson({ ...at, startsAfter, ...found, machines: states })}\n`);
  } else {
    io.out(
      `${condition === undefined ? `After instance ${at.instanceId}, ${startText(startsAfter)}:` : stopText(stop, startsAfter)}\n`,
    );
    for (const { smId, state } of states)
      io.out(`${states.length > 1 ? `machine ${smId}: ` : ''}${linesOf(state)}\n`);
  }
  if (isMissed) throw new CliError('the condition never holds', { exit: 'told' });
};

const startText = (startsAfter: number): string =>
  startsAfter === 0 ? 'from the beginning of the log' : `from the checkpoint of instance ${startsAfter}`;

const stopText = ({ instanceId: id, holds, command }: Stop, startsAfter: number): string => {
  if (!holds) return `The condition never holds ${startText(startsAfter)} up to instance ${id}.`;
  if (command === undefined) return `The condition holds already ${startText(startsAfter)}.`;
  return `The condition first holds after ${commandText(command)}\nAgreed time ${timeText(command.nowMs)}; replayed ${startText(startsAfter)}.`;
};

const comparedRecord = (
  { startsAfter, commands, comparisons, difference, command }: Compared,
  to: number,
): object => {
  if (difference === undefined) return { same: true, startsAfter, to, commands, comparisons };
  const sides =
    difference.kind === 'result'
      ? { outcomes: difference.outcomes }
      : { smId: difference.smId, excerpts: excerptsOf(difference.states) };
  return { same: false, startsAfter, differs: difference.kind, ...command, ...sides };
};

const comparedText = (compared: Compared, to: number, names: readonly string[]): string => {
  const { startsAfter, commands, comparisons, difference, command } = compared;
  if (difference === undefined) {
    const partly = `The states were compared after only ${comparisons} of them; --exact compares after all.\n`;
    return `No difference in ${commands} commands, ${startText(startsAfter)} up to instance ${to}.\n${comparisons < commands ? partly : ''}`;
  }
  const advice =
    command === undefined ? 'If its shape has changed, say with --view or --print what to compare.\n' : '';
  const where =
    command === undefined ? `already ${startText(startsAfter)}` : `first at ${commandText(command)}`;
  return `The ${difference.kind} differs ${where}\n${sidesText(difference, names)}${advice}`;
};

const sidesText = (difference: Difference, names: readonly string[]): string => {
  if (difference.kind === 'state' && difference.states[0] === difference.states[1])
    return `Machine ${difference.smId} differs in what \`state\` does not show: timers, events, effects or private fields.\n`;
  const sides =
    difference.kind === 'state'
      ? excerptsOf(difference.states)
      : difference.outcomes.map((each) =>
          'thrown' in each ? `throws ${thrownText(each.thrown)}` : lineOf(each.result),
        );
  const width = Math.max(...names.map(({ length }) => length));
  return sides.map((side, at) => `  ${names[at]?.padEnd(width)}  ${side}\n`).join('');
};

/** Characters on each side of the first difference. */
const EXCERPT = 80;

const excerptsOf = (states: readonly [string, string]): string[] => {
  const [a, b] = states;
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  const [from, to] = [Math.max(0, at - EXCERPT), at + EXCERPT];
  return states.map((json) => `${from > 0 ? '…' : ''}${json.slice(from, to)}${to < json.length ? '…' : ''}`);
};
