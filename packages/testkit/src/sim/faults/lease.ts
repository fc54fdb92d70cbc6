/**
 * Faults that target leaders and the conditions that their leases depend on (docs/internals/protocol.md, "Leases").
 * Random faults seldom occur in a harmful order. Faults with several steps derive their random choices from `amount`,
 * so that a scenario remains plain data.
 */

import { GaiosError } from '@gaios/sm-base';
import { SeededRandom } from '../../ports/seeded-random.ts';
import {
  allNodes,
  drawing,
  drawUnderWay,
  oneGroup,
  oneNode,
  restart,
  Steps,
  undoAll,
  type FaultRow,
  type FaultyWorld,
  type Undo,
} from './fault.ts';

/** Number of different courses that a fault with several steps can take. */
const WAYS = 1_000_000;
/** Just below the default of maxClockDriftPpm. */
const DRIFT = 89_999 / 1_000_000;
/** Range of the factor by which the support time of one node may differ from that of the others. */
const OTHER_SUPPORT: readonly [number, number] = [0.4, 2];
/** Slightly more than the options require of an election timeout, so that leases survive a lost heartbeat. */
const leastSupportMs = (heartbeatMs: number): number => Math.max(3 * heartbeatMs, 2.4 * heartbeatMs + 60);

/** What happens to the last supporter. `ms` is a share of the support time. */
const fates: readonly ((world: FaultyWorld, nodeId: number, ms: number, steps: Steps) => void)[] = [
  (world, nodeId, ms, steps) => {
    const node = world.node(nodeId);
    node.crash('lost');
    steps.after(ms, () => node.boot());
    steps.undo(() => node.boot());
  },
  (world, nodeId, ms, steps) => {
    const { process } = world.node(nodeId);
    process?.pause(ms);
    steps.undo(() => process?.resume());
  },
  (world, nodeId, ms, steps) => {
    const node = world.node(nodeId);
    node.close();
    steps.after(ms, () => restart(node, 'lost'));
    steps.undo(() => restart(node, 'lost'));
  },
  () => {},
];

const lastSupporter = (world: FaultyWorld, leader: number, amount: number): Undo => {
  const { links, supportMs, voters, nodeIds } = world;
  const random = new SeededRandom(amount);
  const steps = new Steps(world);
  const others = nodeIds.filter((id) => id !== leader);
  for (let at = others.length - 1; at > 0; at--) {
    const other = random.below(at + 1);
    [others[at], others[other]] = [others[other] ?? 0, others[at] ?? 0];
  }
  // Together with the leader, these nodes are just a quorum.
  const kept = others.slice(0, Math.floor(voters / 2));
  const [last] = kept;
  if (last === undefined) return steps.end;
  const part = (other: number): void => {
    if (random.chance(0.3)) steps.undo(links.cut(leader, other));
    else {
      steps.undo(links.block(leader, other));
      if (random.chance(0.7)) steps.undo(links.block(other, leader));
    }
  };
  // The clock of the leader is slow while all others are fast, or the other way round.
  if (random.chance(0.5)) {
    const share = random.chance(0.8) ? -1 : 1;
    for (const nodeId of nodeIds) {
      const { machineClock } = world.node(nodeId);
      machineClock.setRate(1 + (nodeId === leader ? share : -share) * DRIFT);
      steps.undo(() => machineClock.setRate(1));
    }
  }
  for (const other of others.slice(kept.length)) part(other);
  const fate = random.pick(fates);
  const fateMs = random.between(1, supportMs * random.pick([0.05, 0.3, 1.5]));
  steps.after(random.between(0, 1.2 * supportMs), () => {
    fate(world, last, fateMs, steps);
    steps.after(random.between(0, 0.1 * supportMs), () => part(last));
  });
  return steps.end;
};

/** Errors with which a transfer of the leadership may fail. */
const TRANSFER_ENDS: readonly string[] = [
  'NOT_MASTER',
  'TRANSFER_FAILED',
  'TIMEOUT',
  'ABORTED',
  'CLOSED',
  'GROUP_STOPPED',
  'GROUP_STALLED',
  // The target has become the leader, and is asked to hand over to itself.
  'INVALID_ARGUMENT',
];

const transfer = (world: FaultyWorld, groupIdx: number, random: SeededRandom, steps: Steps): void => {
  const leader = world.leaderOf(groupIdx);
  const { node, process } = leader === 0 ? {} : world.node(leader);
  const to = random.pick(world.nodeIds);
  if (node === undefined || process === undefined) return;
  if (random.chance(0.3)) {
    const { links } = world;
    steps.after(random.between(0, 4), () => steps.undo(links.block(leader, to)));
    if (random.chance(0.5)) steps.undo(links.block(to, leader));
  }
  const controller = new AbortController();
  if (random.chance(0.4)) steps.after(random.between(0, 5), () => controller.abort());
  const options = { timeoutMs: random.pick([5, 500, 5_000]), signal: controller.signal };
  world.handOversAsked++;
  process.enter(() => {
    node.transferMaster(groupIdx, to, options).catch((error: unknown) => {
      const code = error instanceof GaiosError ? error.code : '';
      if (!process.isDead && !TRANSFER_ENDS.includes(code)) world.complain(error);
    });
  });
};

export const leaseFaults = {
  lastSupporter: {
    does: 'the leader of a group keeps only as many supporters as it needs; then one of them is restarted, paused, closed or left alone, and its link to the leader is cut; amount: seed of the details',
    weight: 5,
    namesGroup: true,
    draw: drawing(oneGroup, [1_000, 5_000], (random) => random.below(WAYS)),
    begin: (world, { nodes: [groupIdx = 0], amount }) => {
      const leader = world.leaderOf(groupIdx);
      return leader === 0 ? undefined : lastSupporter(world, leader, amount);
    },
  },
  chain: {
    does: 'each node can reach only its neighbours in a line; amount: 1 if connections stay open',
    weight: 2,
    draw: drawing(allNodes, [1_000, 8_000], (random) => random.below(2)),
    begin: ({ links }, { nodes, amount }) => {
      const undos = nodes.flatMap((a, at) =>
        nodes
          .slice(at + 2)
          .flatMap((b) => (amount === 1 ? [links.block(a, b), links.block(b, a)] : [links.cut(a, b)])),
      );
      return undoAll(undos);
    },
  },
  handOver: {
    does: 'the leader of a group is closed, so that it hands over, and dies amount port calls later; it restarts at the end',
    weight: 3,
    namesGroup: true,
    draw: (random, { groups }) => ({
      durationMs: random.between(50, 2_000),
      nodes: [random.below(groups)],
      amount: random.chance(0.3) ? 1_000 : 1 + random.below(40),
      underWay: drawUnderWay(random),
    }),
    begin: (world, { nodes: [groupIdx = 0], amount, underWay }) => {
      const leader = world.leaderOf(groupIdx);
      if (leader === 0) return undefined;
      const node = world.node(leader);
      node.close();
      node.dieAfter(amount, underWay);
      return () => restart(node, underWay);
    },
  },
  transfer: {
    does: 'the master of a group hands over repeatedly; amount: seed of the details (the target, whether the call is aborted, and whether the two nodes are cut off from each other)',
    weight: 4,
    namesGroup: true,
    draw: drawing(oneGroup, [50, 3_000], (random) => random.below(WAYS)),
    begin: (world, { nodes: [groupIdx = 0], amount, durationMs }) => {
      if (world.leaderOf(groupIdx) === 0) return undefined;
      const random = new SeededRandom(amount);
      const steps = new Steps(world);
      const times = 1 + random.below(3);
      for (let time = 0; time < times; time++) {
        steps.after((time * durationMs) / times, () => transfer(world, groupIdx, random, steps));
      }
      return steps.end;
    },
  },
  hangLeader: {
    does: 'no commit of the node that leads a group finishes until the fault ends',
    weight: 2,
    namesGroup: true,
    draw: drawing(oneGroup, [500, 12_000]),
    begin: (world, { nodes: [groupIdx = 0] }) => {
      const leader = world.leaderOf(groupIdx);
      if (leader === 0) return undefined;
      const { disk } = world.node(leader);
      disk.hang();
      return () => disk.resume();
    },
  },
  otherSupport: {
    does: 'the process restarts, and from then on supports its peers for amount times the normal time',
    weight: 2,
    draw: drawing(oneNode, [1, 500], (random) => random.between(...OTHER_SUPPORT)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const node = world.node(nodeId);
      node.supportMs = Math.ceil(Math.max(leastSupportMs(world.heartbeatMs), world.supportMs * amount));
      node.crash('lost');
      return () => node.boot();
    },
  },
} satisfies Record<string, FaultRow>;
