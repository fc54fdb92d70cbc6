/** A state machine on bytes whose code changes: versions, a machine that is added, `static groups`, and refused values. */

import { json } from 'node:stream/consumers';
import { afterEach, describe, expect, test } from '@jest/globals';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { advised } from '../../../test/advice/list.ts';
import {
  CHECK_VALUE,
  SnapshotStateMachine,
  type ExecuteContext,
  type QueryContext,
  type Slices,
  type StateContext,
} from '../src/engine.ts';

/** Its state lists each value with the version under which it was executed. */
class Journal extends SnapshotStateMachine<string> {
  static version = 1;
  readonly smId: number;
  entries: string[] = [];

  constructor(smId = 1) {
    super();
    this.smId = smId;
  }

  execute(value: Uint8Array, { version }: ExecuteContext): string {
    this.entries.push(`${Buffer.from(value).toString()}@${version}`);
    return this.entries.at(-1)!;
  }

  override query(_: unknown, { version }: QueryContext) {
    return { version, entries: [...this.entries] };
  }

  beginSnapshot() {
    const copy = Buffer.from(JSON.stringify(this.entries));
    async function* bytes() {
      yield await Promise.resolve(copy);
    }
    return { bytes: bytes(), abort() {} };
  }

  override async loadSnapshot(_: number, bytes: AsyncIterable<Uint8Array>) {
    this.entries = (await json(bytes)) as string[];
  }
}

const ofVersion = (version: number) =>
  class extends Journal {
    static override version = version;
  };

let cluster: TestCluster;
/** The machines that each node makes at its next start. */
let code: Map<number, () => Journal[]>;
/** The first machine that each node has made last. */
let made: Map<number, Journal>;
afterEach(() => cluster.close());

const start = async (machines: () => Journal[], options: TestClusterOptions = {}) => {
  [code, made] = [new Map(), new Map()];
  const stateMachines = (_: number, nodeId: number) => {
    const all = (code.get(nodeId) ?? machines)();
    made.set(nodeId, all[0]);
    return all;
  };
  cluster = await TestCluster.start({ stateMachines, clients: { expose: [1, 2] }, ...options });
};

const deploy = async (nodeIds: number[], machines: () => Journal[]) => {
  for (const nodeId of nodeIds) {
    code.set(nodeId, machines);
    await cluster.restart(nodeId);
    await cluster.advance(3_000);
  }
};

const only = (version: number) => () => [new (ofVersion(version))()];
const text = (value: string) => Buffer.from(value);
const endOf = (call: Promise<unknown>) => cluster.complete(call.catch((error: unknown) => error));
const propose = (nodeId: number, value: string, minVersion?: number, smId = 1) =>
  cluster
    .node(nodeId)
    .propose(0, text(value), smId, { minVersion })
    .then(({ result }) => result);
/** The options of nodes that add their warnings and errors to `lines`. */
const loggingTo = (lines: string[], tuning = {}) => ({
  tuning,
  logger: { log: (level: string, line: string) => void (/warn|error/.test(level) && lines.push(line)) },
});
const groupOf = (nodeId: number) => cluster.node(nodeId).status().groups[0];
const notDeployed = (...nodeIds: number[]) => ({
  code: 'NOT_DEPLOYED',
  outcome: 'not-executed',
  facts: { nodeIds },
});

describe('a version', () => {
  test('takes effect when the last member has it, and a replay tells each operation its own', async () => {
    await start(only(1));
    const handle = (await cluster.connect()).stateMachine(1);
    await deploy([1, 2], only(2));
    expect(await endOf(handle.propose(text('a')))).toBe('a@1');
    expect(await endOf(handle.propose(text('early'), { minVersion: 2 }))).toMatchObject(notDeployed(3));
    for (const nodeId of [1, 3])
      expect(await endOf(propose(nodeId, 'early', 2))).toMatchObject(notDeployed(3));
    expect(groupOf(1).versions).toEqual([{ smId: 1, inForce: 1, own: 2 }]);

    await deploy([3], only(2));
    expect(groupOf(1).versions).toEqual([{ smId: 1, inForce: 2, own: 2 }]);
    expect(await endOf(handle.propose(text('b'), { minVersion: 2 }))).toBe('b@2');
    await deploy([1], only(2));
    const read = await cluster.complete(cluster.node(1).read(0, 1));
    expect(read.result).toEqual({ version: 2, entries: ['a@1', 'b@2'] });
  });

  test('waits for a member that is down, but once it is in force, no call does', async () => {
    await start(only(1));
    await deploy([1, 2], only(2));
    await cluster.stop(3);
    await cluster.advance(5_000);
    expect(await endOf(propose(1, 'early', 2))).toMatchObject(notDeployed(3));
    code.set(3, only(3));
    await cluster.complete(cluster.boot(3));
    await cluster.advance(3_000);
    await cluster.stop(3);
    await cluster.advance(5_000);
    expect(await endOf(propose(1, 'a', 2))).toBe('a@2');
  });

  test('is there for the first call of a new cluster, and later calls do not overtake that call', async () => {
    await start(only(2));
    expect(groupOf(1).versions).toEqual([{ smId: 1, inForce: 1, own: 2 }]);
    const calls = [propose(1, 'a'), endOf(propose(1, 'refused', 3)), propose(1, 'b')];
    await cluster.complete(Promise.all(calls));
    expect(made.get(1)!.entries).toEqual(['a@2', 'b@2']);
  });

  test.each(['log', 'checkpoint'])(
    'in the %s stops a node with older code, which still votes',
    async (place) => {
      await start(only(1), { node: { tuning: { holdLogCount: 0, holdLogBytes: 0, cleanSettleMs: 0 } } });
      await endOf(propose(1, 'a'));
      await deploy([1, 2, 3], only(2));
      await endOf(propose(1, 'b', 2));
      if (place === 'checkpoint') await cluster.complete(cluster.node(3).checkpoint(0));
      await deploy([3], only(1));
      await cluster.stop(2);
      await cluster.advance(5_000);
      expect(await endOf(propose(1, 'c', 2))).toBe('c@2');

      expect(made.get(3)!.entries).toEqual(place === 'log' ? ['a@1'] : []);
      expect(groupOf(3)).toMatchObject({
        state: 'stalled',
        reason: expect.stringContaining(
          'version 2 of state machine 1 is in force in group 0, but this code has only version 1',
        ),
      });
      const local = cluster.node(3).read(0, 1, undefined, { consistency: 'local' });
      expect(await endOf(local)).toMatchObject({ code: 'GROUP_STALLED' });
      await deploy([3], only(2));
      await endOf(propose(3, 'd'));
      expect(made.get(3)!.entries).toEqual(['a@1', 'b@2', 'c@2', 'd@2']);
    },
  );

  test('ends a batch, so that older code executes nothing behind its entry', async () => {
    class Batching extends Journal {
      override executeBatch(values: readonly Uint8Array[], contexts: readonly ExecuteContext[]) {
        return values.map((value, at) => this.execute(value, contexts[at]));
      }
    }
    await start(only(1));
    await endOf(propose(1, 'a'));
    await deploy([1, 2], only(2));
    await cluster.stop(3);
    await cluster.advance(3_000);
    code.set(3, only(2));
    await cluster.complete(cluster.boot(3));
    await cluster.advance(50);
    // The first of these has the entry proposed, amid the others.
    const calls = [propose(2, 'b', 2)];
    for (; calls.length < 60; await cluster.advance(0.3)) calls.push(propose(1, 'a'));
    expect(new Set(await cluster.complete(Promise.all(calls)))).toEqual(new Set(['a@1', 'a@2', 'b@2']));
    await cluster.advance(1_000);
    await deploy([3], () => [new Batching()]);
    expect(made.get(3)!.entries).toEqual(made.get(1)!.entries.filter((each) => each === 'a@1'));
  });

  test('that a value needs is missed before old code checks the value', async () => {
    class Checking extends Journal {
      override [CHECK_VALUE](value: Uint8Array) {
        return value.length > 1 ? 'unknown operation' : undefined;
      }
    }
    await start(() => [new Checking()]);
    await deploy([1], only(2));
    expect(await endOf(propose(2, 'clear', 2))).toMatchObject(notDeployed(2, 3));
    expect(await endOf(propose(2, 'clear'))).toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  test('that a far learner lacks holds up no other value', async () => {
    await start(only(1), { learners: 1 });
    await deploy([1, 2, 3], only(2));
    cluster.network.setLink(4, 1, { delayMs: [200, 200] });
    await endOf(propose(1, 'a'));
    expect(await endOf(propose(1, 'early', 2))).toMatchObject(notDeployed(4));
    const early = propose(1, 'early', 2).catch((error: unknown) => error);
    const beganMs = cluster.clock.monotonicMs();
    expect(await endOf(propose(1, 'b'))).toBe('b@1');
    expect(cluster.clock.monotonicMs() - beganMs).toBeLessThan(50);
    expect(await early).toMatchObject(notDeployed(4));
    await deploy([4], only(2));
    expect(await endOf(propose(1, 'c', 2))).toBe('c@2');
  });

  test.each([
    ['must be an integer, not a string', Object.assign(ofVersion(1), { version: '2' })],
    ['must be an integer, not 1.1', ofVersion(1.1)],
    [
      'is not `static`',
      class extends ofVersion(undefined as never) {
        version = 2;
      },
    ],
  ])('that %s counts as 1, with one warning', async (why, Class) => {
    const lines: string[] = [];
    await start(() => [new Class()], { voters: 1, groupCount: 2, node: loggingTo(lines) });
    expect(await endOf(propose(1, 'a'))).toBe('a@1');
    expect(lines).toEqual([expect.stringContaining(why)]);
  });

  test('is told to the hash and to the snapshot methods', async () => {
    const told = new Set<string>();
    class Telling extends ofVersion(2) {
      override stateHash(_: number, __?: Slices, at?: StateContext) {
        told.add(`hash ${at?.version}`);
        return text('');
      }

      override beginSnapshot(_?: number, __?: Slices, at?: StateContext) {
        told.add(`begin ${at?.version}`);
        return super.beginSnapshot();
      }

      override loadSnapshot(_: number, bytes: AsyncIterable<Uint8Array>, __?: Slices, at?: StateContext) {
        told.add(`load ${at?.version}`);
        return super.loadSnapshot(0, bytes);
      }
    }
    const toldAround = async (nodeIds: number[]) => {
      await deploy(nodeIds, () => [new Telling()]);
      told.clear();
      await endOf(propose(1, 'a'));
      await cluster.complete(cluster.node(1).checkpoint(0));
      await deploy([1], () => [new Telling()]);
      return [...told].toSorted();
    };
    await start(only(1), { node: { tuning: { compareIntervalMs: 100 } } });
    expect(await toldAround([1, 2])).toEqual(['begin 1', 'hash 1', 'load 1']);
    expect(await toldAround([3])).toEqual(['begin 2', 'hash 2', 'load 2']);
  });

  test('may write other snapshots than the one before, but not than its own', async () => {
    class Wider extends ofVersion(2) {
      override entries = ['a new field'];
    }
    const [lines, events]: string[][] = [[], []];
    await start(only(1), { node: loggingTo(lines) });
    await endOf(propose(1, 'a'));
    await deploy([1], () => [new Wider()]);
    for (const node of cluster.nodes) node.on('checkpointDivergence', () => events.push('divergence'));
    const forksAfterCheckpoint = async () => {
      await endOf(propose(1, 'a'));
      await cluster.complete(cluster.node(1).checkpoint(0));
      await cluster.advance(5_000);
      return groupOf(1).forks ?? [];
    };
    expect([await forksAfterCheckpoint(), events]).toEqual([[], []]);
    await deploy([2, 3], only(2));
    expect(await forksAfterCheckpoint()).toMatchObject([{ nodeId: 1, cause: 'minority' }]);
  });

  test('that a new node lacks is named by addMember', async () => {
    await start(only(2));
    await endOf(propose(1, 'a'));
    code.set(4, only(1));
    await cluster.addNode(4);
    const add = () => endOf(cluster.node(1).addMember(0, 4, cluster.addressOf(4)));
    expect(await add()).toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringContaining(
        'node 4 has stalled, probably because its code is too old for state machine 1',
      ),
    });
    await deploy([4], only(2));
    await add();
    expect(groupOf(1).members.at(-1)).toMatchObject({ nodeId: 4, role: 'voter' });
  });

  test('that is no integer from 1, or is named for no machine, is an invalid argument', async () => {
    await start(only(1));
    const handle = cluster.node(1).stateMachine(1);
    const calls = [
      propose(1, 'a', 1.5),
      propose(1, 'a', 2, 0),
      handle.propose(text('a'), { minVersion: 0 }),
      handle.read(0, { minVersion: 2 } as object),
    ];
    const codes = await cluster.complete(Promise.all(calls.map((call) => call.catch((error) => error.code))));
    expect(codes).toEqual(calls.map(() => 'INVALID_ARGUMENT'));
  });
});

test('a machine that is being added takes no value while a member lacks it', async () => {
  await start(only(1));
  const both = () => [new Journal(1), new Journal(2)];
  await deploy([1], both);
  expect(await endOf(propose(1, 'early', 1, 2))).toMatchObject(notDeployed(2, 3));
  expect(await endOf(cluster.node(1).stateMachine(2).propose(text('early')))).toMatchObject(
    notDeployed(2, 3),
  );
  expect(await endOf(propose(2, 'a'))).toBe('a@1');
  await deploy([2], both);
  await cluster.stop(3);
  await cluster.advance(5_000);
  expect(await endOf(propose(1, 'b', 1, 2))).toBe('b@1');
});

test.each(['log', 'checkpoint'])(
  'a node whose `static groups` differs from the %s serves no key',
  async (place) => {
    const spread = (groups: number) => () => [
      new (class extends Journal {
        static groups = groups;
      })(),
    ];
    await start(spread(1), { groupCount: 2 });
    await endOf(cluster.node(2).stateMachine(1, { key: 'a' }).propose(text('a')));
    if (place === 'checkpoint') await cluster.complete(cluster.node(1).checkpoint(0));
    await deploy([1], spread(2));
    expect(groupOf(1)).toMatchObject({
      state: 'stalled',
      reason: expect.stringContaining('`static groups = 1`'),
    });
    for (const key of 'abcd') {
      const read = cluster.node(1).stateMachine(1, { key }).read(0);
      expect(await endOf(read)).toMatchObject({ code: 'GROUP_COUNT_DIFFERS', facts: { registered: 1 } });
    }
    await deploy([1], spread(1));
    expect(await endOf(cluster.node(1).stateMachine(1, { key: 'a' }).read(0))).toMatchObject({
      entries: ['a@1'],
    });
  },
);

test.each([
  ['at once', (answer: () => string | undefined) => answer()],
  ['later', (answer: () => string | undefined) => Promise.resolve().then(answer)],
])('a machine that refuses a value %s keeps it out of the log', async (_, when) => {
  class Strict extends Journal {
    override [CHECK_VALUE](value: Uint8Array) {
      return when(() => {
        if (value.length === 0) throw new Error('it is empty');
        // Only JavaScript allows this.
        if (value.length === 2) return new Error('it is even') as never;
        return value.length > 1 ? 'it is too long' : undefined;
      });
    }
  }
  await start(() => [new Strict()]);
  const refused = (reason: string) => ({
    code: 'INVALID_ARGUMENT',
    outcome: 'not-executed',
    message: `state machine 1 has refused the value: ${reason}`,
  });
  const handle = (await cluster.connect()).stateMachine(1);
  expect(await endOf(handle.propose(text('')))).toMatchObject(refused('it is empty'));
  expect(await endOf(propose(1, 'long'))).toMatchObject(refused('it is too long'));
  expect(await endOf(propose(1, 'no'))).toMatchObject(refused('it is even'));
  const batch = cluster.node(1).batchPropose(0, [text('a'), text('long')], 1);
  expect(await endOf(batch)).toMatchObject(refused('it is too long'));
  await endOf(handle.propose(text('b')));
  await endOf(propose(1, 'c'));
  expect(made.get(1)!.entries).toEqual(['b@1', 'c@1']);
});

describe('the default comparison', () => {
  /** The virtual time that each node has spent in `stateHash`. */
  let spentMs: Map<Journal, number>;
  const hashing = (steps: number, version = 1) => {
    spentMs = new Map();
    class Hashing extends ofVersion(version) {
      override async stateHash(_: number, slices?: Slices) {
        for (let step = 0; step < steps; step++) {
          await new Promise<void>((resolve) => cluster.clock.setTimer(100, resolve));
          spentMs.set(this, (spentMs.get(this) ?? 0) + 100);
          await slices?.pause();
        }
        return text(`${version} ${this.entries.join()}`);
      }
    }
    return () => [new Hashing()];
  };
  const forksOf = (nodeId: number) => groupOf(nodeId).forks ?? [];
  const work = async (ms: number) => {
    for (let at = 0; at < ms; at += 4_000) {
      expect(await endOf(propose(1, 'a'))).toMatch(/^a@/);
      await cluster.advance(4_000);
    }
  };
  // Rare heartbeats make the long runs cheap.
  const slow = {
    node: {
      tuning: {
        compareIntervalMs: 100,
        timeoutMs: 1_000,
        heartbeatIntervalMs: 2_000,
        electionTimeoutMs: 10_000,
      },
    },
  };

  test('finds a small state that differs within a minute, and replaces it', async () => {
    await start(hashing(0), { node: { tuning: { heartbeatIntervalMs: 2_000, electionTimeoutMs: 10_000 } } });
    await endOf(propose(1, 'a'));
    made.get(3)!.entries.push('stray');
    await cluster.until('the fork is found', () => forksOf(1).length > 0, 60_000);
    expect(forksOf(1)).toMatchObject([{ nodeId: 3, smId: 1, cause: 'minority', reaction: 'reloads' }]);
    await cluster.until('the fork is gone', () => forksOf(1).length === 0, 60_000);
    expect(made.get(3)!.entries).toEqual(['a@1']);
  });

  test('takes about 1 % of the time for a large state', async () => {
    await start(hashing(2), slow);
    await work(160_000);
    expect(spentMs.size).toBe(3);
    for (const ms of spentMs.values()) expect(ms / 160_000).toBeCloseTo(0.01, 2);
  });

  test('gives up a hash that would make calls time out', async () => {
    await start(hashing(1_000), slow);
    await work(200_000);
    // Only the followers have tried it.
    expect([...spentMs.values()]).toEqual([600, 600]);
  });

  /** A hash that takes so long, and cannot be given up. Returns when each one began, by node. */
  const startBlocking = async (ms: number, isAsync: boolean, options: TestClusterOptions) => {
    const hashes: { nodeId: number; atMs: number }[] = [];
    const hashOn = (nodeId: number) => {
      hashes.push({ nodeId, atMs: cluster.clock.monotonicMs() });
      return new Promise<Uint8Array>((resolve) => cluster.clock.setTimer(ms, () => resolve(text(''))));
    };
    const stateMachines = (_: number, nodeId: number) => [
      Object.assign(new Journal(), {
        stateHash: isAsync ? async () => hashOn(nodeId) : () => hashOn(nodeId),
      }),
    ];
    await start(only(1), { stateMachines, ...options });
    return hashes;
  };

  test.each([false, true])(
    'tries a hash that cannot be given up once, on the followers: async %s',
    async (isAsync) => {
      const hashes = await startBlocking(15_000, isAsync, slow);
      const leader = cluster.leaderOf(0)!.nodeId;
      const reasons = new Set<string | undefined>();
      for (let round = 0; round < 30; round++) {
        expect(await endOf(propose(leader, 'a'))).toBe('a@1');
        await cluster.advance(2_000);
        for (const nodeId of cluster.nodeIds) reasons.add(groupOf(nodeId).reason);
      }
      const followers = cluster.nodeIds.filter((nodeId) => nodeId !== leader);
      expect(hashes.map(({ nodeId }) => nodeId)).toEqual(followers);
      expect([...reasons].join()).toMatch(/Gaios's audit machine cannot .* the promise of stateHash has not/);
    },
  );

  test('hashes the groups of a node one after the other, with gaps', async () => {
    const hashes = await startBlocking(200, false, { ...slow, groupCount: 8 });
    for (let groupIdx = 0; groupIdx < 8; groupIdx++)
      await endOf(cluster.node(1).propose(groupIdx, text('a'), 1));
    await cluster.advance(60_000);
    for (const nodeId of cluster.nodeIds) {
      const times = hashes.filter((each) => each.nodeId === nodeId).map(({ atMs }) => atMs);
      expect(times.length).toBeGreaterThanOrEqual(8);
      for (const [at, ms] of times.slice(2).entries()) expect(ms - times[at]).toBeGreaterThan(1_000);
    }
  });

  test('that is turned off ends its alarm', async () => {
    await start(hashing(0), slow);
    await endOf(propose(1, 'a'));
    for (const nodeId of [2, 3]) made.get(nodeId)!.entries.push(`stray ${nodeId}`);
    await cluster.until('the fork is found', () => forksOf(3).length === 3, 60_000);
    await cluster.stop(3);
    await cluster.complete(cluster.boot(3, { tuning: { ...slow.node.tuning, compareIntervalMs: 0 } }));
    expect(forksOf(3).filter(({ nodeId }) => nodeId === 3)).toEqual([]);
  });

  test.each([
    ['a faster hash', () => deploy([1, 2, 3], hashing(0)), () => work(4_000)],
    ['a checkpoint', () => {}, () => cluster.complete(cluster.node(1).checkpoint(0, { timeoutMs: 60_000 }))],
  ])('that has given up advises %s, which finds a fork', async (_, beforeFork, afterFork) => {
    let log = '';
    const logger = { log: (_level: string, message: string) => void (log += `${message}\n`) };
    await start(hashing(10), { node: { ...slow.node, logger } });
    await work(200_000);
    expect(advised('hash too slow', log)).toEqual(['checkpoint', 'create']);
    await beforeFork();
    await cluster.advance(5_000);
    const found: number[] = [];
    cluster.node(1).on('auditDivergence', ({ nodeId }) => found.push(nodeId));
    made.get(3)!.entries.push('stray');
    await afterFork();
    await cluster.until('the fork is found', () => found.length > 0, 60_000);
    expect(found).toEqual([3]);
  });

  test('does not compare the hashes of different versions', async () => {
    await start(hashing(0), { node: { tuning: { compareIntervalMs: 100 } } });
    await deploy([1], hashing(0, 2));
    await work(4_000);
    expect(forksOf(1)).toEqual([]);
  });
});

test('the values of a handle do not overtake each other while they are checked', async () => {
  class Slow extends Journal {
    override [CHECK_VALUE](value: Uint8Array) {
      const delayMs = 10 - value.length;
      return new Promise<undefined>((resolve) => cluster.clock.setTimer(delayMs, () => resolve(undefined)));
    }
  }
  await start(() => [new Slow()]);
  const handle = cluster.node(1).stateMachine(1);
  await cluster.complete(Promise.all(['a', 'bb', 'ccc'].map((each) => handle.propose(text(each)))));
  expect(made.get(1)!.entries).toEqual(['a@1', 'bb@1', 'ccc@1']);
});
