/** The startup check of a `StateMachine` with a `stateHash` in a rollout, and who waits for it. */

import { Readable } from 'node:stream';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { SnapshotStateMachine } from '@gaios/sm-base';
import { add, cluster, start, votersOf, warnings } from './cluster.ts';

const pause = (ms) => new Promise((resolve) => cluster.clock.setTimer(ms, resolve));

class Unhashed extends SnapshotStateMachine {
  smId = 1;
  count = 0;
  execute() {
    return ++this.count;
  }
  beginSnapshot() {
    return { bytes: Readable.from([Uint8Array.of(this.count)]), abort() {} };
  }
  async loadSnapshot(_, pieces) {
    for await (const piece of pieces) this.count = piece[0];
  }
}

class Hashed extends Unhashed {
  stateHash() {
    return Uint8Array.of(this.count);
  }
}

class Misreads extends Hashed {
  async loadSnapshot(groupIdx, pieces) {
    await super.loadSnapshot(groupIdx, pieces);
    this.count--;
  }
}

class Miscounts extends Hashed {
  execute() {
    return (this.count += 2);
  }
}

/** The hash takes so long, in slices of 10 ms. */
const taking = (ms, Base = Hashed) =>
  class extends Base {
    async stateHash(_, slices) {
      for (let spentMs = 0; spentMs < ms; spentMs += 10) {
        await pause(10);
        await slices.pause();
      }
      return super.stateHash();
    }
  };

class Throws extends Unhashed {
  stateHash() {
    throw new Error('a bug');
  }
}

const image = (Machine) => ({ stateMachines: () => [new Machine()] });
const isReady = (nodeId) => cluster.node(nodeId).readiness({ forTraffic: true }).ready;

const timeOf = async (work) => {
  const fromMs = cluster.clock.monotonicMs();
  await work();
  return cluster.clock.monotonicMs() - fromMs;
};

const fill = async (Machine, { groupCount = 1, ...options } = {}) => {
  await start({
    groupCount,
    ...image(Machine),
    ...options,
    node: { ...(options.discover !== false && { placement: 'spread' }), ...options.node },
  });
  const [node] = cluster.nodes;
  const groups = Array.from({ length: groupCount }, (_, groupIdx) => groupIdx);
  await cluster.complete(Promise.all(groups.map((groupIdx) => node.propose(groupIdx, Uint8Array.of(1), 1))));
  await cluster.advance(500);
};

/** After this, the log does not lead to the state of that group, and has no reports about it. */
const replaceLog = async (groupIdx) => {
  for (let count = 0; count < 20; count++) await add(groupIdx);
  for (const node of cluster.nodes) await cluster.complete(node.checkpoint(groupIdx));
  await cluster.advance(60_000);
};
const shortLog = { holdLogCount: 5, compareIntervalMs: 3_600_000 };

describe('a bad image', () => {
  test('that misreads checkpoints never starts, and the good one does', async () => {
    let delayMs = 0;
    class Late extends Hashed {
      stateHash() {
        return pause(delayMs).then(() => super.stateHash());
      }
    }
    await fill(Late, { node: { tuning: shortLog } });
    await replaceLog(0);
    // The voters answer so late that only the startup check keeps the new node waiting.
    delayMs = 1_150;
    await expect(cluster.rollOut(image(taking(240, Misreads)))).rejects.toThrow('differs in the state');
    expect([cluster.isRunning(4), votersOf(0)]).toEqual([false, [1, 2, 3]]);
    await cluster.rollOut(image(Hashed));
    expect(await add(0)).toBe(22);
  });

  test('gets no vote of a stopping node in a group that was not in its sample', async () => {
    await fill(Hashed, { groupCount: 2, node: { tuning: { ...shortLog, electionTimeoutMs: 4_000 } } });
    await replaceLog(1);
    const stateMachines = (groupIdx) => [groupIdx === 0 ? new Hashed() : new (taking(900, Misreads))()];
    await expect(cluster.rollOut({ stateMachines })).rejects.toThrow('group 1 lacks a voter');
    expect(votersOf(1)).toEqual([1, 2, 3]);
    await cluster.rollOut(image(Hashed));
    expect(await add(1)).toBe(22);
  });

  test('that executes differently is not ready on a kept disk, and the good one is', async () => {
    await fill(Hashed, { groupCount: 3 });
    await expect(cluster.rollOut({ keepDisks: true, ...image(Miscounts) })).rejects.toThrow(
      'The node has started with this state',
    );
    expect(cluster.nodeIds.filter(isReady)).toHaveLength(2);
    expect(await timeOf(() => cluster.rollOut({ keepDisks: true, ...image(Hashed) }))).toBeLessThan(6_000);
    expect(cluster.nodes.flatMap((node) => node.status().groups.flatMap(({ forks = [] }) => forks))).toEqual(
      [],
    );
    expect(await add(2)).toBe(2);
  });
});

test.each([false, true])(
  'a bad hash stops a rollout although the log is whole, with keepDisks: %s',
  async (keepDisks) => {
    await fill(Hashed);
    await expect(cluster.rollOut({ keepDisks, ...image(Throws) })).rejects.toThrow('throws on this node');
    await cluster.rollOut({ keepDisks, ...image(Hashed) });
    expect(await add(0)).toBe(2);
  },
);

test.each([false, true])('another hash needs a higher version, with keepDisks: %s', async (keepDisks) => {
  class Rehashed extends Hashed {
    stateHash() {
      return Uint8Array.of(0, this.count);
    }
  }
  class Rehashed2 extends Rehashed {
    static version = 2;
  }
  await fill(Hashed);
  await expect(cluster.rollOut({ keepDisks, ...image(Rehashed) })).rejects.toThrow('higher `static version`');
  await cluster.rollOut({ keepDisks, ...image(Hashed) });
  await cluster.rollOut({ keepDisks, ...image(Rehashed2) });
  expect(await add(0)).toBe(2);
});

describe('on a kept disk', () => {
  const restart = async (Machine, more = {}) => {
    await cluster.stop(3);
    await cluster.complete(cluster.boot(3, { ...image(Machine), ...more }));
    await cluster.until('it has a leader', () => cluster.node(3).status().groups[0].leader > 0);
  };

  test('only readiness waits', async () => {
    await fill(Hashed, { discover: false });
    await restart(taking(200));
    expect(cluster.node(3).readiness().reasons).toMatchObject([{ code: 'NOT_COMPARED' }]);
    expect(await timeOf(() => cluster.until('it is ready', () => isReady(3)))).toBeLessThan(900);
  });

  test.each([
    ['there is no hash', Unhashed, {}, 0],
    ['comparisons are off', taking(200), { tuning: { compareIntervalMs: 0 } }, 0],
    ['the hash is slow', taking(60_000), {}, 600],
  ])('readiness does not wait if %s', async (_, Machine, more, limitMs) => {
    await fill(Machine, { discover: false });
    await restart(Machine, more);
    expect(await timeOf(() => cluster.until('it is ready', () => isReady(3)))).toBeLessThanOrEqual(limitMs);
  });

  test('voters that have just been compared answer all the same', async () => {
    await fill(taking(200), { discover: false });
    await restart(taking(200));
    await cluster.advance(1_000);
    await cluster.complete(cluster.node(3).checkpoint(0));
    await restart(taking(200, Misreads));
    await cluster.advance(3_000);
    expect(cluster.node(3).readiness().reasons).toMatchObject([{ code: 'GROUP_NOT_RUNNING' }]);
  });

  test('a node that has stored a wrong state is ready once it has loaded the right one', async () => {
    await fill(Hashed, { discover: false });
    await restart(Miscounts, { tuning: { compareIntervalMs: 0, checkpointEveryInstances: 1 } });
    await cluster.advance(1_000);
    await restart(Hashed);
    await cluster.advance(1_000);
    expect(cluster.node(3).readiness().reasons).toMatchObject([
      { text: expect.stringContaining('fork resolve --group 0') },
    ]);
    await cluster.complete(cluster.node(3).reloadState(0, 1));
    await cluster.until('it is ready', () => isReady(3));
  });

  test('a fork from before the start does not keep a node unready', async () => {
    await fill(Hashed, { discover: false, groupCount: 2 });
    const made = [];
    class Listed extends Hashed {
      at = made.push(this);
    }
    await restart(Listed);
    await cluster.advance(3_000);
    made.at(-1).count++;
    await cluster.complete(cluster.node(3).checkpoint(1));
    await cluster.until('it differs', () => cluster.node(3).status().groups[1].forks?.length > 0, 60_000);
    await restart(Hashed);
    await cluster.until('it is ready', () => isReady(3));
    expect((await cluster.complete(cluster.node(3).propose(1, Uint8Array.of(1), 1))).result).toBe(2);
  });

  test('a failed startup check outlasts a restart, unless the class has lost its hash', async () => {
    await fill(Hashed, { discover: false });
    for (const Machine of [Miscounts, Miscounts, Unhashed]) {
      await restart(Machine);
      await cluster.advance(1_000);
      expect(isReady(3)).toBe(Machine === Unhashed);
    }
  });

  test('a group whose startup check hangs does not hold up the startup checks of the others', async () => {
    const hashed = [];
    class Hangs extends Hashed {
      stateHash(groupIdx) {
        hashed.push(groupIdx);
        return hashed.length === 1 ? pause(5_000).then(() => super.stateHash()) : super.stateHash();
      }
    }
    await fill(Hashed, { discover: false, groupCount: 2 });
    await restart(Hangs);
    await cluster.advance(1_000);
    expect(new Set(hashed).size).toBe(2);
    await cluster.advance(5_000);
  });

  test('readiness does not wait for a voter that is down', async () => {
    await fill(taking(200), { discover: false });
    await cluster.stop(2);
    await cluster.advance(2_000);
    await restart(taking(200));
    expect(isReady(3)).toBe(true);
  });

  test('a single node does not wait', async () => {
    await fill(taking(200), { discover: false, voters: 1 });
    await cluster.restart(1);
    await cluster.until('it leads', () => cluster.node(1).status().groups[0].leader > 0);
    expect(isReady(1)).toBe(true);
  });

  test('a whole cluster that restarts is ready once it has a leader and has been compared', async () => {
    await fill(Hashed, { discover: false });
    for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
    await cluster.startAll();
    await cluster.until('it has a leader', () => cluster.node(1).status().groups[0].leader > 0);
    expect(await timeOf(() => cluster.until('all are ready', () => [1, 2, 3].every(isReady)))).toBeLessThan(
      400,
    );
  });
});

describe('a slow hash without slices', () => {
  let calls;
  let running;
  let runningMax;
  /** Stands for a hash that blocks its process for five seconds. */
  class Blocks extends Unhashed {
    stateHash() {
      calls++;
      running.add(this.nodeId);
      runningMax = Math.max(runningMax, running.size);
      return pause(5_000).then(() => (running.delete(this.nodeId), Uint8Array.of(this.count)));
    }
  }
  beforeEach(() => {
    calls = runningMax = 0;
    running = new Set();
  });

  test.each([false, true])('is taken by one node of two rollouts, with keepDisks: %s', async (keepDisks) => {
    await fill(Blocks, { node: { tuning: { compareIntervalMs: 3_600_000 } } });
    await cluster.rollOut({ keepDisks });
    await cluster.rollOut({ keepDisks });
    expect(calls).toBe(1);
  });

  test('holds up no start once a peer has taken it, and is tried again when it has become quick', async () => {
    await fill(Blocks);
    await cluster.advance(60_000);
    calls = 0;
    expect(await timeOf(() => cluster.rollOut({ keepDisks: true }))).toBeLessThan(3_000);
    expect(calls).toBe(0);
    await cluster.rollOut({ keepDisks: true, ...image(Hashed) });
    await cluster.advance(60_000);
    await expect(cluster.rollOut({ keepDisks: true, ...image(Miscounts) })).rejects.toThrow('differs');
  });

  test.each([1, 6])('leaves a quorum when the whole cluster restarts, with %i groups', async (groupCount) => {
    await fill(Hashed, { discover: false, groupCount });
    for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
    const on = (nodeId) =>
      class extends Blocks {
        nodeId = nodeId;
      };
    await cluster.complete(Promise.all([1, 2, 3].map((nodeId) => cluster.boot(nodeId, image(on(nodeId))))));
    await cluster.advance(120_000);
    expect(runningMax).toBe(1);
  });
});

test.each([false, true])(
  'a stalled group holds up no rollout, and no cure, with keepDisks: %s',
  async (keepDisks) => {
    class Faulty extends Hashed {
      execute(value) {
        if (value[0] === 0) throw new Error('it is poisoned');
        return super.execute();
      }
    }
    await fill(Faulty, { groupCount: 2 });
    await add(1, { timeoutMs: 1_000 }, Uint8Array.of(0)).catch(() => {});
    await cluster.advance(3_000);
    expect(await timeOf(() => cluster.rollOut({ keepDisks }))).toBeLessThan(15_000);
    expect(await timeOf(() => cluster.rollOut({ keepDisks, ...image(Hashed) }))).toBeLessThan(15_000);
    expect(await add(1)).toBe(3);
  },
);

describe.each([false, true])('a good rollout with keepDisks: %s', (keepDisks) => {
  const rolloutMs = async (groupCount, Before, After, tuning = {}) => {
    await fill(Before, { groupCount, node: { tuning } });
    const tookMs = await timeOf(() => cluster.rollOut({ keepDisks, ...image(After) }));
    const said = warnings.filter((each) => !each.includes('stateHash'));
    await cluster.close();
    expect(said).toEqual([]);
    return tookMs;
  };

  test.each([
    ['a hash near the limit', 1, taking(240), taking(240)],
    ['a slow hash', 1, taking(60_000), taking(60_000)],
    ['peers that take no hash', 1, Unhashed, Hashed],
    ['100 groups', 100, taking(20), taking(20)],
  ])('takes less than two seconds longer for each node with %s', async (_, groupCount, Before, After) => {
    const withoutCheck = await rolloutMs(groupCount, Before, After, { compareIntervalMs: 0 });
    const withCheck = await rolloutMs(groupCount, Before, After);
    expect((withCheck - withoutCheck) / 3).toBeLessThan(2_000);
  });
});

test.each(['spread', 'everywhere'])(
  'groups that come and go hold up no new node, with the placement %s',
  async (placement) => {
    await start({
      groupCount: 1,
      node: { placement },
      stateMachines: (groupIdx) => (groupIdx > 0 ? [new Hashed()] : []),
    });
    const [node] = cluster.nodes;
    const rooms = [];
    const room = async (groupIdx) => {
      await node.createGroup({ groupIdx, kind: 'room' });
      await node.stateMachine(1, { groupIdx }).propose(Uint8Array.of(1));
      await pause(500);
      await node.destroyGroup(groupIdx);
    };
    const open = async () => {
      for (; !cluster.isRunning(4) && rooms.length < 150; await pause(30)) rooms.push(room(rooms.length + 1));
      await Promise.all(rooms);
    };
    const opened = open();
    await cluster.advance(500);
    expect(await timeOf(() => cluster.scale(4))).toBeLessThan(4_000);
    await cluster.complete(opened);
  },
);

test('a new node waits for the vote of a node that has just fallen silent', async () => {
  await fill(Unhashed, { node: { tuning: { electionTimeoutMs: 5_000 } } });
  const silent = [3, 2].find((nodeId) => cluster.leaderOf(0) !== cluster.node(nodeId));
  cluster.partition([[silent], [1, 2, 3, 4].filter((nodeId) => nodeId !== silent)], { silent: true });
  void cluster.scale(4).catch(() => {});
  await cluster.until('it has started', () => cluster.isRunning(4));
  expect(votersOf(0)).toContain(4);
});
