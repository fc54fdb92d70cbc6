/** A backup is one moment of all groups, and holds their callers only briefly. */

import { Writable } from 'node:stream';
import { afterEach, expect, jest, test } from '@jest/globals';
import { machineFolder, readFile, writeFile } from '@gaios/checkpoint';
import { CheckpointCluster, LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { text, untext } from '@gaios/test-harness/machines';
import type { TestCluster } from '@gaios/testkit/cluster';
import { MemoryFiles } from '@gaios/testkit/files';
import { StateMachine } from '../../../node/src/index.ts';
import { GroupMoments } from '../../../engine/src/checkpoints/moments.ts';
import { DirectoryReports } from '../../../engine/src/directory/reports.ts';

const GROUPS = [0, 1, 2, 3];

let world: CheckpointCluster;
let cluster: TestCluster;
afterEach(() => cluster.close());

const start = async (options = {}, make?) => {
  const node = {
    timeoutMs: 10_000,
    ...options.node,
    tuning: { checkpointEveryInstances: 1e6, holdLogCount: 1e4 },
  };
  world = await CheckpointCluster.start({ groupCount: GROUPS.length, ...options, node }, make);
  ({ cluster } = world);
  for (const groupIdx of GROUPS) await world.propose(1, 1, groupIdx);
  await cluster.advance(500);
};

const backUp = (nodeId = 1, more = {}) => {
  const pieces = [];
  const to = new Writable({ write: (piece, _encoding, done) => done(void pieces.push(piece)) });
  return cluster
    .node(nodeId)
    .backup({ to, ...more })
    .then((result) => ({ ...result, text: Buffer.concat(pieces).toString('latin1') }));
};

const sleep = (ms) => new Promise((resolve) => cluster.clock.setTimer(ms, resolve));
const nowMs = () => cluster.clock.monotonicMs();
const write = (nodeId, groupIdx, value = 'x', options?) =>
  cluster.node(nodeId).propose(groupIdx, text(value), LOG, options);

/** Callers on these nodes write to one group after the other. Each write names its caller and its number. */
const startChains = (nodeIds, groups = GROUPS) => {
  const state = { isOver: false, longestMs: 0 };
  const ended = nodeIds.map(async (nodeId, caller) => {
    for (let number = 0; !state.isOver; number++) {
      const sinceMs = nowMs();
      await write(nodeId, groups[(caller + number) % groups.length], `<${caller}:${number}>`);
      state.longestMs = Math.max(state.longestMs, nowMs() - sinceMs);
    }
  });
  void Promise.allSettled(ended);
  return async () => {
    state.isOver = true;
    await cluster.complete(Promise.all(ended));
    return state.longestMs;
  };
};

/** Of each caller, a backup has the first writes, without a gap. Only its last checkpoint of each group counts. */
const expectOneMoment = ({ text: archive, checkpoints }) => {
  const written = checkpoints.flatMap(({ groupIdx, id }) => {
    const from = archive.indexOf(`${groupIdx}/${id}/${machineFolder(LOG)}/`);
    return from < 0
      ? []
      : Array.from(/^[^]{512}([^\0]*)/.exec(archive.slice(from))[1].matchAll(/<(\d+):(\d+)>/g));
  });
  expect(written.length).toBeGreaterThan(0);
  for (const caller of new Set(written.map(([, each]) => each))) {
    const numbers = written.flatMap(([, each, number]) => (each === caller ? Number(number) : []));
    expect(numbers.toSorted((a, b) => a - b)).toEqual([...numbers.keys()]);
  }
};

/** Lets `act` decide when a source takes this step of a moment. */
const intercept = (step, act) => {
  const { prototype } = GroupMoments;
  const original = prototype[step];
  return jest.spyOn(prototype, step).mockImplementation(function (...given) {
    return act(() => original.apply(this, given), ...given);
  });
};
afterEach(() => void jest.restoreAllMocks());

test.each([1, 3])(
  'with %i nodes, a backup has all that the callers of its writes had seen',
  async (voters) => {
    await start({ voters });
    cluster.network.setBehaviour({ delayMs: [0.1, 8] });
    const stop = startChains([1, 2, 3, 1, 2, 3].map((nodeId) => Math.min(nodeId, voters)));
    for (let round = 0; round < 6; round++) {
      await cluster.advance(13);
      expectOneMoment(await cluster.complete(backUp(1 + (round % voters))));
    }
    expect(await stop()).toBeLessThan(100);
  },
);

test('on slow links, the hold is doubled until it is long enough', async () => {
  await start({ node: { timeoutMs: 30_000 } });
  cluster.network.setBehaviour({ delayMs: [150, 200] });
  const marks = intercept('mark', (mark) => mark());
  const stop = startChains([1, 2, 3]);
  await cluster.advance(2_000);
  expectOneMoment(await cluster.complete(backUp(2)));
  expect(marks.mock.lastCall[0].holdMs).toBeGreaterThan(1_000);
  await stop();
});

test('a group with slow operations holds up no other group', async () => {
  await start();
  const machine = world.machine(1, 3);
  const execute = machine.execute.bind(machine);
  machine.execute = (...given) => sleep(300).then(() => execute(...given));
  const stopSlow = startChains([1, 1, 1], [3]);
  const stop = startChains([1, 2], [0, 1, 2]);
  await cluster.complete(backUp());
  expect(await stop()).toBeLessThan(50);
  await stopSlow();
});

test('if the node of the backup dies during the hold, the groups go on after its limit', async () => {
  await start();
  const nodeId = [1, 2, 3].find((each) => cluster.leaderOf(1).nodeId !== each);
  const other = cluster.leaderOf(1).nodeId;
  const release = intercept('release', () => new Promise(() => {}));
  backUp(nodeId).catch(() => {});
  await cluster.until('the hold', () => release.mock.calls.length > 0);
  cluster.crash(nodeId);
  const sinceMs = nowMs();
  await cluster.complete(write(other, 1));
  expect(nowMs() - sinceMs).toBeGreaterThan(400);
  expect(nowMs() - sinceMs).toBeLessThan(600);
});

test('a replica that restarts during the hold holds again', async () => {
  await start({ node: { timeoutMs: 30_000 } });
  // A longer hold leaves time for the restart.
  intercept('mark', (mark, moment) => mark(Object.assign(moment, { holdMs: 5_000 })));
  let resume;
  const resumed = new Promise((resolve) => (resume = resolve));
  const release = intercept('release', (go) => resumed.then(go));
  const backup = backUp();
  await cluster.until('the hold', () => release.mock.calls.length > 0);
  const late = write(1, 1, 'late');
  await cluster.advance(1_000);
  await cluster.complete(cluster.stop(3));
  const booted = cluster.boot(3);
  await cluster.advance(500);
  expect([1, 2, 3].map((nodeId) => world.machine(nodeId, 1).log.includes('late'))).toEqual([
    false,
    false,
    false,
  ]);
  resume();
  await cluster.complete(Promise.all([backup, late, booted]));
  await cluster.waitForConvergence();
  expect(world.machine(3, 1).log).toContain('late');
});

test('a release after a replica has given up does not count, whatever the clock of the backup says', async () => {
  await start();
  const stop = startChains([2, 3]);
  // As if the node had been paused with its clocks: the other replicas go on, and it does not notice.
  let isPaused = true;
  const marks = intercept('mark', (mark, moment) => mark(Object.assign(moment, isPaused && { holdMs: 50 })));
  intercept('release', (go) =>
    (isPaused ? sleep(200) : Promise.resolve()).then(() => ((isPaused = false), go())),
  );
  expectOneMoment(await cluster.complete(backUp()));
  expect(marks).toHaveBeenCalledTimes(2 * GROUPS.length);
  await stop();
});

test('a call that is given up during the hold does not delay the release', async () => {
  await start({ voters: 1 });
  const marks = intercept('mark', (mark) => mark());
  let waiting: Promise<number> | undefined;
  intercept('release', async (go) => {
    // The first release is that of group 0.
    if (waiting === undefined) {
      const controller = new AbortController();
      waiting = write(1, 0).then(nowMs);
      write(1, 0, 'x', { signal: controller.signal }).catch(() => {});
      await sleep(5);
      controller.abort();
    }
    return go();
  });
  const sinceMs = nowMs();
  await cluster.complete(backUp());
  expect((await waiting!) - sinceMs).toBeLessThan(100);
  expect(marks).toHaveBeenCalledTimes(GROUPS.length);
});

test('a machine is frozen only before its next write, or when its turn has come', async () => {
  await start({ voters: 1 });
  let resume;
  const { bytes } = world.machine(1, 0).beginSnapshot();
  const stuck = async function* () {
    await new Promise((resolve) => (resume = resolve));
    yield* bytes;
  };
  jest.spyOn(world.machine(1, 0), 'beginSnapshot').mockReturnValueOnce({ bytes: stuck(), abort() {} });
  const spies = [1, 2, 3].map((groupIdx) => jest.spyOn(world.machine(1, groupIdx), 'beginSnapshot'));
  const frozen = () => spies.map((spy) => spy.mock.calls.length);
  const backup = backUp();
  await cluster.until('the first checkpoint', () => resume !== undefined);
  await cluster.complete(cluster.node(1).read(1, LOG));
  await cluster.advance(1_000);
  expect(frozen()).toEqual([0, 0, 0]);
  await cluster.complete(write(1, 2, 'late'));
  expect(frozen()).toEqual([0, 1, 0]);
  resume();
  expect((await cluster.complete(backup)).text).not.toContain('late');
  expect(frozen()).toEqual([1, 1, 1]);
});

/** Gives the state that it has when it is asked for its files. */
class Unpinned extends StateMachine {
  smId = LOG;
  log = [];
  instanceId = 0;
  constructor(files, directory) {
    super();
    Object.assign(this, { files, directory });
  }
  execute(value, { instanceId }) {
    this.instanceId = instanceId;
    return this.log.push(untext(value));
  }
  async getCheckpointState() {
    await sleep(20);
    const { log, instanceId, directory } = this;
    const bytes = text(log.join('\n'));
    await this.files().makeFolder(directory);
    await writeFile(this.files(), `${directory}/log`, bytes);
    return { directory, files: ['log'], instanceId };
  }
  async loadCheckpointState(_groupIdx, directory) {
    this.log = untext(await readFile(this.files(), `${directory}/log`, 1e6)).split('\n');
  }
}

test('a class that cannot pin its files blocks its group until it has given them', async () => {
  await start(
    {},
    (nodeId, groupIdx) => new Unpinned(() => new MemoryFiles(cluster.volume(nodeId)), `/own-${groupIdx}`),
  );
  const marks = intercept('mark', (mark) => mark());
  const stop = startChains([1, 2, 3, 1, 2, 3]);
  await cluster.advance(50);
  expectOneMoment(await cluster.complete(backUp()));
  expect(marks).toHaveBeenCalledTimes(GROUPS.length);
  await stop();
});

test('if a checkpoint fails, that of another replica takes its place', async () => {
  await start();
  world.machine(1, 2).breaks = () => true;
  const marks = intercept('mark', (mark) => mark());
  const stop = startChains([1, 2, 3]);
  await cluster.advance(50);
  const backup = await cluster.complete(backUp());
  expectOneMoment(backup);
  expect(backup.checkpoints.map(({ from }) => from)).toEqual(['node 1', 'node 1', 'node 2', 'node 1']);
  expect(marks).toHaveBeenCalledTimes(GROUPS.length);
  await stop();
});

test('other backups and checkpoints at the same time replace none of its checkpoints', async () => {
  await start({}, () => new LogMachine(LOG, 0));
  for (const machine of world.machines.values()) {
    const begin = machine.beginSnapshot.bind(machine);
    const slowly = async function* (bytes) {
      await sleep(100);
      yield* bytes;
    };
    machine.beginSnapshot = () => ({ bytes: slowly(begin().bytes), abort() {} });
  }
  const stop = startChains([1, 2, 3]);
  await cluster.advance(50);
  const backups = Promise.all([backUp(1), backUp(2), backUp(1)]);
  await cluster.advance(60);
  const others = [1, 3].map((nodeId) => cluster.node(nodeId).checkpoint(3));
  for (const backup of await cluster.complete(backups)) expectOneMoment(backup);
  await cluster.complete(Promise.all(others));
  await stop();
});

test('a group that takes a write before its creation has resolved is in the backup', async () => {
  await start();
  // Group 0 does not learn that the group is bootstrapped, and the first attempt misses it.
  jest.spyOn(DirectoryReports.prototype, 'onDue').mockImplementation(() => {});
  cluster
    .node(1)
    .createGroup({ groupIdx: 4, members: [1, 2, 3], kind: '' })
    .catch(() => {});
  await cluster.advance(2_000);
  await cluster.complete(write(1, 4, 'early'));
  const marks = intercept('mark', (mark) => mark());
  for (const node of cluster.nodes) {
    const status = node.status.bind(node);
    const isShown = ({ groupIdx }) => groupIdx !== 4 || marks.mock.calls.length > 0;
    node.status = () => ({ ...status(), groups: status().groups.filter(isShown) });
  }
  expect((await cluster.complete(backUp())).text).toContain('early');
  expect(marks).toHaveBeenCalledTimes(2 * GROUPS.length + 1);
});
