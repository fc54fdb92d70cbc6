/** `gaios log replay`: executes a log on the user's machines, to see a past state or to compare two versions. */

import { InvalidArgumentError, Option } from 'commander';
import { GaiosError, type StateMachine } from '@gaios/sm-base';
import {
  chooseMachine,
  commandText,
  endOf,
  faithfulJson,
  findCheckpoints,
  linesOf,
  startText,
  withReplay,
  type Command,
  type LogSource,
  type Replay,
  type ReplayOptions,
} from '@gaios/backups/restore/internal';
import { ADMIN_VARIABLE, clientsOf, withAdmin, type AdminFlags } from '../../admin/options.ts';
import {
  BACKUP,
  decrypted,
  fetchBackup,
  openFolder,
  withFetching,
  type FetchFlags,
} from '../../checkpoint/fetch.ts';
import { withExamples, withJson, type Register } from '../../command.ts';
import { CliError, usageError } from '../../failure.ts';
import type { CliIo } from '../../io.ts';
import { withFolderOrBackup, withLogFolder } from '../../log/folder.ts';
import { expression, stateOf, viewProbe } from '../../log/inspect.ts';
import type { Probe } from '../../log/probe.ts';
import { withNodes } from '../../log/nodes.ts';
import { loadApart } from '../../module/apart.ts';
import { loadMachines } from '../../module/machines-module.ts';
import type { MachinesModule } from '../../module/types.ts';
import { groupIdx, INSTANCE_MAX, instanceId } from '../../parse.ts';
import { typedOf } from '../../plugin.ts';
import { checkDeployment } from '../../replay/against.ts';
import { timeText } from '../../table.ts';
import { withScratch } from '../../temporary.ts';

interface Flags extends AdminFlags, FetchFlags {
  readonly backup?: string;
  readonly group?: number;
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

const jsonArgument = (text: string): Flags['argument'] => {
  try {
    return { value: JSON.parse(text) };
  } catch {
    throw new InvalidArgumentError('It must be JSON. A string needs its own quotes: \'"text"\'.');
  }
};

export const registerLogReplay: Register = (parent, io) => {
  const command = parent
    .command('replay')
    .description(
      'replay the log to print an earlier state, find when the state changed, or check a deployment',
    )
    .argument(
      '[module]',
      'file that exports your state machines; omit it for the built-in machines, or to check a release',
    )
    .argument('[folder]', 'data folder of a stopped node, or a backup; omit it with --admin')
    .option('--group <index>', 'the group (default: 0; with --against, all groups)', groupIdx)
    .option('--machine <id|class>', 'the machine to look at, if the module has several')
    .option('--to <instance>', 'last instance to execute (default: the last chosen one)', instanceId)
    .option('--from <instance>', 'start from the latest checkpoint at or before this instance', instanceId)
    .option('--backup <backup>', `with a data folder: also use the checkpoints of ${BACKUP}`)
    .addOption(
      new Option('--view <name>', 'show a view of a typed machine instead of the state').conflicts('print'),
    )
    .option('--argument <json>', 'the argument of the view', jsonArgument)
    .option(
      '--print <expression>',
      'show the value of this JavaScript expression instead of the state',
      expression,
    )
    .option(
      '--until <expression>',
      'stop at the first command after which this JavaScript expression is true',
      expression,
    )
    .addOption(
      new Option(
        '--against <module>',
        'check a deployment: run the migrations of this module, and the commands of all groups under it',
      ).conflicts('until'),
    )
    .option('--exact', 'with --against: compare the states after every command, however long it takes')
    .action((_module: unknown, _folder: unknown, flags: Flags): Promise<void> =>
      runReplay(command.args, flags, io),
    );
  withExamples(
    withJson(withFetching(withAdmin(command))),
    'gaios log replay queue.js /srv/gaios --to 1200',
    "gaios log replay queue.js /srv/gaios --until 'state.jobs.size > 1000'",
    'gaios log replay --admin a:7201,b:7201 --secret-file secret --against server.ts',
    'gaios log replay old/queue.js /srv/gaios --against new/queue.js',
  );
};

export const checkRange = ({ from = 0, to = INSTANCE_MAX }: Pick<Flags, 'from' | 'to'>): void => {
  if (from > to) throw usageError(`--from ${from} is after --to ${to}`);
};

const runReplay = async (args: readonly string[], flags: Flags, io: CliIo): Promise<void> => {
  checkRange(flags);
  if (flags.argument !== undefined && flags.view === undefined) throw usageError('--argument needs --view');
  if (flags.exact && flags.against === undefined) throw usageError('--exact needs --against');
  const { file, path } = placesOf(args, flags, io);
  const { backup } = flags;
  if (backup !== undefined && path === undefined) throw usageError('--backup needs a data folder');
  const clients = path === undefined ? await clientsOf(flags, io) : [];
  const { against } = flags;
  const apart = file === undefined || against === undefined ? undefined : await loadApart(file, against);
  const other = against === undefined ? undefined : (apart?.modules[1] ?? (await loadMachines(against)));
  // Under releases, the log has the deployed code.
  const module =
    apart?.modules[0] ??
    (file === undefined && other?.built !== undefined ? other : await loadMachines(file));
  const probe = flags.view === undefined ? flags.print : viewProbe(flags.view, flags.argument?.value);
  const act = (source: LogSource): Promise<void> =>
    other === undefined
      ? replayOne(source, module, { ...flags, probe }, io)
      : checkDeployment(source, { ...flags, ...apart, modules: [module, other], probe }, io).catch(
          (error: unknown) => {
            throw file === undefined && module !== other && lacksMachine(error)
              ? noRelease(other, error)
              : error;
          },
        );
  if (path === undefined) return withNodes(clients, io.signal, act);
  return withScratch(async (scratch) => {
    if (backup === undefined)
      return withFolderOrBackup(
        await decrypted(await openFolder(path, flags, io), flags, scratch),
        io.signal,
        act,
      );
    const { checkpoints } = await findCheckpoints(await fetchBackup(backup, flags, io, scratch));
    return withLogFolder(path, io.signal, act, checkpoints);
  });
};

const lacksMachine = (error: unknown): boolean =>
  error instanceof GaiosError && error.code === 'UNKNOWN_STATE_MACHINE';

const noRelease = ({ name }: MachinesModule, cause: unknown): CliError =>
  usageError(
    `${name} does not export \`machines\`. To check a release, name the module that does, or the file from \`gaios build\`. ` +
      'To check classes, give the deployed module as the first argument',
    cause,
  );

/**
 * Tells which argument is the module, and which is the path of the log. Without a path, the log comes from running
 * nodes.
 */
const placesOf = (
  [first, second]: readonly string[],
  { admin }: Flags,
  { env }: CliIo,
): { readonly file: string | undefined; readonly path: string | undefined } => {
  if (second !== undefined && admin !== undefined) throw usageError('name either a folder or --admin');
  if (second !== undefined || admin !== undefined) return { file: first, path: second };
  if (first !== undefined && !/\.[cm]?[jt]s$/.test(first)) return { file: undefined, path: first };
  if (env[ADMIN_VARIABLE]) return { file: first, path: undefined };
  throw usageError('name the data folder after the module, or a backup, or running nodes with --admin');
};

const replayOne = async (
  source: LogSource,
  module: MachinesModule,
  flags: Flags & { readonly probe: Probe | undefined },
  io: CliIo,
): Promise<void> => {
  const log = await source.open(flags.group ?? 0);
  const warn = (text: string): void => io.err(`warning: ${text}\n`);
  const to = await endOf(log, flags.to, warn);
  // A search has to see as much of the history as there is.
  const from = Math.min(flags.from ?? (flags.until === undefined ? to : 0), to);
  const options = { folder: source, log, from, to, machine: flags.machine, warn };
  await withReplay(options, module, (replay) => showState(replay, options, flags, io));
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
  /** Until the condition has once run: why it has not. Its table, field or entry may be created later in the log. */
  let missing: Error | undefined;
  let hasRun = false;
  const holdsAt = async (id: number): Promise<boolean> => {
    if (until === undefined) return false;
    const { machine, condition } = until;
    const at = { groupIdx: log.groupIdx, gid: log.gid, instanceId: id };
    try {
      const result = await condition(machine, { ...at, version: replay.versionOf(machine.smId) });
      hasRun = true;
      return Boolean(result);
    } catch (error) {
      if (hasRun) throw error;
      missing = error as Error;
      return false;
    }
  };
  // A typed machine gets its tables with its first entry.
  const lacksTables = until && typedOf(until.machine)?.hasFiles && !replay.used.includes(until.machine);
  if (lacksTables !== true && (await holdsAt(replay.startsAfter)))
    return { instanceId: replay.startsAfter, holds: true };
  for await (const operation of replay.run()) {
    if (operation.smId === until?.machine.smId && (await holdsAt(operation.instanceId)))
      return { instanceId: operation.instanceId, holds: true, command: await replay.describe(operation) };
  }
  if (!hasRun && missing !== undefined) throw missing;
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
      state: probe
        ? await probe(machine, { ...at, version: replay.versionOf(machine.smId) })
        : stateOf(machine, at.groupIdx),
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

const stopText = ({ instanceId: id, holds, command }: Stop, startsAfter: number): string => {
  if (!holds) return `The condition never holds ${startText(startsAfter)} up to instance ${id}.`;
  if (command === undefined) return `The condition already holds ${startText(startsAfter)}.`;
  return `The condition first holds after ${commandText(command)}\nAgreed time ${timeText(command.nowMs)}; replayed ${startText(startsAfter)}.`;
};
