/** A strict machine whose state takes many slices to write, hash and load. */

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { CONTENTS } from '@gaios/sm-base';
import { expect, jest, test } from '@jest/globals';
import { CheckpointStore } from '../../../../checkpoint/src/index.ts';
import { StrictMachine } from '../../../../node/src/index.ts';
import { latch, range, start } from '@gaios/test-harness/kinds';

const ORDERS = 25_000;

/** The work of the kind `stuck` stays at its first pause until `resume` is called. */
const filled = async (stuck) => {
  const { open, opened } = latch();
  const begun = [];
  const gated = (kind, slices) => {
    begun.push(kind);
    return kind === stuck ? { ...slices, pause: () => slices.pause()?.then(() => opened) } : slices;
  };
  class Shop extends StrictMachine {
    static smId = 1;
    state = { orders: [] };
    fill = this.command(() => void (this.state.orders = range(ORDERS).map(() => ({ cents: 0 }))));
    charge = this.command(() => ++this.state.orders.at(-1).cents);
    last = this.view(() => this.state.orders.at(-1).cents);
    beginSnapshot(groupIdx, slices) {
      return super.beginSnapshot(groupIdx, gated('snapshot', slices));
    }
    [CONTENTS]() {
      const contents = super[CONTENTS]();
      return { ...contents, inBackground: (slices) => contents.inBackground(gated('hash', slices)) };
    }
  }
  const stage = await start(Shop);
  await stage.done(stage.list.fill());
  await stage.cluster.advance(100);
  return { ...stage, begun, resume: open };
};

test('calls go on during a checkpoint, which a restart reads once', async () => {
  const { cluster, leader, list, done, begun, resume } = await filled('snapshot');
  const checkpoint = leader.checkpoint(0);
  await cluster.advance(200);
  expect(begun).toHaveLength(3);
  expect([await done(list.charge()), await done(list.last())]).toEqual([1, 1]);
  resume();
  await done(checkpoint);
  await cluster.advance(500);
  const open = jest.spyOn(CheckpointStore.prototype, 'open');
  const restarted = await cluster.restart(leader.nodeId);
  expect(await done(restarted.machine(1).charge())).toBe(2);
  expect(open.mock.calls.filter(([, { smId }]) => smId === 1)).toHaveLength(1);
  open.mockRestore();
}, 120_000);

test('calls go on while states are hashed, and a damaged replica is mended even many rounds later', async () => {
  const { cluster, leader, follower, objectOn, list, done, begun, resume } = await filled('hash');
  const first = () => objectOn(follower.nodeId).state.orders[0];
  first().cents = 7;
  await done(leader.checkpoint(0));
  await cluster.advance(1_000);
  expect(begun.filter((kind) => kind === 'hash')).toHaveLength(3);
  for (const count of range(10)) {
    expect(await done(list.charge())).toBe(count + 1);
    await cluster.advance(6_000);
  }
  expect(first().cents).toBe(7);
  resume();
  await cluster.advance(30_000);
  expect(first().cents).toBe(0);
}, 120_000);

test('a snapshot that does not fit into the heap fails, and succeeds once data is deleted', async () => {
  const script = `
    import { Machine } from './dist/internal.js';
    class Shop extends Machine { static smId = 1; state = []; }
    const shop = new Shop();
    const write = async () => {
      for await (const _ of shop.beginSnapshot(0, { pause: async () => {}, hold: () => () => {} }).bytes);
      return 'written';
    };
    while (shop.state.length < 1_100) shop.state.push(Array.from({ length: 1_000 }, (_, cents) => ({ cents })));
    console.log(await write().catch(({ code, stack }) => code + ' ' + stack));
    shop.state.length = 400;
    console.log(await write());`;
  const flags = ['--max-old-space-size=64', '--input-type=module'];
  const cwd = fileURLToPath(new URL('../..', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, '-e', script], {
    cwd,
    timeout: 100_000,
  });
  expect(stdout).toMatch(/^CHECKPOINT_TOO_LARGE .* of its 64 MiB.*--max-old-space-size.*\nwritten\n$/s);
}, 120_000);
