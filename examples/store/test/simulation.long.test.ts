/** Renames under crashes, partitions and moves of slots. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { simulate, type Workload } from '@gaios/testkit/sim';
import { SHARD } from '../src/calls.ts';
import { bucketOf, encode, type Entry } from '../src/operations.ts';
import { renameWhileMaster } from '../src/renames.ts';
import { Shard } from '../src/store.ts';

const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** Each home is set once, to its own name. That value then wanders over the other keys. */
const homes = Array.from({ length: 6 }, (_, at) => `bucket-${at}/home`);
const others = Array.from({ length: 12 }, (_, at) => `bucket-${at % 8}/other-${at}`);
const keys = [...homes, ...others];

const workload: Workload = {
  started: renameWhileMaster,
  operation: (index, random) => {
    const home = homes[index];
    const key = home ?? random.pick(keys);
    // A rename ignores `value`, which only makes each operation unique.
    const operation = home ? { key, value: key } : { key, renameTo: random.pick(others), value: `${index}` };
    return { kind: 'propose', smId: SHARD, key: bucketOf(key), values: [encode(operation)] };
  },
  invariant: async ({ read, isBackup }) => {
    const entries = await Promise.all(keys.map((key) => read<Entry>(SHARD, bucketOf(key), key)));
    for (const [at, home] of homes.entries()) {
      const copies = entries.filter(({ value }) => value === home);
      const settled = copies.filter(({ renamingTo }) => renamingTo === undefined);
      expect(copies.length > 0).toBe(entries[at].version > 0);
      expect(settled.length).toBeLessThanOrEqual(1);
      // In a backup, a rename may be half done.
      if (!isBackup) expect(copies).toEqual(settled);
    }
  },
};

/** A crash seldom hits the moment between two steps. On this node, every fifth step ends the task after it has run. */
const interrupted = (node) => {
  let steps = 0;
  const stateMachine = (...target) => {
    const { read, propose } = node.stateMachine(...target);
    const fail = () => Promise.reject(new Error('interrupted'));
    return {
      read,
      propose: (...call) => propose(...call).then((result) => (steps++ % 5 === 0 ? fail() : result)),
    };
  };
  return {
    stateMachine,
    timing: node.timing,
    read: node.read.bind(node),
    whileMaster: node.whileMaster.bind(node),
  };
};

test.each([
  ['as it is', 1, (node) => workload.started(node)],
  ['that is interrupted', 2, (node) => workload.started(interrupted(node))],
])(
  'no value is lost or doubled, with a task %s',
  async (_, seed, started) => {
    const folder = mkdtempSync(join(root, 'run-'));
    let reached = 0;
    const invariant = async (all) => {
      await workload.invariant(all);
      const entries = await Promise.all(others.map((key) => all.read(SHARD, bucketOf(key), key)));
      reached = entries.filter(({ version }) => version > 0).length;
    };
    const report = await simulate({
      seed,
      nodes: 3,
      simulatedMs: 10_000,
      operationsPerSecond: 15,
      faults: { kinds: ['crash', 'partition', 'moveSlot'] },
      stateMachine: (groupIdx, nodeId, disk) =>
        new Shard({ directory: join(folder, `${groupIdx}-${nodeId}-${disk}`) }),
      workload: { ...workload, started, invariant },
    });
    expect(report.failure).toBeUndefined();
    expect(Math.min(reached, report.slotMoves)).toBeGreaterThan(2);
  },
  300_000,
);
