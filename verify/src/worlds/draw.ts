/**
 * Draws a world from a seed. Most quantities are spread evenly over their orders of magnitude. Rough estimates then fit
 * the load to the cluster, since a world that no version can serve shows little.
 */

import { Dice, rounded } from './dice.ts';
import { routeOf } from './network.ts';
import { withProgram } from './programs.ts';
import {
  RECOVERY_MS,
  type Action,
  type Caller,
  type Workload,
  type Host,
  type Route,
  type Trouble,
  type World,
} from './world.ts';

/** The CPU time that a world should take, by `cpuShareOf`. */
const CPU_MS = 500;
const DURATION_MS = { min: 6_000, max: 20_000 };
const TROUBLED_MS = RECOVERY_MS + 8_000;
/** Only the worlds from this seed on get a program, since tests rely on the worlds of lower seeds. */
export const PROGRAMS_FROM = 10_000;
/** For the same reason, only the worlds from this seed on mostly read without leases, as a cluster does by default. */
const QUORUM_READS_FROM = 1_000_000;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
const times = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));

type Site = Pick<World, 'hosts' | 'routes' | 'groups' | 'options' | 'clientDelayMs' | 'store'>;

const drawHosts = (dice: Dice): Host[] => {
  const voters = dice.pick([1, 3, 3, 3, 3, 3, 3, 5, 5]);
  const learners = dice.pick([0, 0, 0, 1, 1, 2]);
  const regions = dice.pick([1, 1, 2, 3, 3]);
  const learnerRegion = dice.chance(0.7) ? regions : 0;
  const diskMs = dice.chance(0.6) ? dice.scale(0.1, 2) : dice.scale(2, 100);
  const [slowDisk, slowStore] = times(2, () => (dice.chance(0.2) ? dice.below(voters + learners) : -1));
  const hosts = times(voters + learners, (at): Host => ({
    role: at < voters ? 'voter' : 'learner',
    region: at < voters ? at % regions : learnerRegion,
    diskMs: at === slowDisk ? Math.min(rounded(diskMs * dice.scale(2, 100)), 300) : diskMs,
    slowdown: at === slowStore ? dice.scale(1.5, 10) : 1,
  }));
  const used = [...new Set(hosts.map(({ region }) => region))];
  return hosts.map((host) => ({ ...host, region: used.indexOf(host.region) }));
};

/** The regions lie on a plane, so that no detour is shorter than the direct route. */
const drawRoutes = (dice: Dice, hosts: readonly Host[]): Route[][] => {
  const [nearMs, spreadMs] = [dice.scale(0.05, 2), dice.scale(5, 300)];
  const places = times(Math.max(...hosts.map(({ region }) => region)) + 1, (region) => {
    const hasVoter = hosts.some((host) => host.region === region && host.role === 'voter');
    const radiusMs = region === 0 ? 0 : hasVoter ? spreadMs : dice.scale(20, 300);
    const angle = dice.between(0, Math.PI / 3);
    return { x: radiusMs * Math.cos(angle), y: radiusMs * Math.sin(angle) };
  });
  return places.map((a) =>
    places.map((b) => ({ delayMs: rounded(nearMs + Math.hypot(a.x - b.x, a.y - b.y)) })),
  );
};

const drawGroups = (dice: Dice, hosts: readonly Host[]): World['groups'] => {
  const voters = hosts.filter(({ role }) => role === 'voter').length;
  const isSpread = voters === 5 && dice.chance(0.5);
  const common = dice.chance(0.5) ? 1 + dice.below(voters) : undefined;
  return times(dice.pick([1, 1, 1, 1, 2, 2, 4, 8]), (groupIdx) => {
    const leader = common ?? 1 + dice.below(voters);
    if (!isSpread || groupIdx === 0) return { leader };
    return { leader, members: times(3, (at) => 1 + ((leader - 1 + at) % voters)) };
  });
};

/** The longest round trip between two of these hosts. */
const roundTripOf = (routes: Site['routes'], hosts: readonly Host[]): number =>
  2 * Math.max(...hosts.flatMap((a) => hosts.map((b) => routes[a.region]![b.region]!.delayMs)));

/** The options that the manual advises. The election timeout must exceed every round trip. */
const drawOptions = (dice: Dice, roundTripMs: number): World['options'] => {
  const electionTimeoutMs = dice.pick(
    [250, 250, 500, 1_000, 1_000, 1_000, 3_000].filter((ms) => ms > 1.5 * roundTripMs),
  );
  if (dice.chance(0.05)) return { largeValueMode: true };
  return {
    tuning: {
      electionTimeoutMs,
      heartbeatIntervalMs: electionTimeoutMs / 10,
      ...(dice.chance(0.08) && { proposeWaitTimeThresholdMs: dice.scale(500, 10_000) }),
    },
    // Always given, since releases differ in its default.
    leaseReads: !dice.chance(0.08),
    ...(dice.chance(0.1) && { balanceMasters: true }),
  };
};

const drawSite = (dice: Dice): Site => {
  const hosts = drawHosts(dice);
  const routes = drawRoutes(dice, hosts);
  const pauseMs = dice.scale(20, 1_000);
  return {
    hosts,
    routes,
    groups: drawGroups(dice, hosts),
    options: drawOptions(dice, roundTripOf(routes, hosts)),
    clientDelayMs: dice.chance(0.7) ? dice.scale(0.1, 2) : dice.scale(2, 80),
    store: {
      ...(dice.chance(0.35) && { batchMs: dice.scale(1, 1_000) }),
      ...(dice.chance(0.15) && {
        pause: { forMs: pauseMs, everyMs: rounded(pauseMs * dice.scale(1.5, 20)) },
      }),
    },
  };
};

const WRITES = new Set<Action>(['propose', 'node.propose', 'command', 'commands', 'live']);
const OF_STORE = new Set<Action>(['propose', 'read', 'node.propose', 'node.read']);
const BY_HANDLE: readonly Action[] = [
  'propose',
  'propose',
  'propose',
  'command',
  'command',
  'commands',
  'read',
  'view',
  'live',
  'lock',
];
const BY_NODE: readonly Action[] = [...BY_HANDLE, ...times<Action>(6, () => 'node.propose'), 'node.read'];

/**
 * How likely each trait is in the workloads of one world. Worlds differ more if each has a few traits often and the others
 * never (Groce et al., "Swarm Testing").
 */
type Mix = Record<'busy' | 'large' | 'costly' | 'urgent' | 'cancelling', number>;

const drawMix = (dice: Dice): Mix => ({
  busy: dice.pick([0, 0.5, 0.8]),
  large: dice.pick([0, 0.3, 0.9]),
  costly: dice.pick([0, 0.5, 0.9]),
  urgent: dice.pick([0, 0.1, 0.5]),
  cancelling: dice.pick([0, 0, 0.6]),
});

const drawPace = (
  dice: Dice,
  action: Action,
  isBusy: boolean,
): Pick<Workload, 'pace' | 'count' | 'everyMs'> => {
  if (action === 'lock') return { pace: 'loops', count: dice.count(1, 8), everyMs: dice.scale(50, 2_000) };
  const kind = dice.pick(['steady', 'steady', 'bursts', 'loops']);
  if (kind === 'bursts')
    return { pace: 'rounds', count: dice.count(isBusy ? 300 : 5, 3_000), everyMs: dice.scale(1_000, 5_000) };
  const perSecond = dice.scale(isBusy ? 100 : 1, 1_500);
  const count = kind === 'loops' ? dice.count(1, 200) : Math.ceil(perSecond / dice.scale(10, 100));
  const pace = kind === 'loops' ? 'loops' : dice.pick(['rounds', 'random'] as const);
  return { pace, count, everyMs: Math.min(rounded((1_000 * count) / perSecond), 3_000) };
};

/** Its timeout is the default one. */
const drawWorkload = (dice: Dice, site: Site, mix: Mix, nodeId: number | undefined): Workload => {
  // Half of the workloads meet in one group.
  const groupIdx = dice.chance(0.5) ? site.groups.length - 1 : dice.below(site.groups.length);
  const runsGroup = nodeId !== undefined && (site.groups[groupIdx]!.members?.includes(nodeId) ?? true);
  const action = dice.pick(runsGroup ? BY_NODE : BY_HANDLE);
  const pace = drawPace(dice, action, dice.chance(mix.busy));
  const hasHandle = !action.startsWith('node.');
  const bytesMax = Math.min(hasHandle ? 500_000 : 4_000_000, (3_000 * pace.everyMs) / pace.count);
  // A loop takes what the store gives it. Other workloads take a share of its time, and at times more than it has.
  const costMsMax = pace.pace === 'loops' ? 2_000 / pace.count : (0.9 * pace.everyMs) / pace.count;
  const costMs = OF_STORE.has(action) && dice.chance(mix.costly) ? dice.scale(costMsMax / 50, costMsMax) : 0;
  return {
    action,
    groupIdx,
    fromMs: dice.below(2_000),
    ...pace,
    bytes:
      WRITES.has(action) && dice.chance(mix.large)
        ? dice.count(bytesMax / 30, bytesMax) + 8
        : dice.count(8, 500),
    costMs: action === 'lock' ? dice.scale(1, 8_000) : Math.min(costMs, 1_000),
    timeoutMs: action === 'lock' ? 60_000 : 10_000,
    ...(hasHandle && action !== 'lock' && dice.chance(mix.urgent) && { isUrgent: true }),
    ...(action === 'node.read' && dice.chance(0.3) && { isLocal: true }),
    ...(dice.chance(0.15) && { hasOnlySignal: true }),
    ...(['propose', 'command'].includes(action) &&
      dice.chance(mix.cancelling) && { cancelMs: dice.scale(1, 2_000) }),
  };
};

const drawCallers = (dice: Dice, site: Site, mix: Mix): Caller[] => {
  const places = times(dice.pick([1, 2, 2, 3, 3, 4, 6]), () =>
    dice.chance(0.5) ? undefined : 1 + dice.below(site.hosts.length),
  );
  return places
    .filter((nodeId, at) => nodeId === undefined || places.indexOf(nodeId) === at)
    .map((nodeId) => ({
      ...(nodeId !== undefined && { nodeId }),
      workloads: times(dice.pick([1, 1, 2]), () => drawWorkload(dice, site, mix, nodeId)),
    }));
};

/** A lower estimate of the time that a round of calls takes in an idle cluster. */
const roundMsOf = (site: Site, { action, count, costMs }: Workload): number =>
  (action === 'lock' ? costMs : count * costMs) +
  (OF_STORE.has(action) ? (site.store.batchMs ?? 0) : 0) +
  roundTripOf(
    site.routes,
    site.hosts.filter(({ role }) => role === 'voter'),
  ) +
  site.hosts[0]!.diskMs;

const roundsPerMsOf = (site: Site, workload: Workload): number =>
  1 / Math.max(workload.everyMs, workload.pace === 'loops' ? roundMsOf(site, workload) : 0);

const bytesPerMsOf = (site: Site, workloads: readonly Workload[]): number =>
  sum(
    workloads.map((it) => roundsPerMsOf(site, it) * it.count * (WRITES.has(it.action) ? it.bytes + 100 : 30)),
  );

/** An estimate of the CPU time that a millisecond of the world takes. */
const cpuShareOf = (site: Site, workloads: readonly Workload[]): number => {
  const nodes = site.hosts.length;
  const heartbeats = (nodes * nodes) / (site.options.tuning?.heartbeatIntervalMs ?? 500);
  const rounds = sum(
    workloads.map((it) => roundsPerMsOf(site, it) * (it.pace === 'loops' ? Math.sqrt(it.count) : 1)),
  );
  const calls = sum(
    workloads.map((it) => roundsPerMsOf(site, it) * it.count * (it.cancelMs === undefined ? 1 : 3)),
  );
  return (
    0.015 * heartbeats + (nodes + 1) * (0.06 * rounds + 0.015 * calls + 5e-6 * bytesPerMsOf(site, workloads))
  );
};

/** Gives some routes a rate, of which the callers need anything from a fiftieth to nearly all. */
const withRates = (dice: Dice, site: Site, neededBytesPerMs: number): World['routes'] => {
  const limits = dice.pick(['none', 'none', 'far', 'far', 'all']);
  const bytesPerMs = rounded(Math.max(125, neededBytesPerMs) * dice.scale(1.2, 50));
  return site.routes.map((row, from) =>
    row.map((route, to) =>
      limits === 'all' || (limits === 'far' && from !== to) ? { ...route, bytesPerMs } : route,
    ),
  );
};

/** Gives half of the workloads a timeout of their own, of a few to a hundred times what a call should take. */
const withTimeout = (dice: Dice, site: Site, workload: Workload): Workload => {
  if (workload.action === 'lock' || dice.chance(0.5)) return workload;
  const { batchMs = 0, pause } = site.store;
  const { bytesPerMs = Infinity } = routeOf(site, 1, site.hosts.length);
  const crossingMs = (workload.count * workload.bytes) / bytesPerMs;
  const callMs =
    roundMsOf(site, workload) + batchMs + (pause?.forMs ?? 0) + 2 * site.clientDelayMs + crossingMs;
  return { ...workload, timeoutMs: Math.min(rounded((callMs + 50) * dice.scale(3, 100)), 60_000) };
};

const drawTrouble = (dice: Dice, nodeId: number, neededBytesPerMs: number): Trouble => {
  const atMs = 2_000 + dice.below(2_000);
  if (dice.chance(0.5)) return { nodeId, atMs, kind: 'loses large packets' };
  return {
    nodeId,
    atMs,
    kind: 'throttled',
    bytesPerMs: rounded(Math.max(30, neededBytesPerMs * dice.scale(0.1, 4))),
  };
};

/** Undefined if the draw is too costly to play, and mostly if it would show little. */
const tryWorld = (
  dice: Dice,
  bare: Site,
  mix: Mix,
  troubled: number | undefined,
): Omit<World, 'seed'> | undefined => {
  const drawn = drawCallers(dice, bare, mix);
  const workloads = drawn.flatMap((caller) => caller.workloads);
  const affordableMs = rounded(CPU_MS / cpuShareOf(bare, workloads));
  if (affordableMs < (troubled === undefined ? DURATION_MS.min : TROUBLED_MS / 2)) return undefined;
  const isIdle = affordableMs > 2 * DURATION_MS.max;
  const isHopeless = troubled !== undefined && drawn.some(({ nodeId }) => nodeId === troubled);
  if ((isIdle || isHopeless) && dice.chance(0.8)) return undefined;

  const neededBytesPerMs = bytesPerMsOf(bare, workloads);
  const site = { ...bare, routes: withRates(dice, bare, neededBytesPerMs) };
  const callers = drawn.map((it) => ({
    ...it,
    workloads: it.workloads.map((workload) => withTimeout(dice, site, workload)),
  }));
  if (troubled === undefined)
    return { durationMs: Math.min(affordableMs, DURATION_MS.max), ...site, callers };
  return {
    durationMs: TROUBLED_MS,
    ...site,
    callers,
    trouble: drawTrouble(dice, troubled, neededBytesPerMs),
  };
};

export const drawWorld = (seed: number): World => {
  const dice = new Dice(seed);
  for (;;) {
    const [drawn, mix] = [drawSite(dice), drawMix(dice)];
    const site =
      seed < QUORUM_READS_FROM
        ? drawn
        : { ...drawn, options: { ...drawn.options, leaseReads: dice.chance(0.08) } };
    const victim = dice.chance(0.8) ? site.groups.at(-1)!.leader : 1 + dice.below(site.hosts.length);
    const troubled = site.hosts.length > 1 && dice.chance(0.25) ? victim : undefined;
    // The site stays for a while, or most worlds would have one that is cheap.
    for (let attempt = 0; attempt < 20; attempt++) {
      const world = tryWorld(dice, site, mix, troubled);
      if (world === undefined) continue;
      const getsProgram = seed >= PROGRAMS_FROM && troubled === undefined;
      return getsProgram ? withProgram(dice, { seed, ...world }) : { seed, ...world };
    }
  }
};
