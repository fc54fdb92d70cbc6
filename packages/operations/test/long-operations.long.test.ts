/** Work that grows with the data: its default limits count only time without progress, and status shows it. */

import { Writable } from 'node:stream';
import { afterEach, describe, expect, test } from '@jest/globals';
import { CheckpointCluster, LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';

const MiB = 1024 * 1024;
/** Makes virtual minutes cheap. */
const calm = { heartbeatIntervalMs: 2_000, electionTimeoutMs: 10_000, masterLeaseMs: 10_000 };

let world: CheckpointCluster;
afterEach(() => world.close());

/** Its snapshot begins with `pieces` of 1 MiB. Writing or loading one takes `pieceMs`. */
class Large extends LogMachine {
  constructor(shape) {
    super();
    this.shape = shape;
  }

  async #work(pieces = 1) {
    await new Promise((resolve) => world.cluster.clock.setTimer(this.shape.pieceMs * pieces, resolve));
  }

  async *#bytes() {
    for (let count = 0; count < this.shape.pieces; count++) {
      await this.#work();
      yield new Uint8Array(MiB);
    }
  }

  override beginSnapshot() {
    return { bytes: this.#bytes(), abort() {} };
  }

  override async loadSnapshot(_, bytes) {
    for await (const { length } of bytes) await this.#work(length / MiB);
  }
}

const start = async (shape, voters = 2, node = {}) => {
  world = await CheckpointCluster.start({ voters, node: { tuning: calm, ...node } }, () => new Large(shape));
  await world.propose(1, 1);
  return world.cluster;
};
const endOf = (call) =>
  call.then(
    () => 'done',
    ({ code }) => code,
  );
const kinds = (nodeId) =>
  world.cluster
    .node(nodeId)
    .status()
    .progress?.map(({ kind }) => kind);
const sink = () => new Writable({ write: (_chunk, _encoding, done) => done() });

describe.each([
  ['checkpoint', 10_000, 'TIMEOUT', (node, timeoutMs) => node.checkpoint(0, { timeoutMs })],
  ['backup', 300_000, 'TIMEOUT', (node, ms) => node.backup({ to: sink(), checkpointTimeoutMs: ms })],
  ['purge', 600_000, 'PURGE_INCOMPLETE', (node, timeoutMs) => node.purge({ timeoutMs })],
])('a %s', (kind, limitMs, code, call) => {
  test('goes on while it makes progress, and shows that in the status', async () => {
    const cluster = await start({ pieces: 3, pieceMs: limitMs / 2 });
    const ended = endOf(call(cluster.node(1)));
    await cluster.advance(limitMs * 1.2);
    expect(kinds(1)).toContain(kind);
    expect(cluster.node(2).status().progress[0].text).toMatch(/^group 0: writing a checkpoint: 2.0 MiB/);
    expect(await cluster.complete(ended, limitMs)).toBe('done');
    expect(kinds(1)).toBeUndefined();
  });

  test.each([
    ['without progress', { pieces: 1, pieceMs: limitMs * 1.5 }, undefined],
    ['at the limit that the user has set', { pieces: 8, pieceMs: 2_000 }, 10_000],
  ])('fails %s', async (_, shape, timeoutMs) => {
    const cluster = await start(shape, 1);
    expect(await cluster.complete(endOf(call(cluster.node(1), timeoutMs)), limitMs * 10)).toBe(code);
    await cluster.until('the checkpoint has ended', () => kinds(1) === undefined, limitMs * 10);
  });
});

test.each(['option', 'setter'])("the node's timeoutMs limits the whole time if set by %s", async (way) => {
  const cluster = await start({ pieces: 3, pieceMs: 5_000 }, 1, way === 'option' && { timeoutMs: 10_000 });
  if (way === 'setter') cluster.node(1).setTimeoutMs(10_000);
  expect(await cluster.complete(endOf(cluster.node(1).checkpoint(0)))).toBe('TIMEOUT');
  await cluster.until('the checkpoint has ended', () => kinds(1) === undefined);
});

test('a start logs how far it has loaded its checkpoint', async () => {
  const lines = [];
  const logger = { log: (_, line) => void lines.push(line) };
  const cluster = await start({ pieces: 4, pieceMs: 4_000 }, 1, { logger });
  await cluster.complete(cluster.node(1).checkpoint(0));
  await cluster.stop(1);
  await world.boot(1);
  await cluster.advance(20_000);
  expect(lines.join()).toMatch(/group 0: loading a checkpoint: \d\d % of 4.0 MiB after 10 s/);
});

const beforeJoin = async (tuning, bytes, Machine = LogMachine) => {
  const machines = () => new Machine(LOG, bytes);
  world = await CheckpointCluster.start(
    { voters: 1, node: { tuning: { ...tuning, checkpointKeep: 1 } } },
    machines,
  );
  await world.propose(1, 300);
  await world.cleaned([1], 10);
  await world.cluster.addNode(2);
  return (options) => endOf(world.cluster.node(1).addMember(0, 2, world.cluster.addressOf(2), options));
};

test.each([
  [undefined, 'done'],
  [10_000, 'TIMEOUT'],
])('a slow join with timeoutMs %s ends as %s', async (timeoutMs, end) => {
  const join = await beforeJoin({ checkpointEveryInstances: 290, checkpointSendBytes: 65_536 }, 1.5 * MiB);
  const ended = join({ timeoutMs });
  await world.cluster.advance(8_000);
  expect([kinds(1), kinds(2)]).toEqual([['join'], ['receive']]);
  expect(await world.cluster.complete(ended, 60_000)).toBe(end);
});

test.each([
  [true, 'done'],
  [false, 'TIMEOUT'],
])('a join whose load works on after reading, with pauses: %s, ends as %s', async (pauses, end) => {
  class Checking extends LogMachine {
    override async loadCheckpoint(groupIdx, bytes, instanceId, slices) {
      await super.loadCheckpoint(groupIdx, bytes, instanceId, slices);
      for (let second = 0; second < 30; second++) {
        await new Promise((resolve) => world.cluster.clock.setTimer(1_000, resolve));
        if (pauses) await slices.pause();
      }
    }
  }
  const join = await beforeJoin({ checkpointEveryInstances: 290 }, 1_000, Checking);
  expect(await world.cluster.complete(join(), 60_000)).toBe(end);
  await world.cluster.until('the load has ended', () => kinds(2) === undefined);
});
