/**
 * Cuts the power at each disk operation. Afterwards there is the old or the new state, and no damaged checkpoint is
 * listed.
 */

import { describe, expect, jest, test } from '@jest/globals';
import { MemoryVolume } from '@gaios/testkit';
import { ReceivingFolder, type CheckpointStore } from '../src/index.ts';
import { GROUP, noise, openStore, World, writeCheckpoint, type TestFile } from './world.ts';

const older: readonly TestFile[] = [{ smId: 1, path: 'db', bytes: noise(9000) }];
const newer: readonly TestFile[] = [
  { smId: 1, path: 'db', bytes: noise(100_000, 2) },
  { smId: 2, path: 'deep/er/file', bytes: noise(5000, 3) },
  { smId: 2, path: 'empty', bytes: new Uint8Array(0) },
];

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Runs `act` until it ends or the volume crashes. Returns whether it crashed. */
const race = async (volume: MemoryVolume, act: () => Promise<unknown>): Promise<boolean> => {
  const state = { crashed: false, done: false };
  volume.onCrash = () => void (state.crashed = true);
  const end = (): void => void (state.done = true);
  act().then(end, end);
  while (!state.crashed && !state.done) await turn();
  return state.crashed;
};

/** Opens the store as a start does, and checks that all checkpoints are intact and no side folder is left. */
const found = async (volume: MemoryVolume): Promise<number[]> => {
  const onDamaged = jest.fn();
  const store = await openStore(volume, undefined, onDamaged);
  expect(onDamaged).not.toHaveBeenCalled();
  for (const checkpoint of store.list(GROUP)) await store.verify(checkpoint);
  expect(volume.paths().filter((path) => /\/\.(making|gone)/.test(path))).toEqual([]);
  return store.list(GROUP).map(({ manifest }) => manifest.instanceId);
};

/** Repeats `act` with a crash at the first, second, … operation, until a run completes. `look` checks what is left. */
const crashEverywhere = async (
  prepare: (store: CheckpointStore, volume: MemoryVolume) => Promise<void>,
  act: (store: CheckpointStore, volume: MemoryVolume) => Promise<unknown>,
  look: (after: number[], cameThrough: boolean) => void,
): Promise<number> => {
  for (let operation = 1; ; operation++) {
    const volume = new MemoryVolume({ seed: operation });
    const store = await openStore(volume);
    await prepare(store, volume);
    volume.crashAt = volume.operations + operation;
    const crashed = await race(volume, () => act(store, volume));
    if (!crashed) volume.crash();
    look(await found(volume), !crashed);
    if (!crashed) return operation;
  }
};

describe('a crash', () => {
  test('while a checkpoint is written leaves the old ones, with or without the new one', async () => {
    const seen = new Set<string>();
    const operations = await crashEverywhere(
      async (store) => void (await writeCheckpoint(store, 100, older)),
      (store) => writeCheckpoint(store, 200, newer),
      (after, cameThrough) => {
        seen.add(after.join());
        expect(cameThrough ? ['100,200'] : ['100', '100,200']).toContain(after.join());
      },
    );
    expect(operations).toBeGreaterThan(20);
    expect([...seen].toSorted()).toEqual(['100', '100,200']);
  });

  test('while a group is removed leaves no part of a checkpoint, and none without the mark that it differs', async () => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= 10; seed++) {
      for (let operation = 1, crashed = true; crashed; operation++) {
        const volume = new MemoryVolume({ seed });
        const store = await openStore(volume);
        await writeCheckpoint(store, 100, older);
        await writeCheckpoint(store, 200, newer);
        await store.setDiffersAt(GROUP, 150);
        volume.crashAt = volume.operations + operation;
        crashed = await race(volume, () => store.removeGroup(GROUP));
        if (!crashed) volume.crash();
        const left = await found(volume);
        const differsAt = (await openStore(volume)).differsAt(GROUP);
        seen.add(left.length === 0 ? 'none' : `${left.join()} differ at ${differsAt}`);
      }
    }
    expect([...seen].toSorted()).toEqual(['100,200 differ at 150', '200 differ at 150', 'none']);
  });

  test('does not remove the folder of a group, even if the first attempt to sync its name failed', async () => {
    for (let seed = 1; seed <= 10; seed++) {
      const volume = new MemoryVolume({ seed });
      const store = await openStore(volume);
      jest.spyOn(store.files, 'syncFolder').mockRejectedValueOnce(new Error('failed'));
      await expect(writeCheckpoint(store, 100, older)).rejects.toThrow('failed');
      await writeCheckpoint(store, 200, older);
      volume.crash();
      expect(await found(volume)).toEqual([200]);
    }
  });

  test('while an old checkpoint is removed leaves at least the two newest', async () => {
    await crashEverywhere(
      async (store) => {
        await writeCheckpoint(store, 50, older);
        await writeCheckpoint(store, 100, older);
      },
      (store) => writeCheckpoint(store, 200, newer),
      (after, cameThrough) => {
        const allowed = cameThrough ? ['100,200'] : ['50,100', '50,100,200', '100,200'];
        expect(allowed).toContain(after.join());
      },
    );
  });

  test('while a checkpoint is received leaves the old ones, with or without the new one, and the transfer can continue', async () => {
    const donor = await openStore(new MemoryVolume({ shortReads: false }));
    const sent = await writeCheckpoint(donor, 200, newer);
    const receive = async (store: CheckpointStore): Promise<void> => {
      const folder =
        (await ReceivingFolder.resume(store, GROUP)) ?? (await ReceivingFolder.begin(store, GROUP, sent));
      while (!folder.isWhole) {
        const { fileIdx, offset } = folder.position;
        const file = sent.manifest.files[fileIdx];
        if (file === undefined) throw new Error('no file');
        const bytes = new Uint8Array(Math.min(16_384, file.size - offset));
        const open = await donor.open(sent, file);
        await open.read(bytes, offset);
        await folder.append(bytes);
        await folder.mark();
      }
      await folder.adopt();
    };
    let resumed = 0;
    for (let operation = 1; ; operation++) {
      const volume = new MemoryVolume({ seed: operation });
      const store = await openStore(volume);
      await writeCheckpoint(store, 100, older);
      volume.crashAt = volume.operations + operation;
      const crashed = await race(volume, () => receive(store));
      if (!crashed) volume.crash();
      expect(['100', '100,200']).toContain((await found(volume)).join());
      const again = await openStore(volume);
      const left = await ReceivingFolder.resume(again, GROUP);
      if (left !== undefined && left.bytesDone > 0) resumed++;
      await left?.close();
      if (again.get(GROUP, sent.id) === undefined) await receive(again);
      expect(await found(volume)).toEqual([100, 200]);
      if (!crashed) break;
    }
    expect(resumed).toBeGreaterThan(10);
  });

  test('the same checkpoint, made and received at the same time, is stored once', async () => {
    const donor = await openStore(new MemoryVolume({ shortReads: false }));
    const sent = await writeCheckpoint(donor, 100, older);
    const receive = async (store: CheckpointStore): Promise<ReceivingFolder> => {
      const folder = await ReceivingFolder.begin(store, GROUP, sent);
      for (const file of sent.manifest.files) {
        const bytes = new Uint8Array(file.size);
        await (await donor.open(sent, file)).read(bytes, 0);
        await folder.append(bytes);
      }
      await folder.mark();
      return folder;
    };
    let isOver = false;
    for (let steps = 0; !isOver; steps++) {
      const volume = new MemoryVolume({ shortReads: false });
      const store = await openStore(volume);
      const folder = await receive(store);
      let isMade = false;
      const making = writeCheckpoint(store, 100, older).finally(() => {
        isMade = true;
      });
      for (let i = 0; i < steps; i++) await Promise.resolve();
      // Start the adoption one step later each time, until the other checkpoint is finished before it.
      isOver = isMade;
      const [received, made] = await Promise.all([folder.adopt(), making]);
      expect([received.checkpoint.id, made.id, await found(volume)]).toEqual([sent.id, sent.id, [100]]);
    }
  });

  test('of either side at any disk operation does not prevent the transfer from completing', async () => {
    const counted = new World(1);
    const run = async (world: World): Promise<void> => {
      await world.add(1);
      await writeCheckpoint((await world.add(2)).store, 200, newer);
    };
    await run(counted);
    counted.node(1).exchange.fetcher.need();
    const before = [1, 2].map((id) => counted.node(id).volume.operations);
    await counted.clock.runUntil(() => counted.node(1).count('caughtUp') > 0, 600_000);
    const operations = [1, 2].map((id, at) => counted.node(id).volume.operations - (before[at] ?? 0));
    for (const [at, id] of [1, 2].entries()) {
      const total = operations[at] ?? 0;
      expect(total).toBeGreaterThan(5);
      for (let operation = 1; operation <= total; operation++) {
        const world = new World(operation, { silenceMs: 2000, retryMaxMs: 2000 });
        await run(world);
        const victim = world.node(id);
        victim.volume.crashAt = victim.volume.operations + operation;
        world.node(1).exchange.fetcher.need();
        await world.clock.runUntil(() => !victim.up || world.node(1).count('caughtUp') > 0, 600_000);
        if (!victim.up) {
          await victim.restart();
          if (id === 1 && world.node(1).installed.length === 0) world.node(1).exchange.fetcher.need();
        }
        const isDone = await world.clock.runUntil(() => world.node(1).installed.length > 0, 600_000);
        expect([operation, isDone]).toEqual([operation, true]);
        const got = world.node(1).store.newest(GROUP);
        expect(got?.manifest.instanceId).toBe(200);
        if (got !== undefined) await world.node(1).store.verify(got);
      }
    }
  });
});

describe('a disk that fails', () => {
  test.each(['STORAGE_FULL', 'STORAGE_IO'] as const)(
    'with %s at any operation keeps the old checkpoint',
    async (code) => {
      for (let operation = 1; ; operation++) {
        const volume = new MemoryVolume({ seed: operation });
        const store = await openStore(volume);
        await writeCheckpoint(store, 100, older);
        const before = volume.operations;
        volume.fail({ operation: before + operation, code });
        const outcome = await writeCheckpoint(store, 200, newer).then(
          () => 'made',
          (error: { readonly code?: string }) => error.code,
        );
        const used = volume.operations - before;
        const listed = store.list(GROUP).map(({ manifest }) => manifest.instanceId);
        expect(listed).toEqual(outcome === 'made' ? [100, 200] : [100]);
        expect(['made', code]).toContain(outcome);
        if (used < operation) break;
        // The leftovers do not disturb the next attempt.
        await writeCheckpoint(store, 300, older);
        expect(store.newest(GROUP)?.manifest.instanceId).toBe(300);
        // They also do not occupy space until the next start.
        expect(await store.files.list(store.groupFolder(GROUP))).toEqual(
          store.list(GROUP).map(({ id }) => id),
        );
      }
    },
  );

  test.each(['STORAGE_FULL', 'STORAGE_IO'] as const)(
    'with %s while the store is opened makes it reject, and removes nothing',
    async (code) => {
      for (let operation = 1; ; operation++) {
        const volume = new MemoryVolume({ seed: operation });
        await writeCheckpoint(await openStore(volume), 100, older);
        const before = volume.operations;
        volume.fail({ operation: before + operation, code });
        const outcome = await openStore(volume).then(
          () => 'open',
          (error: { readonly code?: string }) => error.code,
        );
        if (volume.operations - before < operation) break;
        expect(outcome).toBe(code);
        expect((await openStore(volume)).list(GROUP)).toHaveLength(1);
      }
    },
  );
});

test('a restart knows whether the replica differs from the others', async () => {
  const volume = new MemoryVolume({ seed: 1 });
  const known = async (): Promise<number> => (await openStore(volume)).differsAt(GROUP);
  for (const instanceId of [150, 180, 0]) {
    const store = await openStore(volume);
    await store.setDiffersAt(GROUP, instanceId);
    expect(store.differsAt(GROUP)).toBe(instanceId);
    volume.crash();
    expect(await known()).toBe(instanceId);
  }
  for (let operation = 1; operation < 20; operation++) {
    const store = await openStore(volume);
    volume.crashAt = volume.operations + operation;
    await race(volume, async () => {
      await store.setDiffersAt(GROUP, 200);
      await store.setDiffersAt(GROUP, 0);
      await store.setDiffersAt(GROUP, 210);
    });
    volume.crash();
    expect([0, 200, 210]).toContain(await known());
    await (await openStore(volume)).setDiffersAt(GROUP, 0);
  }
  expect(await known()).toBe(0);
});

test('differsAt is not recorded after its group was removed', async () => {
  const volume = new MemoryVolume({ seed: 1 });
  const store = await openStore(volume);
  const noted = store.setDiffersAt(GROUP, 150);
  await Promise.all([noted, store.removeGroup(GROUP)]);
  expect((await openStore(volume)).differsAt(GROUP)).toBe(0);
});

test('a group is removed with all its checkpoints, also with one that is just being written', async () => {
  for (let operation = 0; operation < 60; operation++) {
    const volume = new MemoryVolume({ seed: 1 });
    const store = await openStore(volume);
    const began = volume.operations;
    const written = writeCheckpoint(store, 100, older).catch(() => {});
    while (volume.operations < began + operation && store.list(GROUP).length === 0) await Promise.resolve();
    await store.removeGroup(GROUP);
    await written;
    for (const checkpoint of store.list(GROUP))
      await expect(store.verify(checkpoint)).resolves.toBeUndefined();
  }
});
