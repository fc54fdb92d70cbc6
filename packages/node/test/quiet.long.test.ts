/** Joining, handing over and leaving cause no warning and no "degraded". Trouble causes both. */

import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { NodeConsole } from '@gaios/operations/internal';
import { TestCluster } from '@gaios/testkit/cluster';
import { Assembly } from '../src/assembly.ts';
import { LOG, LogMachine, tuning } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';

const GROUPS = [0, 1, 2];
const PEER_DOWN = 'peer is down';
const DISK_STEP = "the state of this node's disk has changed";

let cluster;
/** The messages of warnings and errors, and of the other lines. */
let warnings;
let infos;
/** What the nodes' notices and consoles have said at any time. */
let notices;
let verdicts;
let consoles;

afterEach(() => cluster.close());

const consoleOf = (node) => {
  if (!consoles.has(node)) {
    const status = jest.spyOn(Assembly.prototype, 'status');
    node.status();
    const [assembly] = status.mock.contexts;
    status.mockRestore();
    consoles.set(node, new NodeConsole(assembly.runtime, () => assembly.status(), assembly.moveReports));
  }
  return consoles.get(node);
};

/** Keeps a console open on every node, and a few calls going. */
const watch = (watched) => {
  for (const node of watched.nodes) {
    const status = node.status();
    for (const notice of status.notices) notices.add(notice);
    if (status.state !== 'running') continue;
    void consoleOf(node)
      .overview()
      .then(({ health }) => verdicts.set(health.sentence, health.level));
  }
  for (const groupIdx of GROUPS)
    watched.nodes[0]
      ?.stateMachine(LOG, { groupIdx })
      .propose(text('a'))
      .catch(() => {});
  watched.clock.setTimer(470, () => watch(watched));
};

const start = async ({ node = {}, ...options } = {}) => {
  warnings = [];
  infos = new Set();
  notices = new Set();
  verdicts = new Map();
  consoles = new WeakMap();
  const log = (level, message) =>
    level === 'warn' || level === 'error' ? warnings.push(message) : infos.add(message);
  cluster = await TestCluster.start({
    groupCount: GROUPS.length,
    stateMachines: () => [new LogMachine()],
    node: { logger: { log }, tuning: { ...tuning, holdLogCount: 15, heartbeatIntervalMs: 300 }, ...node },
    ...options,
  });
  watch(cluster);
};

/** Only a node that is no member yet, or no longer, may call the cluster unavailable, since it reaches nobody. */
const degraded = () =>
  [...verdicts].flatMap(([sentence, level]) =>
    ['healthy', 'changing'].includes(level) || /so ask another node|or node 4 is cut off/.test(sentence)
      ? []
      : sentence,
  );
const healthAt = async (nodeId) =>
  (await cluster.complete(consoleOf(cluster.node(nodeId)).overview())).health;
const change = (operation) => cluster.complete(cluster.node(2).changeAllGroups(operation));
const addFourth = (kind) => change({ kind, nodeId: 4, address: cluster.addressOf(4) });

const cutLogs = () =>
  cluster.until('the logs are cut', () =>
    cluster.nodes.every((node) => node.status().groups.every(({ minChosen }) => minChosen > 1)),
  );

const expectQuiet = async (afterMs = 4_000) => {
  await cluster.advance(afterMs);
  expect({ warnings, notices: [...notices], degraded: degraded() }).toEqual({
    warnings: [],
    notices: [],
    degraded: [],
  });
  for (const nodeId of cluster.nodeIds) expect((await healthAt(nodeId)).sentence).toMatch(/healthy: all/);
};

describe('no warning', () => {
  test.each(['spread', 'everywhere'])(
    'for scaling and rollouts, with the placement %s',
    async (placement) => {
      await start({ discover: true, node: { placement } });
      await cluster.scale(5);
      await expectQuiet();
      await cutLogs();
      await cluster.scale(3);
      await expectQuiet();
      await cluster.rollOut();
      await expectQuiet();
      await cluster.rollOut({ keepDisks: true });
      // The nodes that have gone are not missed later either.
      await expectQuiet(65_000);
      expect([...infos]).toEqual(expect.arrayContaining([PEER_DOWN, DISK_STEP, 'checkpoint installed']));
    },
    120_000,
  );

  test('for a rolling restart of fixed members, nor for adding and removing one', async () => {
    await start();
    for (const nodeId of [1, 2, 3]) {
      await cluster.stop(nodeId);
      await cluster.advance(1_500);
      await cluster.complete(cluster.boot(nodeId));
      await cluster.advance(1_500);
    }
    await expectQuiet();
    expect(verdicts.get('The cluster is changing: node 1 is shut down.')).toBe('changing');
    await cutLogs();
    await cluster.addNode(4);
    await cluster.advance(2_000);
    await addFourth('addMember');
    await expectQuiet();
    await change({ kind: 'removeMember', nodeId: 1 });
    await cluster.advance(1_000);
    expect((await healthAt(1)).sentence).toBe('Node 1 was removed, so ask another node about the cluster.');
    cluster.crash(1);
    await cluster.retire(1);
    await expectQuiet(65_000);
  }, 120_000);

  test('for a new node that takes a while to load its state', async () => {
    let isSlow = false;
    class Slow extends LogMachine {
      async loadSnapshot(...args) {
        if (isSlow) await new Promise((resolve) => cluster.clock.setTimer(6_000, resolve));
        return super.loadSnapshot(...args);
      }
    }
    await start({ discover: true, node: { placement: 'everywhere' }, stateMachines: () => [new Slow()] });
    await cutLogs();
    isSlow = true;
    await cluster.scale(4);
    await expectQuiet();
    expect(infos).toContain('this node waits for its cluster');
    expect([...verdicts.keys()]).toContainEqual(expect.stringContaining('node 4 is catching up'));
  }, 120_000);

  test('for messages of a group that a node has yet to learn of', async () => {
    await start();
    await cluster.stop(3);
    const members = [1, 2].map((nodeId) => ({ nodeId, address: cluster.addressOf(nodeId) }));
    await cluster.complete(cluster.node(1).createGroup({ groupIdx: 7, kind: '', members }));
    await cluster.complete(cluster.node(1).addLearner(7, 3, cluster.addressOf(3), { force: true }));
    await cluster.complete(cluster.boot(3));
    await expectQuiet();
    expect(infos).toContain('message rejected');
  });
});

describe('a warning', () => {
  test.each([
    ['is killed', () => cluster.crash(3)],
    ['is cut off', () => cluster.partition([[1, 2], [3]], { silent: true })],
  ])('if a member %s, also just after a restart', async (_, harm) => {
    await start();
    await cluster.stop(3);
    await cluster.complete(cluster.boot(3));
    await expectQuiet();
    harm();
    await cluster.advance(3_000);
    expect(warnings).toContain(PEER_DOWN);
    expect((await healthAt(1)).sentence).toBe('The cluster is degraded: node 3 is down.');
  });

  test('if a node without a vote is killed', async () => {
    await start({ discover: true, learners: 1, groupCount: 1 });
    const { members } = cluster.nodes[0].showMembership(0);
    cluster.crash(members.find(({ role }) => role === 'learner').nodeId);
    await cluster.advance(3_000);
    expect(warnings).toContain(PEER_DOWN);
  });

  test('if a voter has stopped in order, and is not back after a minute', async () => {
    await start();
    await cluster.stop(3);
    await cluster.advance(55_000);
    expect([warnings, degraded()]).toEqual([[], []]);
    await cluster.advance(10_000);
    expect(warnings).toEqual([PEER_DOWN, PEER_DOWN]);
    expect((await healthAt(1)).sentence).toBe('The cluster is degraded: node 3 is down.');
  });

  test('if a voter stops in order again and again, and is away for most of the time', async () => {
    await start();
    await cluster.stop(3);
    await cluster.advance(40_000);
    await cluster.complete(cluster.boot(3));
    await cluster.advance(2_000);
    await cluster.stop(3);
    expect(warnings).not.toContain(PEER_DOWN);
    await cluster.advance(25_000);
    expect(warnings).toContain(PEER_DOWN);
    expect((await healthAt(1)).sentence).toBe('The cluster is degraded: node 3 is down.');
  });

  test('at once, if a voter stops in order and takes the quorum with it', async () => {
    await start();
    await cluster.stop(3);
    await cluster.stop(2);
    await cluster.advance(1_500);
    expect(warnings).toContain(PEER_DOWN);
    expect((await healthAt(1)).level).toBe('unavailable');
  });

  test('if a disk is lost', async () => {
    await start();
    await cutLogs();
    await cluster.stop(3);
    cluster.loseDisk(3);
    await cluster.complete(cluster.boot(3));
    await cluster.advance(5_000);
    expect(warnings).toEqual(expect.arrayContaining([DISK_STEP, 'not voting']));
  });

  test('if a node that joins makes no progress', async () => {
    await start();
    await cutLogs();
    await cluster.addNode(4, { checkpoints: false });
    void cluster.node(2).changeAllGroups({ kind: 'addLearner', nodeId: 4, address: cluster.addressOf(4) });
    await cluster.advance(20_000);
    expect(degraded()).toEqual([]);
    await cluster.advance(110_000);
    const stuck = expect.stringMatching(/^node 4 makes no progress in joining group 0/);
    expect(warnings).toContainEqual(stuck);
    expect([...notices]).toEqual([stuck]);
    for (const nodeId of [1, 2]) expect((await healthAt(nodeId)).sentence).toMatch(/degraded: node 4/);
  }, 120_000);

  test('if a new node stalls', async () => {
    await start({ discover: true, node: { placement: 'everywhere' } });
    class Broken extends LogMachine {
      execute() {
        throw new Error('broken');
      }
    }
    const rollout = cluster.rollOut({ stateMachines: () => [new Broken()] });
    await expect(rollout).rejects.toThrow('no progress');
    expect(warnings).toContain('this node waits for its cluster');
    expect(degraded()).toContainEqual(expect.stringContaining('stalled on node 4'));
  }, 120_000);

  test('if the nodes differ in their number of groups', async () => {
    await start();
    await cluster.addNode(4, { groupCount: 4 });
    await addFourth('addLearner');
    await cluster.advance(5_000);
    expect(warnings).toContain('message rejected');
  });
});
