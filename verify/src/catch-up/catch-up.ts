/**
 * Tests whether a node that receives a checkpoint under load needs a second one (docs/capacity.md). First it
 * measures how fast a node learns, on the network and disks that the seed draws. Then an empty node joins while all
 * groups are under half of that load, and all logs are cut off.
 */

import { SeededRandom } from '@gaios/testkit-base';
import { SnapshotStateMachine, type Node, type NodeOptions, type Snapshot } from 'gaios/engine';
import { TestCluster } from '../link/typed-link.ts';

export interface CatchUpReport {
  readonly seed: number;
  readonly groups: number;
  /** Instances per second that a node learns in each group. */
  readonly learnedPerSecond: number;
  /** Size of the checkpoint of one group. */
  readonly bytes: number;
  /** Time from adding the empty node until it had caught up in all groups, ms. */
  readonly joinedMs: number;
  /** Number of instances of all groups that were chosen in that time. */
  readonly chosenMeanwhile: number;
  /** Number of checkpoints that the new node installed, by group. */
  readonly installed: readonly number[];
}

const SM_ID = 1;
/** Number of instances that are learned to measure the rate. */
const MEASURED = 150;
/** Instances between two checkpoints. Small, so that logs are cut off several times before the empty node joins. */
export const EVERY = 25;
const LIMIT_MS = 120_000;
const LOOK_MS = 5;
/** How long the load continues after the node has caught up, ms. */
const AFTER_MS = 1_500;
const LEARNER = 4;
const JOINER = 5;

/** Counts its operations. Its checkpoints have a configurable size. */
class Counter extends SnapshotStateMachine<number> {
  readonly smId = SM_ID;
  readonly #padding: Uint8Array;
  count = 0;

  constructor(padding: Uint8Array) {
    super();
    this.#padding = padding;
  }

  execute(): number {
    return ++this.count;
  }

  override beginSnapshot(): Snapshot {
    const { count } = this;
    const padding = this.#padding;
    // oxlint-disable-next-line typescript/require-await -- the result must be an async iterable
    const bytes = (async function* (): AsyncGenerator<Uint8Array> {
      yield new TextEncoder().encode(`${count}\n`);
      yield padding;
    })();
    return { bytes, abort() {} };
  }

  override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    let head: Uint8Array | undefined;
    for await (const piece of bytes) head ??= piece;
    this.count = Number.parseInt(new TextDecoder().decode(head), 10);
  }
}

/** Draws the parameters of a run. All relevant rates are small, so that little virtual time is needed. */
const draw = (
  random: SeededRandom,
): {
  groups: number;
  padBytes: number;
  delayMs: [number, number];
  diskMs: [number, number];
  tuning: NonNullable<NodeOptions['tuning']>;
} => ({
  groups: 1 + random.below(3),
  padBytes: random.pick([0, 60_000, 150_000]),
  delayMs: random.pick([
    [2, 6],
    [4, 12],
    [8, 16],
  ]),
  diskMs: random.pick([
    [0.2, 1],
    [2, 8],
  ]),
  tuning: {
    batchCount: 1,
    pageBytes: 1_024,
    learnWindowBytes: random.pick([1_024, 2_048]),
    checkpointEveryInstances: EVERY,
    checkpointRestMs: 0,
    checkpointSendBytes: random.pick([100_000, 200_000]),
    checkpointSendsMax: random.pick([1, 3]),
    checkpointReceivesMax: random.pick([1, 4]),
    holdLogCount: random.pick([0, 10]),
    cleanIntervalMs: 20,
    cleanSettleMs: 0,
    cleanLagMax: random.pick([30, 60, 100]),
  },
});

/** @throws Error if a step does not finish in time */
export const catchUp = async (seed: number): Promise<CatchUpReport> => {
  const drawn = draw(new SeededRandom(seed));
  const padding = new SeededRandom(seed).bytes(drawn.padBytes);
  const cluster = await TestCluster.start({
    seed,
    voters: 3,
    groupCount: drawn.groups,
    diskMs: drawn.diskMs,
    stateMachines: () => [new Counter(padding)],
    node: { tuning: drawn.tuning },
  });
  cluster.network.setBehaviour({ delayMs: drawn.delayMs });
  const measurement = new Measurement(cluster, drawn.groups);
  const learnedPerSecond = await measurement.measure();
  return { seed, groups: drawn.groups, learnedPerSecond, ...(await measurement.join(learnedPerSecond / 2)) };
};

class Measurement {
  readonly #cluster: TestCluster;
  readonly #groups: readonly number[];
  readonly #installed: number[];

  constructor(cluster: TestCluster, groups: number) {
    this.#cluster = cluster;
    this.#groups = Array.from({ length: groups }, (_, groupIdx) => groupIdx);
    this.#installed = this.#groups.map(() => 0);
  }

  /**
   * Measures how fast a restarted learner learns the log, in instances per second and group. The other nodes still have
   * the whole log.
   */
  async measure(): Promise<number> {
    const cluster = this.#cluster;
    await this.#add(LEARNER);
    await this.#until('the learner to catch up', () => this.#isAsFar(LEARNER));
    for (const node of cluster.nodes) node.pauseLogCleaner();
    cluster.crash(LEARNER);
    await cluster.complete(
      Promise.all(
        this.#groups.flatMap((groupIdx) => Array.from({ length: MEASURED }, () => this.#propose(groupIdx))),
      ),
      LIMIT_MS,
    );
    await cluster.complete(cluster.boot(LEARNER));
    const startMs = cluster.clock.monotonicMs();
    await this.#until('the restarted learner to catch up', () => this.#isAsFar(LEARNER));
    const perSecond = (MEASURED * 1_000) / (cluster.clock.monotonicMs() - startMs);
    for (const node of cluster.nodes) node.continueLogCleaner();
    return perSecond;
  }

  /** Adds an empty node while each group is under a load of `perSecond` instances per second. */
  async join(perSecond: number): Promise<Omit<CatchUpReport, 'seed' | 'groups' | 'learnedPerSecond'>> {
    const cluster = this.#cluster;
    const isCut = (groupIdx: number): boolean =>
      cluster.nodes.every((node) => node.getMinChosenInstanceId(groupIdx) > EVERY);
    await this.#until('all logs to be cut off', () => this.#groups.every(isCut));
    const bytes = cluster.node(1).listCheckpoints(0).at(-1)?.bytes ?? 0;
    const stop = this.#load(perSecond);
    const startMs = cluster.clock.monotonicMs();
    const before = this.#chosen();
    await this.#add(JOINER);
    await this.#until('the new node to catch up', () => this.#isAsFar(JOINER));
    const joinedMs = cluster.clock.monotonicMs() - startMs;
    const chosenMeanwhile = this.#chosen() - before;
    await cluster.advance(AFTER_MS);
    stop();
    await this.#until('all nodes to be equal', () => cluster.hasConverged());
    return { bytes, joinedMs, chosenMeanwhile, installed: this.#installed };
  }

  async #add(nodeId: number): Promise<void> {
    const cluster = this.#cluster;
    const node = await cluster.addNode(nodeId);
    node.on('checkpointInstalled', ({ groupIdx }) => {
      if (nodeId === JOINER) this.#installed[groupIdx] = (this.#installed[groupIdx] ?? 0) + 1;
    });
    const added = this.#groups.map((groupIdx) =>
      this.#leader(groupIdx).addLearner(groupIdx, nodeId, cluster.addressOf(nodeId), { timeoutMs: 60_000 }),
    );
    await cluster.complete(Promise.all(added), LIMIT_MS);
  }

  /**
   * Whether the node has executed nearly everything that the leaders have. The difference is what is always under way.
   */
  #isAsFar(nodeId: number): boolean {
    const behind = (groupIdx: number): number => {
      const at = (node: Node): number =>
        node.status().groups.find((group) => group.groupIdx === groupIdx)?.executedUpTo ?? 0;
      return at(this.#leader(groupIdx)) - at(this.#cluster.node(nodeId));
    };
    return this.#groups.every((groupIdx) => behind(groupIdx) <= NEAR);
  }

  #chosen(): number {
    const chosen = this.#groups.map((groupIdx) => this.#leader(groupIdx).getNowInstanceId(groupIdx));
    return chosen.reduce((sum, each) => sum + each, 0);
  }

  #leader(groupIdx: number): Node {
    return this.#cluster.leaderOf(groupIdx) ?? this.#cluster.node(1);
  }

  #propose(groupIdx: number, leader: Node = this.#leader(groupIdx)): Promise<unknown> {
    return leader.propose(groupIdx, new Uint8Array(VALUE_BYTES), SM_ID, {
      timeoutMs: 60_000,
      waitForRoom: true,
    });
  }

  /** Checks the condition only every few milliseconds, because `status` takes longer than the work of the nodes. */
  async #until(what: string, condition: () => boolean): Promise<void> {
    const endMs = this.#cluster.clock.monotonicMs() + LIMIT_MS;
    while (!condition()) {
      if (this.#cluster.clock.monotonicMs() > endMs) {
        throw new Error(`not within ${LIMIT_MS} ms: ${what}\n${JSON.stringify(this.#cluster.status())}`);
      }
      await this.#cluster.advance(LOOK_MS);
    }
  }

  /** Makes proposals at a constant rate, whether or not they succeed. */
  #load(perSecond: number): () => void {
    let isOver = false;
    const leaders = this.#groups.map((groupIdx) => this.#leader(groupIdx));
    const next = (): void => {
      if (isOver) return;
      for (const [groupIdx, leader] of leaders.entries()) this.#propose(groupIdx, leader).catch(() => {});
      this.#cluster.clock.setTimer(1_000 / perSecond, next);
    };
    next();
    return () => {
      isOver = true;
    };
  }
}

/** Large enough that few values fit into a window, which keeps rates small and runs short. */
const VALUE_BYTES = 400;
/** Number of instances that may be under way between two nodes at any moment. */
const NEAR = 20;
