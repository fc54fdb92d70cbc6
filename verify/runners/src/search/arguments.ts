/** The command line of `pnpm sim`. */

import { parseArgs } from 'node:util';
import { mixes, type ScenarioOptions } from '@gaios/testkit/sim';
import { ANY_SEED_MIN, type Order } from './kinds.ts';
import { workloads, type WorkloadName } from '../lists/workloads.ts';

export const usage = `pnpm sim --seed N        replays one run with a readable trace
pnpm sim --scenario F    replays a scenario file
pnpm sim --minutes M     searches new seeds on all cores; without the flags from --mix on, it searches everything
pnpm sim --runs R        runs so many seeds

  --from N               first seed of a search (default: from the time of day)
  --jobs J               worker processes (default: one per core)
  --once                 end a search at the first failure
  --quiet                replay without printing the trace
  --no-shrink            do not shrink a failing run
  --mix membership       small clusters whose members change all the time
  --mix checkpoints      logs are cut off behind checkpoints all the time, and checkpoints shipped
  --moves                replicas leave nodes and return to them; goes with every mix and workload
  --majority             after the faults, a bare majority must serve while the other nodes stay faulty; goes with all
  --workload any         the seed draws the workload, and all that no flag gives; the default for seeds from 10^13 on
  --workload kv          sets and reads of a key-value machine; the default for lower seeds
  --workload machine     commands, views, timers, events and effects of a Machine; also sqlite-machine
  --workload strict      handlers fail, and a Machine is upgraded through two strict versions; also sqlite-strict
  --workload messages    groups pay each other, leases run out, and backups are restored; also sqlite-messages
  --workload releases    releases are deployed, migrations fail, and backups are restored; also sqlite-releases
  --workload fork        the state of one replica is changed; it must be found, and all must end equal
  --workload sqlite-damage
                         an index of one replica is damaged, and the replica must heal
  --workload skip        handlers cannot finish, and an operator skips them; also sqlite-skip
  --workload recipes     clients outside the cluster use locks, queues and maps; --no-faults leaves them their own
  --workload callers     clients of several subjects use sessions, feeds and idempotency keys; also sqlite-callers
  --workload callbacks   programs check their callbacks and tasks, while groups move and are made anew
  --workload bytes       clients and nodes call a machine on bytes through handles
  --workload backups     callers write to one group after another, while nodes make backups and clocks differ
  --workload purge-callers, --workload purge-messages
                         the same with purges at random moments; also sqlite-purge-callers, sqlite-purge-messages
  --workload hours       long runs: default tuning, a light load, faults of minutes, scheduled backups and purges
  --nodes N --learners N --spares N --groups N --ms N --rate N --no-faults
                         override what the seed would draw; --rate: operations per second`;

export interface Arguments {
  readonly seed: number | undefined;
  readonly scenario: string | undefined;
  readonly minutes: number | undefined;
  readonly runs: number | undefined;
  /** The first seed of a search. */
  readonly from: number;
  readonly jobs: number | undefined;
  readonly once: boolean;
  readonly quiet: boolean;
  readonly shrink: boolean;
  readonly workload: Order['workload'];
  /** The options that were given by hand instead of drawn from the seed. */
  readonly fixed: Omit<ScenarioOptions, 'seed'>;
  /** The same options as command line text, to print with a replay command. */
  readonly fixedText: string;
}

const numbers = [
  'seed',
  'minutes',
  'runs',
  'from',
  'jobs',
  'nodes',
  'learners',
  'spares',
  'groups',
  'ms',
  'rate',
] as const;

/** The numbers that become part of `fixed`. */
const given = ['nodes', 'learners', 'spares', 'groups', 'ms', 'rate'] as const;

/** The default first seed. It is taken from the time, so that searches on different days use different seeds. */
const freshSeed = (isAny: boolean): number =>
  isAny ? ANY_SEED_MIN + Date.now() : Math.floor(Date.now() / 10) % 2 ** 40;

/** @throws if the arguments are invalid */
export const parseArguments = (args: readonly string[]): Arguments => {
  const { values } = parseArgs({
    args: args.filter((each) => each !== '--'),
    options: {
      seed: { type: 'string' },
      scenario: { type: 'string' },
      minutes: { type: 'string' },
      runs: { type: 'string' },
      from: { type: 'string' },
      jobs: { type: 'string' },
      nodes: { type: 'string' },
      learners: { type: 'string' },
      spares: { type: 'string' },
      mix: { type: 'string' },
      workload: { type: 'string' },
      groups: { type: 'string' },
      ms: { type: 'string' },
      rate: { type: 'string' },
      moves: { type: 'boolean', default: false },
      majority: { type: 'boolean', default: false },
      once: { type: 'boolean', default: false },
      quiet: { type: 'boolean', default: false },
      'no-shrink': { type: 'boolean', default: false },
      'no-faults': { type: 'boolean', default: false },
    },
  });
  const number = (name: (typeof numbers)[number]): number | undefined => {
    const text = values[name];
    if (text === undefined) return undefined;
    const value = Number(text);
    if (!Number.isFinite(value) || value < 0) throw new RangeError(`--${name} ${text} is not a number`);
    return value;
  };
  const [voters, learners, spares, groups, ms, rate] = given.map(number);
  const mix = mixes.find((name) => name === (values.mix ?? 'default'));
  if (mix === undefined) throw new RangeError(`--mix ${values.mix} is none of ${mixes.join(', ')}`);
  const names = ['any', ...(Object.keys(workloads) as WorkloadName[])] as const;
  const named = names.find((name) => name === values.workload);
  if (named === undefined && values.workload !== undefined)
    throw new RangeError(`--workload ${values.workload} is none of ${names.join(', ')}`);
  const seed = number('seed');
  const minutes = number('minutes');
  const runs = number('runs');
  if ([seed, minutes, runs, values.scenario].filter((each) => each !== undefined).length !== 1) {
    throw new RangeError('say one of --seed, --scenario, --minutes and --runs');
  }
  const fixedText = [
    ...(['workload', 'mix', ...given] as const).flatMap((name) =>
      values[name] === undefined ? [] : [` --${name} ${values[name]}`],
    ),
    values.moves ? ' --moves' : '',
    values.majority ? ' --majority' : '',
    values['no-faults'] ? ' --no-faults' : '',
  ].join('');
  const from = number('from') ?? freshSeed(fixedText === '' || named === 'any');
  return {
    seed,
    minutes,
    runs,
    scenario: values.scenario,
    from,
    jobs: number('jobs'),
    once: values.once,
    quiet: values.quiet,
    shrink: !values['no-shrink'],
    workload: named ?? (values.scenario === undefined && (seed ?? from) >= ANY_SEED_MIN ? 'any' : 'kv'),
    fixed: {
      ...(voters === undefined ? {} : { voters }),
      ...(learners === undefined ? {} : { learners }),
      ...(spares === undefined ? {} : { spares }),
      ...(groups === undefined ? {} : { groups }),
      ...(values.mix === undefined ? {} : { mix }),
      ...(ms === undefined ? {} : { simulatedMs: ms }),
      ...(rate === undefined ? {} : { operationsPerSecond: rate }),
      ...(values.moves ? { moves: true } : {}),
      ...(values.majority ? { majority: true } : {}),
      ...(values['no-faults'] ? { faults: false as const } : {}),
    },
    fixedText,
  };
};
