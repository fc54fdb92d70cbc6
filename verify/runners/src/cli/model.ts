/**
 * `pnpm model`: searches all schedules within bounds that are given on the command line, and reports the result. If a
 * rule can be broken, it prints a shortest schedule that does so and exits with status 1. See `--help`.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import * as core from '@gaios/core';
import {
  checkSkips,
  skipScenarios,
  type SkipReport,
  type SkipScenarioName,
} from '@gaios/typed-verify/skips/model';
import { asScenario } from '@gaios/verify/model/as-scenario';
import { checkModel, type ModelReport } from '@gaios/verify/model/model';
import {
  changeNames,
  changeScenario,
  describeChanges,
  plainScenario,
  type ChangeName,
  type Scenario,
} from '@gaios/verify/model/scenarios';
import {
  checkpointScenario,
  checkpointScenarioNames,
  describeCheckpointScenarios,
  type CheckpointScenarioName,
} from '@gaios/verify/model/scenarios-checkpoints';
import type { Core, ModelBounds } from '@gaios/verify/model/setup';
import { loadCore, type Mutation } from '@gaios/verify/mutation/loader';
import { slotModelBugs, type SlotModelBug } from '@gaios/verify/slots/model';
import { checkSlots, slotScenarios, type SlotScenarioName } from '@gaios/verify/slots/model-search';
import { modelMutations, type ModelMutation } from './model-bugs.ts';

const SLOT_NAMES = Object.keys(slotScenarios) as SlotScenarioName[];
const SLOT_BUGS = Object.keys(slotModelBugs) as SlotModelBug[];
const SKIP_NAMES = Object.keys(skipScenarios) as SkipScenarioName[];

/** Bounds and limits: name, default, description. */
const NUMBERS = {
  nodes: [3, 'voters'],
  instances: [2, 'instances above the bootstrap instance'],
  ballots: [3, 'campaigns of all nodes together; each uses at most one ballot'],
  crashes: [1, 'crashes; a node may restart at any time after one'],
  drops: [0, 'explicit losses of letters; letters that never arrive are explored in any case'],
  duplicates: [0, 'deliveries that leave the letter under way'],
  timeouts: [0, 'times that the timers of a node run out, or that a node loses contact with its leader'],
  proposers: [0, 'nodes that campaign; 0: all. The others are interchangeable'],
  values: [2, 'proposers that have a value of their own'],
  window: [2, 'instances in flight at once'],
  depth: [1000, 'steps'],
  states: [20_000_000, 'distinct states, about 80 bytes each'],
  minutes: [15, 'time'],
} as const satisfies Readonly<Record<string, readonly [number, string]>>;
type NumberName = keyof typeof NUMBERS;

const FLAGS = {
  unsynced: 'writes reach the disk in separate steps, so that a node may crash before them',
  whole: 'dry runs and requests to learn take one step each',
  fresh: 'start with empty disks, so that instance 1 is searched, too',
  trails: 'voters that are not needed receive proposals later, when a timer runs out (--timeouts)',
  quiet: 'print no line for each depth',
  help: 'print this help',
} as const;

const { values } = parseArgs({
  options: {
    ...Object.fromEntries(Object.keys(NUMBERS).map((name) => [name, { type: 'string' } as const])),
    ...Object.fromEntries(Object.keys(FLAGS).map((name) => [name, { type: 'boolean' } as const])),
    change: { type: 'string' },
    checkpoint: { type: 'string' },
    skip: { type: 'string' },
    slots: { type: 'string' },
    plant: { type: 'string', multiple: true },
    script: { type: 'string' },
    save: { type: 'string' },
  },
});
const given: Readonly<Record<string, string | boolean | readonly (string | boolean)[] | undefined>> = values;

const number = (name: NumberName): number => {
  const text = given[name];
  const value = text === undefined ? NUMBERS[name][0] : Number(text);
  if (!Number.isSafeInteger(value) || value < 0)
    throw new RangeError(`--${name} ${String(text)} is not a count`);
  return value;
};

/** The bounds that are given on the command line. */
const givenBounds = (): Partial<ModelBounds> => {
  const names = ['instances', 'ballots', 'crashes', 'drops', 'duplicates', 'timeouts'] as const;
  return Object.fromEntries(
    names.filter((name) => given[name] !== undefined).map((name) => [name, number(name)]),
  );
};

const flag = (name: keyof typeof FLAGS): boolean => given[name] === true;

const oneOf = <T extends string>(option: string, name: unknown, names: readonly T[]): T => {
  const found = names.find((each) => each === name);
  if (found === undefined) throw new RangeError(`--${option} is one of: ${names.join(', ')}`);
  return found;
};

/** The scenario, followed by the script from `--script`. */
const scenarioOf = (): Scenario => {
  const { setup, script } = startOf();
  const file = given['script'];
  if (typeof file !== 'string') return { setup, script };
  const lines = readFileSync(file, 'utf8').split('\n');
  return { setup, script: [...script, ...lines.map((line) => line.trim()).filter((line) => line !== '')] };
};

const startOf = (): Scenario => {
  if (given['change'] !== undefined) {
    return changeScenario(oneOf<ChangeName>('change', given['change'], changeNames), givenBounds());
  }
  if (given['checkpoint'] !== undefined) {
    const name = oneOf<CheckpointScenarioName>('checkpoint', given['checkpoint'], checkpointScenarioNames);
    return checkpointScenario(name, givenBounds());
  }
  return plainScenario({
    nodes: number('nodes'),
    proposers: number('proposers') === 0 ? number('nodes') : number('proposers'),
    values: number('values'),
    instances: number('instances'),
    ballots: number('ballots'),
    crashes: number('crashes'),
    drops: number('drops'),
    duplicates: number('duplicates'),
    timeouts: number('timeouts'),
    windowInstances: number('window'),
    trails: flag('trails'),
    unsynced: flag('unsynced'),
    fresh: flag('fresh'),
    talk: flag('whole') ? 'whole' : 'apart',
  });
};

const coreOf = (): Core | Promise<Core> => {
  const names = Object.keys(modelMutations) as ModelMutation[];
  const planted = ([given['plant'] ?? []].flat() as unknown[]).map((name) => oneOf('plant', name, names));
  return planted.length === 0
    ? core
    : loadCore(planted.flatMap((name): readonly Mutation[] => modelMutations[name]));
};

const help = (): string =>
  [
    'pnpm model [options]',
    ...Object.entries(NUMBERS).map(([name, [value, meaning]]) => `  --${name} N  (${value})  ${meaning}`),
    ...Object.entries(FLAGS).map(([name, meaning]) => `  --${name}  ${meaning}`),
    '  --change NAME  start at a change of configuration, with default bounds of its own:',
    ...describeChanges().map((line) => `    ${line}`),
    '  --checkpoint NAME  start with truncated logs and checkpoints, with default bounds of its own:',
    ...describeCheckpointScenarios().map((line) => `    ${line}`),
    `  --skip NAME  explore the decision on a skip instead, limited by --states: ${SKIP_NAMES.join(', ')}`,
    `  --slots NAME  explore the move of a slot instead, limited by --states: ${SLOT_NAMES.join(', ')}`,
    '    With it, --plant takes one of these:',
    ...Object.entries(slotModelBugs).map(([name, does]) => `    ${name}: ${does}`),
    `  --plant NAME  break a rule first: ${Object.keys(modelMutations).join(', ')}`,
    '  --script FILE  continue after the steps in this file, one per line (src/model/script.ts)',
    '  --save FILE  write the shortest schedule that breaks a rule to this file, as a scenario',
  ].join('\n');

const count = (value: number): string => value.toLocaleString('en-US');

const report = (result: ModelReport): string[] => {
  const { states, distinct, depth, seconds, taken, nodeStates, letters, isExhausted, violation } = result;
  const perSecond = Math.round(distinct / Math.max(seconds, 0.001));
  const end = isExhausted
    ? 'exhausted: all within the bounds was seen'
    : 'NOT exhausted: a limit was met before all within the bounds was seen';
  return [
    `${count(states)} states, ${count(distinct)} distinct, depth ${depth}, ${seconds.toFixed(1)} s, ` +
      `${count(perSecond)} distinct states a second`,
    `${count(taken)} steps of the replica between ${count(nodeStates)} states of a node, ${count(letters)} letters`,
    ...(violation === undefined ? [`no violation; ${end}`] : explain(violation)),
  ];
};

type Violation = NonNullable<ModelReport['violation']>;

const explain = ({ sentence, script, steps }: Violation): string[] => [
  `VIOLATION: ${sentence}`,
  `after ${steps} steps; no shorter schedule from the start of the search breaks a rule:`,
  ...script.map((line, index) => (index === script.length - steps ? `# found\n${line}` : line)),
];

/** Writes the schedule as a scenario to the file given by `--save`, if any. */
const tellScenario = (on: Core, { setup }: Scenario, { sentence, script }: Violation): string[] => {
  try {
    const title = [`Found by the model checker: ${sentence}.`];
    const { text, errors } = asScenario(on, { setup, script }, title);
    const heard = errors.length === 0 ? 'the laboratory reports no error' : errors.join('; ');
    const file = given['save'];
    if (typeof file === 'string') writeFileSync(file, text);
    return [
      typeof file === 'string' ? `as a scenario: ${file} (${heard})` : `--save FILE writes it as a scenario`,
    ];
  } catch (error) {
    return [`as a scenario: ${(error as Error).message}`];
  }
};

const exploreSkips = async (name: SkipScenarioName): Promise<void> => {
  const result = await checkSkips(name, number('states'));
  console.log(`${count(result.distinct)} distinct states, ${count(result.decided)} with a decided skip`);
  conclude(result);
};

const exploreSlots = (name: SlotScenarioName): void => {
  const bug = given['plant'] === undefined ? undefined : oneOf('plant', String(given['plant']), SLOT_BUGS);
  const result = checkSlots({ ...slotScenarios[name], bug }, number('states'));
  console.log(`${count(result.distinct)} distinct states, ${count(result.moved)} with a moved slot`);
  conclude(result);
};

const conclude = ({ isExhausted, violation }: Pick<SkipReport, 'isExhausted' | 'violation'>): void => {
  if (violation === undefined) return console.log(`no violation; ${isExhausted ? '' : 'NOT '}exhausted`);
  console.log([`VIOLATION: ${violation.sentence}`, ...violation.script].join('\n'));
  process.exitCode = 1;
};

const main = async (): Promise<void> => {
  if (flag('help')) return console.log(help());
  if (given['skip'] !== undefined) return exploreSkips(oneOf('skip', given['skip'], SKIP_NAMES));
  if (given['slots'] !== undefined) return exploreSlots(oneOf('slots', given['slots'], SLOT_NAMES));
  const [on, scenario] = [await coreOf(), scenarioOf()];
  const result = checkModel(on, scenario, {
    depthMax: number('depth'),
    statesMax: number('states'),
    secondsMax: number('minutes') * 60,
    now: () => performance.now(),
    progress: (depth, frontier, distinct) => {
      if (!flag('quiet')) console.log(`depth ${depth}: ${count(frontier)} new, ${count(distinct)} distinct`);
    },
  });
  for (const line of report(result)) console.log(line);
  if (result.violation === undefined) return;
  for (const line of tellScenario(on, scenario, result.violation)) console.log(line);
  process.exitCode = 1;
};

await main();
