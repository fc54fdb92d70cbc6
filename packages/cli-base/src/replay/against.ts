/** `gaios log replay --against`: checks all groups before a deployment, and says what it has found and what it has left out. */

import { highestCost } from '@gaios/handles/internal';
import { costText } from '@gaios/operations/client/internal';
import { printable } from '@gaios/sm-base';
import {
  chooseMachine,
  commandText,
  endOf,
  faithfulJson,
  isNamed,
  lackText,
  lineOf,
  makeMachines,
  startText,
  thrownText,
  type GroupLog,
  type LogSource,
} from '@gaios/backups/restore/internal';
import { CliError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import type { Probe } from '../log/probe.ts';
import type { LoadedApart } from '../module/apart.ts';
import type { MachinesModule } from '../module/types.ts';
import { requireHooks } from '../plugin.ts';
import { counted, groupsText, ranges, table } from '../table.ts';
import { Coverage, type MachineCoverage } from './coverage.ts';
import { checkGroup, type FixedStall } from './deployment.ts';
import type { Compared, Difference, GroupCheckOptions, Pair } from './types.ts';

export interface AgainstOptions extends Partial<Pick<LoadedApart, 'sharesClass' | 'globals'>> {
  readonly json?: true;
  readonly group?: number;
  readonly from?: number;
  readonly to?: number;
  readonly machine?: string;
  readonly exact?: true;
  /** The same twice if the new module uses releases, and the user has not given the deployed one. */
  readonly modules: Pair<MachinesModule>;
  readonly probe: Probe | undefined;
}

interface Checked extends Compared {
  readonly groupIdx: number;
  readonly to: number;
  readonly fixed?: FixedStall;
}

/** Short logs and small states are compared after each command, and a million commands take minutes, not days. */
const BUDGET = { firstMs: 10_000, commandMs: 0.2 };

export const checkDeployment = async (
  source: LogSource,
  options: AgainstOptions,
  io: CliIo,
): Promise<void> => {
  const coverage = new Coverage();
  if (options.globals?.length)
    coverage.omit(
      `Whatever the versions keep in these global variables, which they share: ${printable(options.globals.join(', '))}.`,
    );
  const checked = await checkGroups(source, options, coverage, io);
  const last = checked.at(-1)!;
  if (last.difference === undefined)
    return io.out(
      options.json
        ? `${faithfulJson(sameRecord(checked, coverage))}\n`
        : sameText(checked, coverage, options),
    );
  io.out(
    options.json
      ? `${faithfulJson(differenceRecord(last, last.difference))}\n`
      : differenceText(last, last.difference, options.modules),
  );
  throw new CliError('the versions differ', { exit: 'told' });
};

/** Ends with the first group that differs. Checks at least one. */
const checkGroups = async (
  source: LogSource,
  options: AgainstOptions,
  coverage: Coverage,
  io: CliIo,
): Promise<Checked[]> => {
  const { modules, probe, from, exact } = options;
  const groupIdxs = await chosenGroups(source, options, coverage);
  const budget = { ...BUDGET, firstMs: exact ? Infinity : BUDGET.firstMs / groupIdxs.length };
  const warned = new Set<string>();
  const warn = (text: string): void => {
    if (!warned.has(text)) io.err(`warning: ${text}\n`);
    warned.add(text);
  };
  const checked: Checked[] = [];
  let { machine } = options;
  for (const groupIdx of groupIdxs) {
    const log = await source.open(groupIdx);
    if (machine !== undefined || probe !== undefined) {
      const isLastChance = checked.length === 0 && groupIdx === groupIdxs.at(-1);
      const smId = await findMachine(source, log, modules[0], { wanted: machine, isRequired: isLastChance });
      if (smId === undefined) {
        coverage.omit(`The chosen machine does not run in {groups}, whose machines were left out.`, groupIdx);
        continue;
      }
      machine ??= String(smId);
    }
    const to = await endOf(log, options.to, () =>
      coverage.omit('The folder does not know whether the last entries of {groups} were chosen.', groupIdx),
    );
    const range = { from: Math.min(from ?? 0, to), to, hasFrom: from !== undefined };
    const found = await checkModules({
      folder: source,
      log,
      ...range,
      machine,
      modules,
      probe,
      budget,
      coverage,
      sharesClass: options.sharesClass,
      warn,
    });
    const stalledAt = found.fixed?.command.instanceId;
    if (stalledAt !== undefined)
      coverage.omit(
        'The results in {groups} from the stall on: only the new code can execute those commands.',
        groupIdx,
      );
    checked.push({ groupIdx, to: stalledAt === undefined ? to : stalledAt - 1, ...found });
    if (found.difference !== undefined) break;
  }
  return checked;
};

const checkModules = async (options: GroupCheckOptions): ReturnType<typeof checkGroup> => {
  const [deployed, next] = options.modules;
  if (next.built === undefined) return checkGroup(options);
  const hasDeployed = deployed !== next;
  const compared = hasDeployed ? await checkGroup(options) : undefined;
  if (compared?.difference !== undefined) return compared;
  const { commands = 0, comparisons = 0 } = compared ?? {};
  const found = await (await requireHooks('a release')).checkRelease(options, hasDeployed);
  const sums = { commands: commands + found.commands, comparisons: comparisons + found.comparisons };
  return { ...compared, ...found, ...sums };
};

const chosenGroups = async (
  source: LogSource,
  { group, from, to }: AgainstOptions,
  coverage: Coverage,
): Promise<readonly number[]> => {
  const lacking = await source.lacking();
  if (source.kind === 'backup')
    coverage.omit('A backup has no commands. To replay them, use a data folder or running nodes.');
  if ((from ?? to) !== undefined) coverage.omit('The instances outside --from and --to.');
  // Each group numbers its own instances.
  const only = group ?? ((from ?? to) === undefined ? undefined : 0);
  if (only !== undefined) {
    const others = [...source.groupIdxs, ...lacking].filter((each) => each !== only);
    if (others.length > 0) coverage.omit(`Only group ${only} was chosen, and not {groups}.`, ...others);
    return [only];
  }
  const lack = lackText(source, lacking);
  if (lacking.length > 0 && source.kind === 'nodes')
    throw new CliError(`${lack}: name more nodes with --admin, or choose a group with --group`);
  if (lacking.length > 0) coverage.omit(`T${lack.slice(1)}.`);
  // Without any group, opening group 0 says so.
  return source.groupIdxs.length === 0 ? [0] : source.groupIdxs;
};

/** Groups of another kind have other machines. @throws CliError usage */
const findMachine = async (
  source: LogSource,
  log: GroupLog,
  module: MachinesModule,
  { wanted, isRequired }: { readonly wanted: string | undefined; readonly isRequired: boolean },
): Promise<number | undefined> => {
  const made = await makeMachines(source, log, module);
  try {
    const isThere = made.machines.users().some((each) => wanted === undefined || isNamed(each, wanted));
    return isThere || isRequired ? chooseMachine(made.machines, wanted).smId : undefined;
  } finally {
    await made.close();
  }
};

const sumOf = (checked: readonly Checked[], field: 'commands' | 'comparisons'): number =>
  checked.reduce((sum, each) => sum + each[field], 0);

const sameRecord = (checked: readonly Checked[], { machines, notChecked }: Coverage): object => ({
  same: true,
  startsAfter: checked[0]?.startsAfter,
  to: checked[0]?.to,
  commands: sumOf(checked, 'commands'),
  comparisons: sumOf(checked, 'comparisons'),
  groups: checked.map(({ groupIdx, startsAfter, to, commands }) => ({ groupIdx, startsAfter, to, commands })),
  ...(checked.some(({ fixed }) => fixed) && {
    fixedStalls: checked.flatMap(({ fixed }) => fixed?.command ?? []),
  }),
  machines,
  notChecked,
});

const sameText = (
  checked: readonly Checked[],
  { machines, notChecked }: Coverage,
  { modules }: AgainstOptions,
): string => {
  const [commands, comparisons] = [sumOf(checked, 'commands'), sumOf(checked, 'comparisons')];
  const [only, other] = checked;
  const range = only && !other ? `, ${startText(only.startsAfter)} up to instance ${only.to}` : '';
  const where = `${groupsText(checked.map(({ groupIdx }) => groupIdx))}${range}`;
  const headline =
    commands === 0
      ? `No command was replayed. The new code takes over the state of ${where}.`
      : modules[1].built !== undefined
        ? `No new failure in ${counted(commands, 'command')} of ${where}.`
        : `No difference in ${counted(commands, 'command')} of ${where}.`;
  const rows = machines.map((each) => [each.name, ranges(each.groups), each.commands, changeText(each)]);
  const omissions = [
    ...(comparisons < commands
      ? [`The states were compared after only ${comparisons} commands. --exact compares after all.`]
      : []),
    ...notChecked,
  ];
  return [
    `${headline}\n`,
    ...checked.flatMap(({ fixed }) => (fixed === undefined ? [] : fixedText(fixed))),
    table(['machine', 'groups', 'commands', 'at the end'], rows),
    ...machines.flatMap(migrationText),
    ...machines.flatMap(deadLettersText),
    ...(omissions.length === 0 ? [] : [`Not checked:\n${omissions.map((line) => `  ${line}\n`).join('')}`]),
  ].join('\n');
};

const fixedText = ({ command, thrown }: FixedStall): string =>
  [
    `The new code ends the stall at ${commandText(command, true)}`,
    `  The deployed code throws ${thrownText(thrown).split('\n', 1)[0]}`,
    '  The new code executes this command and the rest of the log.\n',
  ].join('\n');

const changeText = ({ migrated, upgrades }: MachineCoverage): string | undefined => {
  const steps = new Set(
    upgrades.map(({ from, to, release }) =>
      release === undefined ? `upgraded from version ${from} to ${to}` : 'switched to the new release',
    ),
  );
  return [...(migrated.length > 0 ? ['migrated'] : []), ...steps].join(', ') || undefined;
};

const migrationText = ({ name, upgrades }: MachineCoverage): string[] => {
  const cost = highestCost(upgrades);
  const where = upgrades.length > 1 ? ' in each group' : '';
  return cost ? [`For the migration of ${name}${where}, expect ${costText(cost)}, as measured here.\n`] : [];
};

const deadLettersText = ({ name, upgrades }: MachineCoverage): string[] => {
  const count = upgrades.reduce((sum, { deadLetters }) => sum + deadLetters, 0);
  return count === 0
    ? []
    : [`The upgrade of ${name} turns pending timers or effects into dead letters: ${count}.\n`];
};

const differenceRecord = ({ groupIdx, startsAfter, command }: Checked, difference: Difference): object => {
  const found = { same: false, groupIdx, startsAfter, differs: difference.kind, ...command };
  if (difference.kind === 'result') return { ...found, outcomes: difference.outcomes };
  const { smId } = difference;
  if (difference.kind === 'state')
    return {
      ...found,
      smId,
      excerpts: excerptsOf(difference.states),
      ...(difference.aspect && { aspect: difference.aspect }),
    };
  if (difference.kind === 'failure')
    return { ...found, smId, handler: difference.name, message: difference.message };
  const { message, sides } = difference;
  return { ...found, smId, message, ...(sides && { excerpts: excerptsOf([sides[0][1], sides[1][1]]) }) };
};

const differenceText = (checked: Checked, difference: Difference, modules: Pair<MachinesModule>): string => {
  if (difference.kind === 'upgrade') {
    const { message, sides = [] } = difference;
    const excerpts = sides.length === 2 ? excerptsOf([sides[0][1], sides[1][1]]) : [];
    return `${message}\n${sidesText(
      sides.map(([name]) => name),
      excerpts,
    )}`;
  }
  const { groupIdx, startsAfter, command, isOutOfPlace } = checked;
  const names = modules.map(({ name }) => name);
  const where =
    command === undefined
      ? `already ${startText(startsAfter)}, in group ${groupIdx}`
      : `first at ${commandText(command, true)}`;
  const ranOn = difference.kind === 'failure' ? 'the latest state' : `the state of instance ${startsAfter}`;
  const place = isOutOfPlace
    ? `That command is older than the oldest checkpoint, so it ran on ${ranOn}.\n`
    : '';
  if (difference.kind === 'failure')
    return `${printable(difference.name)} throws under the new release, ${where}\n${difference.message}\n${place}`;
  return [
    `The ${difference.kind} differs ${where}\n`,
    difference.kind === 'state' ? statesText(difference, names) : sidesText(names, outcomesOf(difference)),
    place,
    command === undefined ? 'If its shape has changed, use --view or --print to say what to compare.\n' : '',
    adviceOf(checked),
  ].join('');
};

const adviceOf = ({ difference, isStrict, isOutOfPlace }: Checked): string => {
  if (difference?.kind === 'result' && 'thrown' in difference.outcomes[0] && !isOutOfPlace)
    return 'A node has executed that command, so the group is not stalled there. Check that the first module is the code that the nodes run.\n';
  return isStrict
    ? 'Leave the deployed class as it is, and make the change in a new version (docs/typed/without-releases.md, "Deploying a version").\n'
    : '';
};

const statesText = (
  { smId, states, aspect }: Extract<Difference, { kind: 'state' }>,
  names: readonly string[],
): string => {
  if (aspect !== undefined) return `Machine ${smId} differs in its ${aspect}.\n`;
  if (states[0] !== states[1]) return sidesText(names, excerptsOf(states));
  return `Machine ${smId} differs in what \`state\` does not show: timers, events, effects or private fields.\n`;
};

const outcomesOf = ({ outcomes }: Extract<Difference, { kind: 'result' }>): string[] =>
  outcomes.map((each) => ('thrown' in each ? `throws ${thrownText(each.thrown)}` : lineOf(each.result)));

const sidesText = (names: readonly string[], sides: readonly string[]): string => {
  const width = Math.max(0, ...names.map(({ length }) => length));
  return sides.map((side, at) => `  ${names[at]?.padEnd(width)}  ${side}\n`).join('');
};

/** Characters on each side of the first difference. */
const EXCERPT = 80;

const excerptsOf = (states: Pair<string>): string[] => {
  const [a, b] = states;
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  const [from, to] = [Math.max(0, at - EXCERPT), at + EXCERPT];
  return states.map((json) => `${from > 0 ? '…' : ''}${json.slice(from, to)}${to < json.length ? '…' : ''}`);
};
