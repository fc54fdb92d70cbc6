/** The command line, and what follows from it: which rows to measure, for how long and how often. */

import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { isBuilt, isCommit } from './builds.ts';
import { otherNodeOf, peersOf, peerNames, type OtherNode, type Peer, type Peers } from './programs.ts';
import { LAST_RELEASE } from './release.ts';
import { targets } from './targets.ts';

export const suites = [
  'shop',
  'zones',
  'bank',
  'cluster',
  'kv',
  'machine',
  'clients',
  'jobs',
  'http',
  'master',
  'checkpoint',
  'threads',
  'parts',
  'start',
] as const;
export type Suite = (typeof suites)[number];

export interface Step {
  readonly suite: Suite;
  readonly wants: (row: string) => boolean;
}

export interface Plan {
  readonly suites: readonly Suite[];
  /** The steps of the run, in their order. The results of each are printed when it ends. */
  readonly steps: readonly Step[];
  /** Leaves out what docs/benchmarks.md does not show. */
  readonly isHeadline: boolean;
  /** Suites or rows were named. If one of them cannot be measured, that is an error. */
  readonly named: boolean;
  /** A smoke run, which only shows that everything works. Its figures are not judged. */
  readonly quick: boolean;
  /** The default run ends after this time, whatever is left. */
  readonly limitMs: number | undefined;
  readonly rounds: number;
  /** The turns of each side of a comparison, per row and round. */
  readonly turns: number;
  readonly turnMs: number;
  /** A fresh cluster is loaded for ten times as long before it is measured. */
  readonly warmMs: number;
  /** The start of a turn that is not measured, for callers outside the cluster. */
  readonly settleMs: number;
  /**
   * The least time that each row's own load runs before it is measured. V8 discards code that it has compiled for 100 clients
   * when it first meets one client, or 1,000, and takes some seconds to compile code that suits all.
   */
  readonly rowWarmMs: number;
  /** The calls that a row with many callers makes before it is measured. */
  readonly rowWarmCalls: number;
  readonly measureMs: number;
  readonly baselineMs: number;
  /** How long the memory row runs. That row runs only when it is named. */
  readonly memoryMinutes: number;
  readonly memoryMinuteMs: number;
  readonly wantsMemory: boolean;
  readonly groups: readonly number[];
  readonly folder: string;
  readonly json: string | undefined;
  readonly markdown: boolean;
  /** A checkout or a commit, which is measured in turns with this one. */
  readonly against: string | undefined;
  /** The other systems that the user has named, as far as the chosen suites use them. */
  readonly peers: Peers;
  /** Other versions of Node, under which Gaios runs too. */
  readonly nodes: readonly OtherNode[];
  /** Leaves out the peers, and the floor of `cluster`. */
  readonly alone: boolean;
  /** Whether the rows of `cluster` and of `kv` are measured in turns, and not beside the baselines of the machine. */
  readonly isInTurns: (suite: 'cluster' | 'kv') => boolean;
  /** The folder in which the nodes' processes leave CPU profiles. */
  readonly cpuProfiles: string | undefined;
  /** Whether the node with the clients stays on one core. */
  readonly pin: boolean;
  readonly only: readonly string[];
  /** Whether a row is to be measured. */
  readonly wants: (row: string) => boolean;
  /** Prints progress for people. */
  readonly say: (line: string) => void;
}

export const usage = `pnpm bench [headline] [${suites.join('] [')}] [options]
  Without a suite or a row: the published rows in turns with the last release, and the
  bounds of behaviour, in ten minutes at most.
  headline: the tables of docs/benchmarks.md, in about 16 minutes.
  --quick         a smoke run; targets are printed, not judged
  --only ROW      only rows whose name contains ROW, or ends with it if a $ follows;
                  may be repeated. memory: 1,000 clients for five minutes
  --json FILE     write all measurements and a description of the computer to FILE
  --markdown      print tables in markdown, as in docs/benchmarks.md
  --rounds N      repetitions, default 3; 1 in the default run, and with --only except for headline
  --seconds N     how long each side of a row is measured in each round. Default: 8 for rows in
                  turns and 2 for others; half of that in the default run; 3 for headline
  --groups LIST   numbers of groups for cluster, default 1,20,50,100
  --cpu-prof FOLDER  write CPU profiles of Gaios's processes to FOLDER; name one row with --only
  --pin           cluster and kv: keep the node with the clients on one core (taskset)
  --against VERSION  measure in turns with a commit or a built checkout
  --node FOLDER   also run Gaios under FOLDER/bin/node;
                  may be repeated
  --alone         leave out the peers, and the floor of cluster
  --dir FOLDER    a folder on the disk to measure; default: that for temporary files
Peers run only if you name them, by a flag or by a variable such as BENCH_ETCD:
  --postgres PROGRAM  shop, zones and bank; initdb and pg_basebackup are beside it
  --pg FOLDER         shop, zones and bank; the folder has pg in its node_modules
  --etcd PROGRAM      clients and zones
  --h2load PROGRAM    clients: a second, native client for etcd
  --bullmq FOLDER     jobs; the folder has bullmq and ioredis in its node_modules
  --redis PROGRAM     jobs and kv: the redis-server for BullMQ and RedisRaft
  --restate FOLDER    http; it has restate-server, restatectl and restate-sdk of @restatedev
  --restate-node PROGRAM  http: Node 22 or later for Restate's SDK; default: this Node
  --phxpaxos PROGRAM  cluster; a driver of your own, as described in bench/README.md
  --redisraft MODULE  kv
pnpm bench wide [--only ROW] [--seed TEXT] [--rounds 3] [--cpu] [--quick] [--json FILE] [--markdown] [--cpu-prof FOLDER] [--dir FOLDER]
  Each feature through each interface, at two sizes, with the worst ratio first. --cpu judges by CPU time, for a busy computer.
  Peers: --redis PROGRAM, --bullmq FOLDER, --sqlite3 PROGRAM.
pnpm bench meter [--only ROW] [--against VERSION] [--alone] [--turns 120] [--quick] [--cpu-prof FOLDER] [--dir FOLDER]
  The CPU time and the allocated bytes of one call, beside the last release and the floor. --only and --against may be repeated.
pnpm bench capacity [--only memory|sqlite] [--scale 0.1,1] [--dir FOLDER]
  The pauses of a large service. The scale 1 is 3 million objects, or 10 million rows.
pnpm bench overload [--quick] [--only ROW] [--work 0.5] [--burst 20] [--calm 10] [--dir FOLDER]
  Three times the capacity for --burst seconds, and then half of it. Each call takes --work ms of CPU time.
pnpm bench growth [--rows 1000000] [--groups 16] [--callers 50] [--concurrency 4] [--seconds 10] [--dir FOLDER]
  A service on SQLite grows from 4 groups under load. Also the cost of slots for one call.
pnpm bench failover [--timeouts 1000,250] [--rounds 5] [--etcd PROGRAM] [--dir FOLDER]
  How long a client waits when the leader stops, is killed or freezes, at each election timeout.
pnpm bench elections [--timeouts 200,300] [--minutes 10] [--rate 300] [--records 100000] [--dir FOLDER]
  Tries election timeouts, the shortest first, until one causes no election under load.`;

const MEMORY = 'cluster/memory';
/** Ten minutes, less the time to print and to clean up. */
const LIMIT_MS = 590_000;

const paces = {
  quick: {
    turns: 1,
    turnMs: 150,
    measureMs: 300,
    warmMs: 150,
    rowWarmMs: 150,
    rowWarmCalls: 0,
    settleMs: 75,
  },
  default: {
    turns: 8,
    turnMs: 500,
    measureMs: 1_000,
    warmMs: 500,
    rowWarmMs: 2_000,
    rowWarmCalls: 10_000,
    settleMs: 250,
  },
  named: {
    turns: 8,
    turnMs: 1_000,
    measureMs: 2_000,
    warmMs: 2_000,
    rowWarmMs: 4_000,
    rowWarmCalls: 20_000,
    settleMs: 500,
  },
  headline: {
    turns: 4,
    turnMs: 750,
    measureMs: 3_000,
    warmMs: 1_200,
    rowWarmMs: 1_500,
    rowWarmCalls: 12_000,
    settleMs: 100,
  },
};

const published = [
  ...['g1/c1', 'g1/c100', 'g1/c1000', 'g20/c100', 'g100/c100'].map((row) => `cluster/${row}`),
  ...['set/c1', 'set/c100', 'set/c100-P16', 'get/c100'].map((row) => `kv/g1/${row}`),
  ...['set/c100', 'get/c100'].map((row) => `kv/g16/${row}`),
];
/** The rows with several groups that suit phxpaxos: the node with the callers leads all groups. */
const near = ['cluster/g20/c100/near', 'cluster/g100/c100/near'];
/** The rows of `bench headline`, which docs/benchmarks.md publishes. Each list is one table, and the most important come first. */
export const headline: readonly (readonly string[])[] = [
  ['cluster/g1/c1', 'cluster/g1/c100', 'cluster/g1/c1000', 'cluster/g20/c100/near'],
  ['shop/order/c50', 'shop/list/c50', 'shop/order/c1', 'shop/list/c1'],
  ['hot', 'even', 'one'].flatMap((work) => [`bank/${work}/memory`, `bank/${work}/sqlite`]),
];
const peersBySuite: Partial<Record<Suite, readonly Peer[]>> = {
  shop: ['postgres', 'pg'],
  zones: ['postgres', 'pg', 'etcd'],
  bank: ['postgres', 'pg'],
  cluster: ['phxpaxos'],
  kv: ['redisraft', 'redis'],
  clients: ['etcd', 'h2load'],
  jobs: ['bullmq', 'redis'],
  http: ['restate', 'restate-node'],
};
export const peerFlags = Object.fromEntries(peerNames.map((peer) => [peer, { type: 'string' }])) as Record<
  Peer,
  { type: 'string' }
>;
const bounds = targets.filter(({ kind, row }) => kind === 'bound' && row !== MEMORY).map(({ row }) => row);

/** @throws TypeError or RangeError if the arguments are invalid */
export const parsePlan = (args: readonly string[], variables: NodeJS.ProcessEnv = {}): Plan => {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      quick: { type: 'boolean', default: false },
      only: { type: 'string', multiple: true, default: [] },
      json: { type: 'string' },
      markdown: { type: 'boolean', default: false },
      rounds: { type: 'string' },
      seconds: { type: 'string' },
      groups: { type: 'string' },
      dir: { type: 'string', default: tmpdir() },
      'cpu-prof': { type: 'string' },
      ...peerFlags,
      node: { type: 'string', multiple: true, default: [] },
      alone: { type: 'boolean', default: false },
      against: { type: 'string' },
      pin: { type: 'boolean', default: false },
    },
  });
  const { quick, only, alone } = values;
  const named = positionals.length + only.length > 0;
  const chosen = chosenSuites(positionals, only);
  const isHeadline = positionals.includes('headline');
  const against =
    values.against === undefined ? (named ? undefined : LAST_RELEASE) : versionOf(values.against);
  const nodes = values.node.map(otherNodeOf);
  const usable = alone ? [] : chosen.flatMap((suite) => peersBySuite[suite] ?? []);
  // The default run has no time for peers that only the environment names.
  const peers = peersOf(usable, values, named ? variables : { PATH: variables['PATH'] });
  const isInTurns = (suite: 'cluster' | 'kv'): boolean =>
    against !== undefined ||
    nodes.length > 0 ||
    (suite === 'kv' ? peers.redisraft !== undefined : isHeadline || !alone);
  const wants = (row: string): boolean => {
    if (only.length > 0) return only.some((part) => isMeant(row, part));
    if (!named) return published.includes(row) || bounds.includes(row);
    const [suite = ''] = row.split('/');
    if (!positionals.includes(suite)) return isHeadline && headline.flat().includes(row);
    const isShortened = (suite === 'cluster' || suite === 'kv') && isInTurns(suite);
    return !isShortened || published.includes(row) || near.includes(row);
  };
  const pace = paces[quick ? 'quick' : isHeadline ? 'headline' : named ? 'named' : 'default'];
  const secondsOr = (ms: number): number => positive('seconds', values.seconds, ms / 1000);
  const groups = values.groups?.split(',').map((text) => positive('groups', text, 1));
  return {
    suites: chosen,
    steps: stepsOf(chosen, positionals, wants),
    isHeadline,
    ...pace,
    named,
    limitMs: named || values.rounds !== undefined || values.seconds !== undefined ? undefined : LIMIT_MS,
    turnMs: (secondsOr(pace.turns * pace.turnMs) * 1000) / pace.turns,
    quick,
    rounds: Math.ceil(
      positive('rounds', values.rounds, quick || !named || (only.length > 0 && !isHeadline) ? 1 : 3),
    ),
    measureMs: secondsOr(pace.measureMs) * 1000,
    baselineMs: quick ? 200 : 700,
    memoryMinutes: 5,
    memoryMinuteMs: quick ? 1_000 : 60_000,
    wantsMemory: only.some((part) => MEMORY.includes(part) && part.includes('memory')),
    groups: groups ?? [1, 20, 50, 100],
    folder: values.dir,
    json: values.json,
    markdown: values.markdown,
    cpuProfiles: values['cpu-prof'],
    pin: values.pin && canPin(),
    against,
    peers,
    nodes,
    alone,
    isInTurns,
    only,
    wants,
    say: (line) => process.stderr.write(`${line}\n`),
  };
};

const canPin = (): true => {
  if (spawnSync('taskset', ['--version']).error === undefined) return true;
  throw new RangeError('--pin: there is no taskset (Linux only; Debian: util-linux)');
};

export const versionOf = (text: string): string => {
  if (isCommit(text) || isBuilt(text)) return text;
  throw new RangeError(`--against ${text}: neither the hash of a commit nor a built checkout`);
};

export const isMeant = (row: string, part: string): boolean =>
  part.endsWith('$') ? row.endsWith(part.slice(0, -1)) : row.includes(part);

export const positive = (name: string, text: string | undefined, fallback: number): number => {
  const value = text === undefined ? fallback : Number(text);
  if (value > 0 && Number.isFinite(value)) return value;
  throw new RangeError(`--${name} ${text}: not a number above 0`);
};

const isSuite = (text: string): text is Suite => (suites as readonly string[]).includes(text);

/** The tables of `headline` come first, except for those of a suite that is measured whole. */
const stepsOf = (chosen: readonly Suite[], named: readonly string[], wants: Step['wants']): Step[] => {
  if (!named.includes('headline')) return chosen.map((suite) => ({ suite, wants }));
  const tables = headline.map((rows) => ({
    suite: rows[0]!.split('/')[0] as Suite,
    wants: (row: string) => rows.includes(row) && wants(row),
  }));
  const whole = named.filter(isSuite);
  return [
    ...tables.filter(({ suite }) => !whole.includes(suite)),
    ...whole.map((suite) => ({ suite, wants })),
  ];
};

/** The named suites; or else those that `--only` names; or else all. */
const chosenSuites = (named: readonly string[], only: readonly string[]): Suite[] => {
  const unknown = named.find((text) => !isSuite(text) && text !== 'headline');
  if (unknown !== undefined) throw new RangeError(`there is no "${unknown}"`);
  const rows = named.includes('headline') ? headline.flat() : [];
  if (named.length > 0)
    return suites.filter((suite) => named.includes(suite) || rows.some((row) => row.startsWith(suite)));
  const meant = suites.filter((suite) => only.some((part) => part.startsWith(suite)));
  return meant.length > 0 ? meant : [...suites];
};
