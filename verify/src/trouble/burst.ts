/** A cause of trouble: one burst of values, which keeps narrow links busy for seconds. */

import type { TroubleRun } from './run.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

/** What else happens. A `lossy` transport loses payloads, and a link that `narrows` does so in the middle of the burst. */
export const hardships = ['none', 'lossy', 'narrows', 'leader dies', 'node returns'] as const;

export interface Burst {
  /** The groups that take part. One more group stands by. */
  readonly groups: number;
  readonly valueBytes: number;
  readonly mbit: number;
  readonly roundTripMs: number;
  readonly electionTimeoutMs: number;
  readonly queueMs: number;
  /** How long the burst keeps a link busy. */
  readonly busyMs: number;
  /** The node that is called. Node 1 leads. */
  readonly writer: number;
  readonly hardship: (typeof hardships)[number];
}

/** Larger bursts show nothing new, and take long to simulate. */
const BYTES_MAX = 24 * MiB;
const VALUES_MAX = 1_000;
const LOSS = 0.02;
const NARROWS_BY = 8;
/** Calls have all the time that they need, so that the checker says what took too long. */
const PATIENT = { timeoutMs: 600_000 };

/** The default election timeout and the two that the manual advises, each with round trips of up to two thirds of it. */
const ROUTES = [
  { electionTimeoutMs: 1_000, roundTrips: [1, 30, 100, 100, 300, 600] },
  { electionTimeoutMs: 500, roundTrips: [1, 30, 100, 290] },
  { electionTimeoutMs: 250, roundTrips: [1, 30, 100, 160] },
].flatMap(({ electionTimeoutMs, roundTrips }) =>
  roundTrips.map((roundTripMs) => ({ electionTimeoutMs, roundTripMs })),
);

const drawBurst = ({ random }: TroubleRun): Burst => ({
  ...random.pick(ROUTES),
  groups: random.pick([1, 1, 4, 16, 16, 100]),
  valueBytes: random.pick([4 * KiB, 24 * KiB, 200 * KiB, 200 * KiB, MiB, 4 * MiB]),
  mbit: random.pick([2, 10, 10, 20, 100]),
  queueMs: random.pick([20, 100, Infinity]),
  busyMs: random.between(2_000, 8_000),
  writer: random.pick([1, 1, 2]),
  hardship: random.pick(['none', 'none', ...hardships]),
});

export const burst = async (run: TroubleRun, given: Partial<Burst> = {}): Promise<void> => {
  const plan = { ...drawBurst(run), ...given };
  const { groups, valueBytes, roundTripMs, electionTimeoutMs, queueMs, hardship } = plan;
  run.tell(JSON.stringify({ ...plan, queueMs: `${queueMs}` }));
  run.tally.count(hardship);
  const tuning = { electionTimeoutMs, heartbeatIntervalMs: electionTimeoutMs / 10 };
  await run.start({ groupCount: groups + 1, node: { tuning } });
  const { cluster, wires } = run;
  const bytesPerMs = plan.mbit * 125;
  wires.bandwidth = { bytesPerMs: hardship === 'narrows' ? NARROWS_BY * bytesPerMs : bytesPerMs, queueMs };
  const dropRate = hardship === 'lossy' ? LOSS : 0;
  cluster.network.setBehaviour({ delayMs: [roundTripMs / 2, roundTripMs / 2], dropRate });
  if (hardship === 'node returns') cluster.crash(3);
  await cluster.advance(1_000);

  const writer = cluster.node(hardship === 'leader dies' ? 2 : plan.writer);
  const write = (groupIdx: number, bytes: number): Promise<unknown> =>
    writer.propose(groupIdx, Buffer.alloc(bytes, `${run.random.nextUint32()}`), 1, PATIENT);
  const wanted = Math.min(plan.busyMs * wires.bandwidth.bytesPerMs, BYTES_MAX) / valueBytes;
  const count = Math.min(Math.ceil(wanted), VALUES_MAX);
  const bytes = count * valueBytes;
  const checker = run.watch();
  const beganMs = run.nowMs;
  const calls = Array.from({ length: count }, (_, at) => write(1 + (at % groups), valueBytes));
  for (const call of calls) call.catch(() => {});

  // A follower's values go to the leader and come back.
  const hops = writer.nodeId === 1 ? 1 : 2;
  const neededMs = (hops * bytes) / bytesPerMs;
  await cluster.advance(hardship === 'narrows' ? plan.busyMs / 3 : run.random.between(0, 0.6 * neededMs));
  if (hardship === 'narrows') wires.bandwidth = { bytesPerMs, queueMs };
  if (hardship === 'leader dies') cluster.crash(1);
  /** A call may wait behind a full window and its share of the link, on each hop. */
  const callMs = (size: number): number =>
    hops * (2 * roundTripMs + 500 + (64 * KiB + Math.min(groups, count) * size) / bytesPerMs);
  if (hardship === 'none') {
    await checker.succeed('a small write beside the burst', [write(0, 100)], callMs(100));
    await checker.succeed('a larger write beside the burst', [write(0, 40 * KiB)], callMs(40 * KiB));
  }

  // A new leader fetches the open values and proposes them again, and their writer hands them over again, to each winner of a duel.
  const copies = { none: 1.2, narrows: 1.2, 'node returns': 1.2, lossy: 2, 'leader dies': 4.5 }[hardship];
  const slackMs = 10 * roundTripMs + (hardship === 'lossy' ? 20_000 : hardship === 'none' ? 1_000 : 4_000);
  await checker.succeed('the burst', calls, beganMs + copies * neededMs + slackMs - run.nowMs);
  // After a change of leader, the second copy of a value may follow the first one in the log.
  const small = Array.from({ length: groups + 1 }, (_, groupIdx) => write(groupIdx, 100));
  await checker.succeed(
    'small writes after the burst',
    small,
    callMs(100) + slackMs + (hardship === 'leader dies' ? neededMs : 0),
  );
  if (hardship === 'node returns') {
    const third = await cluster.complete(cluster.boot(3));
    const writes = small.map((_, groupIdx) => third.propose(groupIdx, Buffer.alloc(100), 1, PATIENT));
    await checker.succeed(
      'writes at the node that has returned',
      writes,
      (copies * bytes) / bytesPerMs + 2 * slackMs,
    );
  }
  // What crosses to the third node may be under way still.
  await cluster.advance(slackMs / 4);
  await run.until('all nodes have executed the same', () => cluster.hasConverged());
  if (hardship !== 'leader dies') checker.leadersStay();
  checker.crossedOnce(bytes + 64 * KiB, copies);
  if (hardship === 'node returns' && valueBytes >= MiB) checker.receivedOnce(3, bytes + 64 * KiB);
};
