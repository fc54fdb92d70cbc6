/**
 * Disks that are lost, swapped or rolled back (docs/recovery.md, "A disk is lost"). None of these
 * faults may break safety. They occur only while every configuration that may be in force keeps a quorum, because a
 * group cannot recover once a majority has forgotten everything.
 *
 * Only nodes that saw a later state of a disk can notice that it was rolled back. So a disk is rolled back to a state
 * before restarts that its peers have seen. The peers refuse the disk until it is replaced, even after restarts of
 * their own, because of what is stored on their disks, as in production. Only peers without this record are told by the
 * simulator (sim/machine/rolled-back-disk.ts).
 */

import { drawing, drawNodes, oneNode, restart, Steps, type FaultRow } from './fault.ts';
import { RolledBackDisk } from '../machine/rolled-back-disk.ts';

/** Time between two restarts, long enough for peers to see the new incarnation, ms. */
const UPTIME_MS = 60;

export const lostDiskFaults = {
  wipedDisk: {
    does: 'the folder is lost; at the end the node starts with an empty folder, and with the members of that time in its options',
    weight: 4,
    draw: (random, shape) => ({
      durationMs: random.chance(0.5) ? 1 : random.between(1, 3_000),
      nodes: drawNodes(random, shape, 1),
      amount: 0,
    }),
    begin: (world, { nodes: [nodeId = 0] }) => {
      const node = world.node(nodeId);
      if (!world.changes || node.off || node.isAway || !world.roster.mayLose(nodeId)) return undefined;
      world.roster.forgot(nodeId);
      node.crash('lost');
      node.formerDisks.push(node.mount());
      node.off = true;
      return () => {
        if (node.off) world.operator.setUp(node);
      };
    },
  },
  formerDisk: {
    does: 'the node starts on a disk that it had before (amount selects which); at the end it returns to its latest disk',
    weight: 3,
    draw: drawing(oneNode, [50, 3_000], (random) => random.below(8)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const node = world.node(nodeId);
      const { formerDisks } = node;
      const former = formerDisks[amount % Math.max(1, formerDisks.length)];
      // Swapping does not repair a disk that has a problem of its own. And starting on a disk that may still be bound
      // would be no mistake.
      if (!world.changes || former === undefined || node.off || node.lost || node.suspect || node.isAway)
        return undefined;
      if (!world.roster.isFormerDisk(former.storageId) || world.wasAlone(former)) return undefined;
      node.crash('lost');
      const last = node.mount(former);
      node.isAway = true;
      node.boot();
      return () => {
        node.isAway = false;
        node.crash('lost');
        // The former disk was lost in the meantime because of another fault.
        if (node.disk !== former) return node.boot();
        node.mount(last);
        node.boot();
      };
    },
  },
  rolledBack: {
    does: 'the disk returns to a state before two restarts that its peers have seen; they refuse it, and at the end an empty disk replaces it',
    weight: 2,
    draw: drawing(oneNode, [500, 4_000]),
    begin: (world, { nodes: [nodeId = 0], durationMs }) => {
      const node = world.node(nodeId);
      const isWhole = node.isUp && !node.lost && !node.suspect && !node.isAway;
      if (!world.changes || !isWhole || !world.roster.isFounded) return undefined;
      const { disk } = node;
      const copy = node.copyOfDisk();
      const logs = world.snapshotLogs(node);
      restart(node, 'kept');
      const steps = new Steps(world);
      steps.after(UPTIME_MS, () => restart(node, 'kept'));
      steps.after(Math.max(3 * UPTIME_MS, 0.5 * durationMs), () => {
        const isThere = node.disk === disk && !node.off && !node.lost && !node.suspect && !node.isAway;
        // A node that was a quorum by itself could continue alone, because there are no peers that would notice.
        if (!isThere || !world.roster.mayLose(nodeId) || world.wasAlone(copy)) return;
        world.roster.forgot(nodeId);
        node.isAway = true;
        node.mount(copy);
        for (const restore of logs) restore();
        world.copies.set(copy.storageId, new RolledBackDisk(copy));
        node.boot();
        steps.undo(() => {
          world.copies.delete(copy.storageId);
          node.isAway = false;
          if (node.disk === copy) world.operator.setUp(node);
        });
      });
      return steps.end;
    },
  },
} satisfies Record<string, FaultRow>;
