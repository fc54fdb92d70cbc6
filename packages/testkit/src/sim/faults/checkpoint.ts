/**
 * Faults of checkpoints (docs/capacity.md): of the volume that stores them, of the messages that ship them, and of
 * both sides of a transfer. There are also requests of operators. Only runs with checkpoints have these faults.
 */

import { GaiosError } from '@gaios/sm-base';
import type { SeededRandom } from '../../ports/seeded-random.ts';
import {
  drawUnderWay,
  onOne,
  restart,
  undoAll,
  type FaultDraw,
  type FaultRow,
  type FaultyWorld,
} from './fault.ts';
import type { Shape } from '../cluster/shape.ts';
import type { FaultyNode } from './faulty-world.ts';

/**
 * The most file operations before a node dies. The range reaches from the start of one checkpoint across many
 * checkpoints.
 */
const OPERATIONS_MAX = 80;
const MESSAGES_MAX = 30;
/** Time between two looks for a node that sends or receives, ms. */
const LOOK_MS = 7;
/** Range of the number that selects a checkpoint file and a position in it. Larger than any such file. */
const POSITIONS = 1 << 20;

const dying = (random: SeededRandom, shape: Shape, countMax: number): FaultDraw => ({
  ...onOne(random, shape, random.between(100, 4_000), 1 + random.below(countMax)),
  underWay: drawUnderWay(random),
});

/** Errors with which a request of an operator may fail under faults. */
const CALL_CODES = [
  'CHECKPOINT_NOT_OFFERED',
  'CHECKPOINT_NOT_FOUND',
  'CHECKPOINT_FAILED',
  'RESULT_LOST',
  'OUTCOME_UNKNOWN',
  'UNKNOWN_GROUP',
  'TIMEOUT',
  'ABORTED',
  'CLOSED',
  'OVERLOADED',
  'NO_QUORUM',
  'NOT_A_MEMBER',
  'GROUP_STOPPED',
  'GROUP_STALLED',
  'STORAGE_FULL',
  'STORAGE_IO',
];

const isSide = (node: FaultyNode, side: 'sender' | 'receiver'): boolean =>
  node.node?.status().groups.some(({ checkpoints }) => {
    if (checkpoints === undefined) return false;
    return side === 'sender' ? checkpoints.sending > 0 : RECEIVING.includes(checkpoints.receiving);
  }) ?? false;

const RECEIVING: readonly string[] = ['receiving', 'installing', 'catching-up'];

/** Waits until a node sends or receives a checkpoint, and then applies `act` to it, once. */
const whenShipping = (
  world: FaultyWorld,
  side: 'sender' | 'receiver',
  act: (node: FaultyNode) => () => void,
): (() => void) => {
  let undo = (): void => {};
  const look = (): void => {
    const found = world.nodeIds.map((id) => world.node(id)).find((node) => node.isUp && isSide(node, side));
    if (found === undefined) timer = world.clock.setTimer(LOOK_MS, look);
    else undo = act(found);
  };
  let timer = world.clock.setTimer(0, look);
  return () => {
    timer.cancel();
    undo();
  };
};

/** Strikes a node that sends or receives a checkpoint: it dies, closes in order, or is cut off from all others. */
const strike =
  (world: FaultyWorld, amount: number) =>
  (node: FaultyNode): (() => void) => {
    if (amount % 3 === 2) {
      const others = world.nodeIds.filter((id) => id !== node.nodeId);
      const undos = others.map((id) => world.links.cut(node.nodeId, id));
      return undoAll(undos);
    }
    if (amount % 3 === 1) node.close();
    else node.crash('kept');
    return () => {
      if (!node.off && !node.lost) restart(node, 'lost');
    };
  };

/**
 * Whether the other nodes can do without the data of this node: they know all instances to be chosen that its
 * checkpoints contain.
 */
const mayBeImpaired = (world: FaultyWorld, node: FaultyNode): boolean => {
  const isWhole = node.disk.volume !== undefined && !node.off && !node.isAway && !node.isImpaired;
  const others = world.nodeIds.map((id) => world.node(id)).filter((each) => each !== node);
  if (!isWhole || others.some(({ isImpaired }) => isImpaired) || !world.mayLose(node.nodeId)) return false;
  return Array.from({ length: world.groupCount }, (_, groupIdx) => groupIdx).every((groupIdx) => {
    const newest = Math.max(0, ...node.disk.checkpoints(groupIdx));
    return others
      .filter((each) => world.roster.isBound(each, groupIdx))
      .every(({ disk }) => (disk.peek(groupIdx).meta?.chosenUpTo ?? 0) >= newest);
  });
};

export const checkpointFaults = {
  crashAtFile: {
    does: 'the process dies at operation number amount of its volume from now, which loses what was not synced; it restarts at the end',
    weight: 6,
    draw: (random, shape) => dying(random, shape, OPERATIONS_MAX),
    begin: (world, { nodes: [nodeId = 0], amount, underWay = 'lost' }) => {
      const node = world.node(nodeId);
      const { volume } = node.disk;
      if (volume === undefined) return undefined;
      node.checkpoints.dieAtFile(amount, underWay);
      return () => {
        volume.crashAt = Infinity;
        restart(node, 'lost');
      };
    },
  },
  crashAtShipping: {
    does: 'the process dies at message number amount from now that ships a checkpoint, sent or received; it restarts at the end',
    weight: 6,
    draw: (random, shape) => dying(random, shape, MESSAGES_MAX),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const node = world.node(nodeId);
      node.checkpoints.trouble.diesOf = amount;
      return () => {
        node.checkpoints.trouble.diesOf = Infinity;
        restart(node, 'lost');
      };
    },
  },
  fullVolume: {
    does: 'the volume has room for only amount more bytes until the fault ends',
    weight: 3,
    draw: (random, shape) =>
      onOne(random, shape, random.between(100, 4_000), random.pick([0, 50, 700, 20_000])),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { volume } = world.node(nodeId).disk;
      if (volume === undefined || volume.bytesMax < Infinity) return undefined;
      volume.bytesMax = volume.used + amount;
      world.checkpoints.excuses.give('files', nodeId);
      return () => {
        volume.bytesMax = Infinity;
      };
    },
  },
  failingFiles: {
    does: 'file operations fail, including syncs; amount: probability',
    weight: 3,
    draw: (random, shape) =>
      onOne(random, shape, random.between(100, 4_000), random.pick([0.01, 0.05, 0.3, 1])),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { disk } = world.node(nodeId);
      disk.fileFailures = amount;
      return () => {
        disk.fileFailures = 0;
      };
    },
  },
  shortTransfers: {
    does: 'reads and writes of files transfer only some of their bytes; amount: probability',
    weight: 2,
    draw: (random, shape) => onOne(random, shape, random.between(500, 5_000), random.pick([0.1, 0.5])),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { scarcity } = world.node(nodeId).checkpoints;
      scarcity.shortTransfers = amount;
      return () => {
        scarcity.shortTransfers = 0;
      };
    },
  },
  noDescriptors: {
    does: 'no file of a checkpoint can be opened until the fault ends',
    weight: 2,
    draw: (random, shape) => onOne(random, shape, random.between(50, 3_000), 0),
    begin: (world, { nodes: [nodeId = 0] }) => {
      const { scarcity } = world.node(nodeId).checkpoints;
      scarcity.noDescriptors = true;
      return () => {
        scarcity.noDescriptors = false;
      };
    },
  },
  slowLoad: {
    does: 'loading a checkpoint holds the thread of any node for amount ms',
    weight: 3,
    draw: (random) => ({
      durationMs: random.between(2_000, 8_000),
      nodes: [],
      amount: random.between(200, 3_000),
    }),
    begin: (world, { amount }) => {
      const nodes = world.nodeIds.map((id) => world.node(id));
      for (const { checkpoints } of nodes) checkpoints.loadMs = amount;
      return () => {
        for (const { checkpoints } of nodes) checkpoints.loadMs = 0;
      };
    },
  },
  badChunks: {
    does: 'bits flip in the content of chunks, where the checksums of frames do not notice; amount: probability',
    weight: 3,
    draw: (random, shape) => onOne(random, shape, random.between(200, 5_000), random.pick([0.05, 0.3, 0.7])),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const noise = world.node(nodeId).checkpoints.trouble;
      world.checkpoints.excuses.give('chunks', nodeId);
      noise.rates = { lost: 0, doubled: 0, late: 0, changed: amount };
      return () => noise.end();
    },
  },
  strayChunks: {
    does: 'messages that ship checkpoints are lost, duplicated and delayed; amount: probability of each',
    weight: 3,
    draw: (random, shape) => onOne(random, shape, random.between(200, 5_000), random.between(0.05, 0.4)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const noise = world.node(nodeId).checkpoints.trouble;
      noise.rates = { lost: amount, doubled: amount, late: amount, changed: 0 };
      return () => noise.end();
    },
  },
  strikeSender: {
    does: 'the next node that sends a checkpoint dies, closes or is cut off (amount modulo 3) until the fault ends',
    weight: 4,
    draw: (random) => ({ durationMs: random.between(100, 5_000), nodes: [], amount: random.below(3) }),
    begin: (world, { amount }) => whenShipping(world, 'sender', strike(world, amount)),
  },
  strikeReceiver: {
    does: 'the next node that receives or installs a checkpoint dies, closes or is cut off (amount modulo 3) until the fault ends',
    weight: 4,
    draw: (random) => ({ durationMs: random.between(100, 5_000), nodes: [], amount: random.below(3) }),
    begin: (world, { amount }) => whenShipping(world, 'receiver', strike(world, amount)),
  },
  leftBehind: {
    does: 'the node is cut off from all others, which continue and cut off their logs',
    weight: 6,
    draw: (random, shape) => onOne(random, shape, random.between(500, 4_000), 0),
    begin: (world, { nodes: [nodeId = 0] }) => {
      const undos = world.nodeIds.filter((id) => id !== nodeId).map((id) => world.links.cut(nodeId, id));
      return undoAll(undos);
    },
  },
  damagedFile: {
    does: 'a bit of a checkpoint file flips, and the process restarts at the end; amount: which bit',
    weight: 2,
    draw: (random, shape) => onOne(random, shape, random.between(10, 3_000), random.below(POSITIONS)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const node = world.node(nodeId);
      const { disk } = node;
      const inOne = /^\/checkpoints\/\d+\/\d/;
      const files = (disk.volume?.paths() ?? []).filter(
        (path) => inOne.test(path) && !path.endsWith('/empty'),
      );
      const path = files[amount % Math.max(1, files.length)];
      if (path === undefined || !mayBeImpaired(world, node) || !disk.damageFile(path, amount))
        return undefined;
      world.checkpoints.excuses.give('damage', nodeId, Number(path.split('/')[2]));
      return () => restart(node, 'lost');
    },
  },
  lostFiles: {
    does: 'the folder of the checkpoints is lost while the process is down, and the log is not; the process restarts at the end',
    weight: 2,
    draw: (random, shape) => onOne(random, shape, random.between(1, 2_000), 0),
    begin: (world, { nodes: [nodeId = 0] }) => {
      const node = world.node(nodeId);
      if (!mayBeImpaired(world, node)) return undefined;
      world.checkpoints.excuses.give('damage', nodeId);
      node.crash('kept');
      node.disk.loseFiles();
      node.checkpoints.lacksFiles = true;
      return () => restart(node, 'lost');
    },
  },
  lostLog: {
    does: 'the log is lost, and the checkpoints and the states of the machines are not; the node starts again at the end',
    weight: 2,
    draw: (random, shape) => onOne(random, shape, random.between(1, 2_000), 0),
    begin: (world, { nodes: [nodeId = 0] }) => {
      const node = world.node(nodeId);
      const isWhole = !node.off && !node.isAway && !node.disk.hasDamagedFiles;
      if (!world.changes || !isWhole || !world.roster.mayLose(nodeId)) return undefined;
      world.roster.forgot(nodeId);
      node.crash('lost');
      const former = node.mount();
      node.formerDisks.push(former);
      const { disk } = node;
      // The skips are stored with the log.
      if (disk.volume !== undefined) former.volume?.copyTo(disk.volume, 'skips.json');
      for (const [name, file] of former.kept) disk.kept.set(name, file.copy());
      for (const [name, folder] of former.databases) disk.databases.set(name, folder.copy());
      node.off = true;
      return () => {
        if (!node.off || node.disk !== disk) return;
        node.members = world.roster.joining(nodeId);
        node.off = false;
        node.boot();
      };
    },
  },
  lostStates: {
    does: 'the folders of the machines are lost while the process is down, and log and checkpoints are not; it restarts at the end',
    weight: 2,
    draw: (random, shape) => onOne(random, shape, random.between(1, 2_000), 0),
    begin: (world, { nodes: [nodeId = 0] }) => {
      const node = world.node(nodeId);
      if (!mayBeImpaired(world, node)) return undefined;
      node.crash('kept');
      node.disk.kept.clear();
      node.disk.databases.clear();
      return () => restart(node, 'lost');
    },
  },
  failingMachines: {
    does: 'machines cannot provide checkpoints until the fault ends',
    weight: 2,
    draw: (random, shape) => onOne(random, shape, random.between(100, 3_000), 0),
    begin: (world, { nodes: [nodeId = 0] }) => {
      const node = world.node(nodeId);
      world.checkpoints.excuses.give('machines', nodeId);
      node.checkpoints.machinesFail = true;
      return () => {
        node.checkpoints.machinesFail = false;
      };
    },
  },
  takeCheckpoint: {
    does: 'an operator makes all replicas of a group take a checkpoint at the same instance; amount: the group',
    weight: 4,
    draw: (random, shape) => onOne(random, shape, 1, random.below(shape.groups)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { node, process, isUp, disk } = world.node(nodeId);
      if (!isUp || node === undefined || process === undefined || disk.volume === undefined) return undefined;
      const complain = (error: unknown): void => {
        const isKnown = error instanceof GaiosError && CALL_CODES.includes(error.code);
        if (!process.isDead && !isKnown) world.complain(error);
      };
      process.enter(() => void node.checkpoint(amount, { timeoutMs: 5_000 }).catch(complain));
      return () => {};
    },
  },
  checkpointKnobs: {
    does: 'until the fault ends, an operator may have paused the log cleaner and the replayer, and changes how many instances are kept; amount: the combination',
    weight: 3,
    draw: (random, shape) => onOne(random, shape, random.between(100, 3_000), random.below(60)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { node, process, isUp, disk } = world.node(nodeId);
      if (!isUp || node === undefined || process === undefined || disk.volume === undefined) return undefined;
      const inProcess = (act: () => void): void =>
        process.enter(() => {
          try {
            act();
          } catch (error) {
            const code = error instanceof GaiosError ? error.code : '';
            const isClosing = code === 'CLOSED' && node.status().state === 'closing';
            if (code !== 'UNKNOWN_GROUP' && code !== 'NOT_A_MEMBER' && !isClosing) world.complain(error);
          }
        });
      inProcess(() => {
        if (amount % 2 === 0) node.pauseLogCleaner();
        if (amount % 3 === 0) node.pauseCheckpointReplayer();
        node.setHoldLogCount(amount % world.groupCount, amount % 7);
      });
      return () =>
        inProcess(() => {
          node.continueLogCleaner();
          node.continueCheckpointReplayer();
        });
    },
  },
} satisfies Record<string, FaultRow>;
