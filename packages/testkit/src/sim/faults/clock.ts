/**
 * Faults of clocks. Monotonic clocks drift, jump forwards and stop, but never go back. The time of day may change in
 * any way.
 */

import { drawing, drawNodes, oneGroup, oneNode, type FaultRow } from './fault.ts';

const MILLION = 1_000_000;
const YEAR_MS = 365 * 86_400_000;
/** Just below the default of maxClockDriftPpm. */
const DRIFT_MAX_PPM = 89_999;

/** Leases are safe only while clocks keep their bound. So runs with one of these faults serve no lease reads. */
export const clockFaultsBeyond: readonly string[] = ['driftBeyond', 'clockJump', 'clockFreeze'];

export const clockFaults = {
  drift: {
    does: 'the clock drifts by amount parts per million, within the bound that leases assume',
    weight: 3,
    draw: drawing(oneNode, [2_000, 30_000], (random) => random.between(-DRIFT_MAX_PPM, DRIFT_MAX_PPM)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { machineClock } = world.node(nodeId);
      machineClock.setRate(1 + amount / MILLION);
      return () => machineClock.setRate(1);
    },
  },
  driftBeyond: {
    does: 'the clock runs at amount times its normal rate, beyond the bound that leases assume',
    weight: 2,
    draw: drawing(oneNode, [500, 6_000], (random) => random.between(0.2, 4)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { machineClock } = world.node(nodeId);
      machineClock.setRate(amount);
      return () => machineClock.setRate(1);
    },
  },
  clockJump: {
    does: 'the monotonic clock jumps amount ms forwards',
    weight: 2,
    draw: (random, shape) => ({
      durationMs: 1,
      nodes: drawNodes(random, shape, 1),
      amount: random.chance(0.5) ? random.between(1, 2_000) : random.between(2_000, 100_000),
    }),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      world.node(nodeId).machineClock.jump(amount);
      return () => {};
    },
  },
  wallJump: {
    does: 'the time of day is wrong by amount ms until the fault ends',
    weight: 2,
    draw: drawing(oneNode, [100, 10_000], (random) => Math.floor(random.between(-3_600_000, 3_600_000))),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { machineClock } = world.node(nodeId);
      machineClock.setWallOffset(amount);
      return () => machineClock.setWallOffset(0);
    },
  },
  leaderWallJump: {
    does: 'the time of day at the leader of a group is wrong by amount ms, up to a year, until the fault ends',
    weight: 1,
    namesGroup: true,
    draw: drawing(oneGroup, [10, 3_000], (random) => Math.floor(random.between(-YEAR_MS / 2, YEAR_MS))),
    begin: (world, { nodes: [groupIdx = 0], amount }) => {
      const leader = world.leaderOf(groupIdx);
      if (leader === 0) return undefined;
      const { machineClock } = world.node(leader);
      machineClock.setWallOffset(amount);
      return () => machineClock.setWallOffset(0);
    },
  },
  clockFreeze: {
    does: 'the monotonic clock and its timers stop',
    weight: 2,
    draw: drawing(oneNode, [50, 3_000]),
    begin: (world, { nodes: [nodeId = 0] }) => {
      const { machineClock } = world.node(nodeId);
      machineClock.setRate(0);
      return () => machineClock.setRate(1);
    },
  },
} satisfies Record<string, FaultRow>;
