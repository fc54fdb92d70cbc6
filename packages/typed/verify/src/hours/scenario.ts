/** Draws a long run: the default tuning, a light load with bursts and lulls, and rare faults that last for minutes. */

import { SeededRandom } from '@gaios/testkit';
import { checkpointKinds, drawFaults, drawScenario, plainKinds } from '@gaios/testkit/sim';
import type {
  Fault,
  FaultKind,
  PlannedOperation,
  Scenario,
  ScenarioOptions,
  Shape,
} from '@gaios/testkit/sim';
import { clockFaultsBeyond } from '@gaios/testkit-base/internal';

export const MINUTE_MS = 60_000;

/** The longest is longer than every timeout of the product. */
const FAULT_MINUTES = [0.3, 0.7, 1.5, 1.5, 2.5, 2.5, 6, 11];
/** The mean time between the beginnings of two faults. */
const FAULT_EVERY_MINUTES = [4, 8, 15];
/** The share of faults that come with a second one, which begins while the first lasts. */
const COINCIDENCES = 0.3;

/** Most faults in production are of these kinds, and the others would crowd them out. */
const COMMON: readonly FaultKind[] = ['crash', 'stop', 'partition', 'pause', 'leftBehind', 'hungDisk'];
/** A node that these faults cost is replaced only in a run with spares. */
const OF_SPARES: readonly FaultKind[] = ['brokenDisk', 'bitFlip', 'wipedDisk'];
/** These cause an election or more each second, so that a minute costs as much as an hour without them. */
const BUSY: readonly FaultKind[] = ['succession', 'transfer', 'flapping'];
const BUSY_MS_MAX = 30_000;

export const drawHoursScenario = (options: ScenarioOptions): Scenario => {
  const random = new SeededRandom(options.seed + 8).fork();
  const drawn = {
    voters: random.pick([1, 3, 3, 3, 3, 3]),
    learners: random.chance(0.15) ? 1 : 0,
    spares: random.pick(options.majority === true ? [2] : [0, 1]),
    groups: random.pick([1, 2, 2]),
    simulatedMs: random.pick([60, 90, 150]) * MINUTE_MS,
  };
  // The mix gives the nodes their volumes. Its tuning, faults and operations are replaced.
  const nothing = { mix: 'checkpoints', tuning: {}, faults: false, operationsPerSecond: 1e-9 } as const;
  const scenario = drawScenario({ ...drawn, ...options, ...nothing });
  const [ofFaults, ofOperations] = [random.fork(), random.fork()];
  return {
    ...scenario,
    faults: options.faults === false ? [] : drawLongFaults(ofFaults, scenario),
    operations: drawOperations(ofOperations, scenario, options.operationsPerSecond),
  };
};

const drawLongFaults = (random: SeededRandom, shape: Shape): Fault[] => {
  const hasWrongClocks = random.chance(0.3);
  const isOfClock = (kind: FaultKind): boolean => clockFaultsBeyond.includes(kind) || /wallJump/i.test(kind);
  const rare = [
    ...[...plainKinds, ...checkpointKinds].filter((kind) => !OF_SPARES.includes(kind)),
    ...(shape.spares === 0 ? [] : OF_SPARES),
  ].filter((kind) => hasWrongClocks || !isOfClock(kind));
  const everyMs = 2 * random.pick(FAULT_EVERY_MINUTES) * MINUTE_MS;
  const lengthened = (fault: Fault): Fault => {
    const durationMs = random.pick(FAULT_MINUTES) * random.between(0.9, 1.1) * MINUTE_MS;
    return {
      ...fault,
      durationMs: BUSY.includes(fault.kind) ? Math.min(durationMs, BUSY_MS_MAX) : durationMs,
    };
  };
  const during = ({ atMs, durationMs }: Fault): Fault[] =>
    drawFaults(random, shape, { kinds: random.pick([COMMON, rare]), everyMs: shape.simulatedMs / 2 })
      .slice(0, 1)
      .map((fault) => lengthened({ ...fault, atMs: atMs + random.between(0, durationMs) }));
  return [COMMON, rare]
    .flatMap((kinds) => drawFaults(random, shape, { kinds, everyMs }))
    .map(lengthened)
    .flatMap((fault) => [fault, ...(random.chance(COINCIDENCES) ? during(fault) : [])])
    .map((fault) => withinRun(fault, shape))
    .toSorted((a, b) => a.atMs - b.atMs);
};

/** Clogged payloads arrive at the planned end of their fault. If that lay beyond the run, the link would stay clogged after all faults have ended. */
const withinRun = (fault: Fault, { simulatedMs }: Shape): Fault =>
  fault.kind === 'clogging'
    ? { ...fault, durationMs: Math.max(1, Math.min(fault.durationMs, simulatedMs - fault.atMs)) }
    : fault;

/** The chance of each after an operation, with the number of operations in a burst, and the minutes of a lull. */
const BURST = { chance: 0.01, size: [20, 150] } as const;
const LULL = { chance: 0.004, minutes: [2, 15] } as const;

const drawOperations = (random: SeededRandom, shape: Shape, perSecond = 0.2): PlannedOperation[] => {
  const planned: PlannedOperation[] = [];
  let burstLeft = 0;
  for (let atMs = 0; ; burstLeft--) {
    if (burstLeft > 0) atMs += random.between(0, 5);
    else if (random.chance(LULL.chance)) atMs += random.between(...LULL.minutes) * MINUTE_MS;
    else atMs += random.between(0, 2_000 / perSecond);
    if (burstLeft <= 0 && random.chance(BURST.chance)) burstLeft = Math.floor(random.between(...BURST.size));
    if (atMs >= shape.simulatedMs) return planned;
    const [index, groupIdx] = [planned.length + 1, random.below(shape.groups)];
    planned.push({ atMs, nodeId: 1, groupIdx, index, timeoutMs: 10_000, abortMs: 0 });
  }
};
