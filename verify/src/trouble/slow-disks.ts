/** A cause of trouble: disks whose writes take seconds, or never end, under a light load. */

import { violated } from '@gaios/testkit-base/internal';
import type { Node } from 'gaios/engine';
import type { TroubleRun } from './run.ts';

/** Which disks are slow. A `needed` disk is one without which the nodes that are up have no quorum. */
export const slowDiskKinds = [
  'all disks slow',
  'needed disk slow',
  'slow disks elect',
  'leader hangs',
  'leader hangs among slow disks',
] as const;

export interface SlowDisks {
  readonly kind: (typeof slowDiskKinds)[number];
  readonly voters: number;
  readonly groups: number;
  /** The longest time of a write. Each takes between this and `spread` less. */
  readonly writeMs: number;
  readonly spread: number;
  readonly commitsAtOnce: number;
}

const PATIENT = { timeoutMs: 600_000 };
/** A call waits for a write on each disk of a quorum, and for one on its own node. Each may wait behind another. */
const CALL_WRITES = 6;
/** An election, with a rival and a new start. */
const ELECTION_WRITES = 16;
/** How long a group may take to notice that its leader is gone, and to elect another on fast disks, ms. */
const FAIL_OVER_MS = 5_000;
const SLACK_MS = 1_000;

const drawSlowDisks = ({ random }: TroubleRun): SlowDisks => ({
  kind: random.pick(slowDiskKinds),
  voters: random.pick([3, 3, 5]),
  groups: random.pick([1, 1, 4, 16]),
  writeMs: random.pick([300, 700, 2_000, 2_000, 6_000]),
  spread: random.pick([0, 0.2, 0.5]),
  commitsAtOnce: random.pick([1, 2]),
});

export const slowDisks = async (run: TroubleRun, given: Partial<SlowDisks> = {}): Promise<void> => {
  const plan = { ...drawSlowDisks(run), ...given };
  const { kind, voters, groups, writeMs, spread } = plan;
  run.tell(JSON.stringify(plan));
  run.tally.count(kind);
  await run.start({ voters, groupCount: groups });
  const { cluster, random } = run;
  const quorum = (voters + 1) / 2;
  if (kind === 'needed disk slow') {
    for (const nodeId of cluster.nodeIds.slice(quorum)) cluster.crash(nodeId);
    await cluster.advance(2_000);
  }
  const checker = run.watch();
  const all = cluster.nodeIds;
  const slow = kind === 'needed disk slow' ? [1 + random.below(quorum)] : kind === 'leader hangs' ? [] : all;
  const usual = new Map(all.map((nodeId) => [nodeId, cluster.disk(nodeId).delayMs]));
  for (const nodeId of slow) {
    cluster.disk(nodeId).delayMs = () => writeMs * random.between(1 - spread, 1);
    cluster.disk(nodeId).commitsAtOnce = plan.commitsAtOnce;
  }
  const hangs = kind === 'leader hangs' || kind === 'leader hangs among slow disks';
  if (hangs) cluster.disk(1).hang();
  if (kind === 'slow disks elect') cluster.crash(1);
  const losesLeader = hangs || kind === 'slow disks elect';
  const callers = cluster.nodes.filter(({ nodeId }) => !losesLeader || nodeId !== 1);
  const inEachGroup = (call: (node: Node, groupIdx: number) => Promise<unknown>): Promise<unknown>[] =>
    Array.from({ length: groups }, (_, groupIdx) => call(random.pick(callers), groupIdx));
  const write = (): Promise<unknown>[] =>
    inEachGroup((node, groupIdx) => node.propose(groupIdx, Uint8Array.of(1), 1, PATIENT));

  const eachMs = slow.length === 0 ? 0 : writeMs;
  const callMs = CALL_WRITES * eachMs + SLACK_MS;
  // A disk counts as hung once its write has taken several times as long as those of the others.
  const failOverMs = losesLeader ? FAIL_OVER_MS + (ELECTION_WRITES + (hangs ? 4 : 0)) * eachMs : 0;
  // A leader needs no write of its own for a quorum. So calls may succeed before one whose disk hangs has given way.
  const untilMs = run.nowMs + (hangs ? failOverMs : 0);
  for (let round = 0; round < 5 || run.nowMs < untilMs; round++) {
    const limitMs = callMs + (hangs || round === 0 ? failOverMs : 0);
    await checker.succeed('writes on slow disks', write(), limitMs);
    if (writeMs * (1 - spread) > 1_000) checkNamed(callers, slow);
    const reads = inEachGroup((node, groupIdx) => node.readBarrier(groupIdx, PATIENT));
    await checker.succeed('reads on slow disks', reads, callMs);
    if (!callers.some((node) => node.readiness({ forTraffic: true }).ready) && !losesLeader)
      violated('trouble', 'no node is ready for traffic');
    await cluster.advance(random.pick([0, 200, 3 * writeMs]));
  }
  const leaders = callers.flatMap((node) => node.status().groups.map(({ leader }) => leader));
  if (losesLeader && leaders.includes(1)) violated('trouble', 'the node whose disk hangs still leads');
  // From here on, a leader may rightly give way: its last slow write can outlast those of the others.
  if (!losesLeader) checker.leadersStay();

  for (const [nodeId, delayMs] of usual) cluster.disk(nodeId).delayMs = delayMs;
  cluster.disk(1).resume();
  await cluster.advance(writeMs);
  await checker.succeed('writes after the disks have recovered', write(), SLACK_MS);
};

/** A write has just ended on a slow disk, so some status must name one, and none may name a fast disk. */
const checkNamed = (nodes: readonly Node[], slow: readonly number[]): void => {
  const notices = nodes.flatMap((node) => node.status().notices);
  const named = notices
    .flatMap((line) => /^the disk of node (\d+) is slow/.exec(line)?.[1] ?? [])
    .map(Number);
  if (named.length === 0 ? slow.length > 0 : slow.length > 0 && named.some((each) => !slow.includes(each)))
    violated('trouble', `the status names the disks [${named.join()}], but [${slow.join()}] are slow`);
};
