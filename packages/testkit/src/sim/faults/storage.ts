/** Faults of disks that the node keeps. Lost and swapped disks need spare machines, and are in lost-disk.ts. */

import { drawUnderWay, onOne, restart, type FaultRow } from './fault.ts';

const codes = ['STORAGE_IO', 'STORAGE_FULL'] as const;

export const storageFaults = {
  crashAtCommit: {
    does: 'the process dies at its commit number amount from now; it restarts at the end',
    weight: 4,
    draw: (random, shape) => ({
      ...onOne(random, shape, random.between(100, 4_000), 1 + random.below(20)),
      underWay: drawUnderWay(random),
    }),
    begin: (world, { nodes: [nodeId = 0], amount, underWay = 'lost' }) => {
      const node = world.node(nodeId);
      node.crashAt = { commit: node.disk.commits + amount, underWay };
      return () => {
        node.crashAt = undefined;
        restart(node, underWay);
      };
    },
  },
  slowDisk: {
    does: 'every commit takes amount times as long, and up to three run at once',
    weight: 3,
    draw: (random, shape) => onOne(random, shape, random.between(500, 5_000), random.between(5, 700)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { disk } = world.node(nodeId);
      disk.slowness = amount;
      disk.commitsAtOnce = 3;
      return () => {
        disk.slowness = 1;
        disk.commitsAtOnce = 1;
      };
    },
  },
  hungDisk: {
    does: 'no commit finishes until the fault ends',
    weight: 3,
    draw: (random, shape) => onOne(random, shape, random.between(100, 5_000), 0),
    begin: (world, { nodes: [nodeId = 0] }) => {
      const { disk } = world.node(nodeId);
      disk.hang();
      return () => disk.resume();
    },
  },
  failingDisk: {
    does: 'every commit fails until the fault ends; amount: 0 EIO, 1 disk full',
    weight: 3,
    draw: (random, shape) => onOne(random, shape, random.between(10, 4_000), random.below(2)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { disk } = world.node(nodeId);
      if (disk.broken !== undefined) return undefined;
      disk.broken = codes[amount] ?? 'STORAGE_IO';
      return () => {
        if (!world.node(nodeId).lost) disk.broken = undefined;
      };
    },
  },
  brokenDisk: {
    does: 'every commit fails for good, and the node is lost; amount: 0 EIO, 1 disk full',
    weight: 1,
    permanent: true,
    draw: (random, shape) => onOne(random, shape, 100, random.below(2)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      if (!world.mayLose(nodeId)) return undefined;
      const node = world.node(nodeId);
      node.lose();
      node.disk.broken = codes[amount] ?? 'STORAGE_IO';
      return () => {};
    },
  },
  bitFlip: {
    does: 'a bit of a stored row flips, and the process restarts at the end; it must restore a value that is chosen by then from its peers, and refuse to start on any other damage, which loses the node; amount: which row',
    weight: 1,
    permanent: true,
    draw: (random, shape) => onOne(random, shape, random.between(10, 4_000), random.below(1000)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      if (!world.mayLose(nodeId)) return undefined;
      // The same row must not be damaged on all disks, because it could not be restored then.
      if (world.nodeIds.some((id) => world.node(id).disk.damagedRows > 0)) return undefined;
      const node = world.node(nodeId);
      const groupIdx = amount % world.groupCount;
      const rows = node.disk.peek(groupIdx).records;
      // One index more than there are records: it stands for the meta row, which holds the promise.
      const row = rows[Math.floor(amount / world.groupCount) % (rows.length + 1)];
      // One time in five, more than the value is damaged.
      node.disk.damage(groupIdx, row?.instanceId, amount % 5 === 4 ? 'row' : 'value');
      node.suspect = true;
      return () => restart(node, 'lost');
    },
  },
} satisfies Record<string, FaultRow>;
