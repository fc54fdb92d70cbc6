/**
 * The replicas of one group leave nodes and return to them again and again, while nodes crash, links are cut, and
 * messages are late, lost or repeated. `GAIOS_SEEDS=1-200` runs other seeds.
 */

import { afterEach, expect, test } from '@jest/globals';
import type { ExecuteContext, Node } from 'gaios';
import { share } from '../../../../test/support/share.ts';
import { LOG, LogMachine, tuning } from '@gaios/test-harness/checkpoint-cluster';
import { text, untext } from '@gaios/test-harness/machines';
import { PlacementCluster, upTo } from './placement-cluster.ts';

const GROUP = 1;
const NODE_IDS = upTo(4);
const RETURNS = 8;
const [firstSeed, lastSeed] = (process.env['GAIOS_SEEDS'] ?? share('1-2', '1-4')).split('-').map(Number);

let world: PlacementCluster;
let stop: AbortController;
/** The operations in the order in which the first replica executed them. */
let history: string[];
/** For each proposal that has ended: its position in the history, or the outcome of its error. */
let ends: Map<string, number | string>;
let acknowledged: number;
let violations: string[];
/** The versions of the configurations that have readmitted a disk. */
let returns: Set<number>;

afterEach(() => world.close());

class Witness extends LogMachine {
  override execute(value: Uint8Array, context: ExecuteContext): number {
    const [own, first] = [untext(value), (history[this.log.length] ??= untext(value))];
    if (own !== first) violations.push(`operation ${this.log.length + 1} is both ${first} and ${own}`);
    return super.execute(value, context);
  }
}

const between = (min: number, max: number): number => world.cluster.random.between(min, max);
const pick = <T>(list: readonly T[]): T => list[Math.floor(between(0, list.length))];
const shuffled = (): number[] =>
  NODE_IDS.map((nodeId) => [between(0, 1), nodeId])
    .toSorted(([a], [b]) => a - b)
    .map(([, nodeId]) => nodeId);
const runsGroup = (node: Node): boolean => world.groupsAt(node.nodeId).includes(GROUP);

const watch = (node: Node): void => {
  node.on('groupStopped', ({ error }) => violations.push(`node ${node.nodeId}: ${String(error)}`));
  let before: readonly string[] = [];
  node.on('executed', ({ groupIdx }) => {
    if (groupIdx !== GROUP || !runsGroup(node)) return;
    const { version, formerDisks } = node.showMembership(GROUP);
    if (before.some((disk) => !formerDisks.includes(disk))) returns.add(version);
    before = node.showMembership(GROUP).members.some(({ storageId }) => storageId === '') ? formerDisks : [];
  });
};

/** Calls are not awaited, since those of a node that crashes never settle. */
const call = async (): Promise<void> => {
  for (let serial = 1; !stop.signal.aborted; serial++, await world.sleep(between(0, 80))) {
    const node = pick(world.cluster.nodes.filter(runsGroup));
    const [value, least] = [`v${serial}`, acknowledged];
    node?.propose(GROUP, text(value), LOG).then(
      ({ result }) => {
        acknowledged = Math.max(acknowledged, result);
        return ends.set(value, result);
      },
      ({ outcome }) => ends.set(value, outcome),
    );
    pick(world.cluster.nodes.filter(runsGroup))
      ?.read(GROUP, LOG, undefined)
      .then(
        ({ result }) => result.length < least && violations.push(`a read lacks operation ${least}`),
        () => {},
      );
  }
};

const place = (nodeId: number, voters: readonly number[], timeoutMs: number): Promise<boolean> =>
  world
    .admin(nodeId)
    .post('/placement/members', { group: GROUP, voters, learners: [], timeoutMs }, {})
    .then(
      () => true,
      () => false,
    );

const move = async (): Promise<void> => {
  while (returns.size < RETURNS && violations.length === 0) {
    const nodeId = world.cluster.leaderOf(GROUP)?.nodeId ?? pick(NODE_IDS);
    const asked = pick([nodeId, nodeId, pick(NODE_IDS)]);
    await place(asked, shuffled().slice(0, pick([2, 3, 3])), 3_000);
    await world.sleep(between(0, 300));
  }
};

const faults: readonly (() => unknown)[] = [
  async () => {
    const nodeId = pick(NODE_IDS);
    world.crash(nodeId, pick(['lost', 'kept']));
    await world.sleep(between(0, 500));
    watch(await world.cluster.boot(nodeId));
  },
  () => {
    const [nodeIds, at] = [shuffled(), pick([1, 1, 2])];
    world.cluster.partition([nodeIds.slice(0, at), nodeIds.slice(at)], { silent: pick([true, false]) });
  },
  () => world.cluster.network.block(pick(NODE_IDS), pick(NODE_IDS)),
  () => {
    const [from, to] = shuffled();
    world.cluster.network.setLink(from, to, { delayMs: [0, pick([50, 500, 3_000])], reorder: true });
  },
];

const mend = (): void => {
  world.cluster.heal();
  for (const from of NODE_IDS) for (const to of NODE_IDS) world.cluster.network.setLink(from, to, {});
};

const disturb = async (): Promise<void> => {
  while (!stop.signal.aborted) {
    for (let left = pick([1, 2]); left > 0; left--) {
      await pick(faults)();
      await world.sleep(between(0, 1_200));
    }
    mend();
    await world.sleep(between(0, 1_500));
  }
};

test.each(upTo(lastSeed - firstSeed + 1, firstSeed))(
  'replicas agree, and tell callers the truth (seed %d)',
  async (seed) => {
    stop = new AbortController();
    [history, ends, acknowledged, violations, returns] = [[], new Map(), 0, [], new Set()];
    // Even seeds make replicas return by a checkpoint, odd ones by the log.
    const node = { timeoutMs: 4_000, tuning: seed % 2 === 0 ? tuning : {} };
    const stateMachines = (groupIdx: number) => (groupIdx === GROUP ? [new Witness()] : []);
    world = await PlacementCluster.start({ seed, voters: 4, groupCount: 2, stateMachines, node });
    const { cluster } = world;
    await world.complete(world.admin(1).post('/placement/directory', {}, {}));
    for (const each of cluster.nodes) watch(each);
    cluster.network.setBehaviour({ delayMs: [0.1, 5], duplicateRate: 0.05, dropRate: 0.01 });
    const background = Promise.all([call(), disturb()]);
    await cluster.complete(move(), 600_000).finally(() => stop.abort());
    await world.complete(background);
    expect(violations).toEqual([]);

    // All return, so that every copy of a proposal that still exists gets its chance.
    cluster.network.setBehaviour({ duplicateRate: 0, dropRate: 0 });
    const gather = async (): Promise<void> => {
      while (!(await place(pick(NODE_IDS), NODE_IDS, 10_000))) await world.sleep(100);
    };
    await cluster.complete(gather());
    await cluster.advance(node.timeoutMs);
    await world.append(GROUP, 'last');
    for (const nodeId of NODE_IDS) expect(await world.logAt(nodeId, GROUP)).toEqual(history);
    expect(violations).toEqual([]);
    expect(new Set(history).size).toBe(history.length);
    const untrue = [...ends].filter(([value, end]) => {
      const position = history.indexOf(value) + 1;
      if (typeof end === 'number') return position !== end;
      return end !== 'unknown' && end !== (position > 0 ? 'executed' : 'not-executed');
    });
    expect(untrue).toEqual([]);
    expect(acknowledged).toBeGreaterThan(RETURNS);
  },
  120_000,
);
