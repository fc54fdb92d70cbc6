import { beforeEach, describe, expect, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { MemoryVolume, VirtualClock } from '@gaios/testkit';
import {
  CheckpointStore,
  CheckpointWriter,
  compareManifests,
  loadMachine,
  machinesToLoad,
  Making,
  Replayer,
  withoutCheckpoints,
} from '../src/index.ts';
import { Bytes, Files, frozen, put } from './machines.ts';
import { HISTORY_ID, GROUP, noise, openStore, timeOf, writeCheckpoint } from './world.ts';

class Plain extends StateMachine {
  readonly smId = 9;
  execute(): void {}
}

let volume: MemoryVolume;
let store: CheckpointStore;
let bytes: Bytes;
let files: Files;

const make = (machines: StateMachine[] = [files, bytes]) => Making.freeze(frozen, machines).run({ store });
const expectNothingLeft = (): void => {
  expect(store.list(GROUP)).toEqual([]);
  expect(volume.paths().filter((path) => path.startsWith('/data/checkpoints'))).toEqual([]);
};

beforeEach(async () => {
  volume = new MemoryVolume();
  store = await openStore(volume);
  bytes = new Bytes(1, 'abc'.repeat(5000));
  files = new Files(2, '/machine');
  files.instanceId = 105;
  await put(store.files, '/machine/db', 'rows');
  await put(store.files, '/machine/sub/index', 'tree');
});

describe('making a checkpoint', () => {
  test('includes the framework and all state machines, each with its own instance', async () => {
    const making = Making.freeze(frozen, [files, bytes]);
    // Operations after the freeze are not in the checkpoint.
    bytes.execute(new TextEncoder().encode('later'));
    const made = await making.run({ store });
    expect(made.manifest).toMatchObject({
      gid: HISTORY_ID,
      instanceId: 100,
      checksum: 9,
      machines: [
        { smId: 1, instanceId: 100 },
        { smId: 2, instanceId: 105 },
      ],
    });
    expect(made.manifest.files.map(({ smId, path, size }) => [smId, path, size])).toEqual([
      [0, 'framework', 6],
      [1, 'snapshot', 15_000],
      [2, 'db', 4],
      [2, 'sub/index', 4],
    ]);
    await store.verify(made);
    expect(new TextDecoder().decode(await store.framework(made))).toBe('tables');
    expect([files.calls, bytes.aborted]).toEqual([['lock', 'get', 'unlock'], 0]);
  });

  test('twice with the same state gives the same manifest and stores one checkpoint', async () => {
    const first = await make();
    const again = await make();
    expect([again.id, store.list(GROUP).length]).toEqual([first.id, 1]);
    bytes.state = 'other';
    const other = await make();
    expect(compareManifests(first.manifest, first.manifest)).toEqual([]);
    expect(compareManifests(first.manifest, other.manifest)).toEqual([
      expect.stringContaining('file 1/snapshot: 15000 bytes'),
    ]);
  });

  test('uses the instance that getCheckpointState returns, if there is one', async () => {
    files.ofCopy = 103;
    const { manifest } = await make();
    expect(manifest.machines[1]).toEqual({ smId: 2, instanceId: 103 });
  });

  test('accepts an older state if the state machine had no operation since', async () => {
    files.instanceId = 95;
    expect((await make()).manifest.machines[1]).toEqual({ smId: 2, instanceId: 100 });
  });

  test('fails if a state machine lacks an operation, and leaves nothing', async () => {
    files.instanceId = 89;
    await expect(make()).rejects.toMatchObject({ code: 'CHECKPOINT_FAILED', facts: { smId: 2 } });
    expectNothingLeft();
  });

  test('is refused if a state machine does not support checkpoints', () => {
    expect(withoutCheckpoints([bytes, new Plain(), files])).toEqual([9]);
    expect(() => Making.freeze(frozen, [bytes, new Plain()])).toThrow(
      expect.objectContaining({ code: 'CHECKPOINT_NOT_OFFERED' }),
    );
  });

  test.each(['lock', 'get'])('fails if %s throws, and unlocks the state machine', async (call) => {
    files.throwAt = call;
    await expect(make()).rejects.toMatchObject({ code: 'CHECKPOINT_FAILED', facts: { smId: 2 } });
    expect(files.calls).toEqual(call === 'lock' ? ['lock'] : ['lock', 'get', 'unlock']);
    expectNothingLeft();
  });

  test('fails if a snapshot cannot begin, and aborts those that have begun', () => {
    const bad = new Bytes(5);
    bad.throwAtBegin = true;
    expect(() => Making.freeze(frozen, [bytes, bad])).toThrow(
      expect.objectContaining({ code: 'CHECKPOINT_FAILED' }),
    );
    expect(bytes.aborted).toBe(1);
  });

  test('fails if a snapshot throws while it is read, and keeps the last checkpoint', async () => {
    const last = await make();
    let pieces = 0;
    bytes.state += 'more';
    bytes.onPiece = () => {
      if (++pieces === 5) throw new Error('lost it');
    };
    await expect(make()).rejects.toMatchObject({ code: 'CHECKPOINT_FAILED', facts: { smId: 1 } });
    expect(store.list(GROUP).map(({ id }) => id)).toEqual([last.id]);
    expect(bytes.aborted).toBe(1);
    bytes.onPiece = () => {};
    expect((await make()).id).not.toBe(last.id);
  });

  test('fails if the disk is full, and keeps the last checkpoint', async () => {
    const last = await make();
    volume.bytesMax = volume.used + 1000;
    bytes.state += 'more';
    await expect(make()).rejects.toMatchObject({ code: 'STORAGE_FULL' });
    await store.verify(last);
    expect(volume.paths().filter((path) => path.includes('.making'))).toEqual([]);
  });

  test('fails before it takes the space that the log needs', async () => {
    let free = 100_000;
    store.files.freeBytes = () => Promise.resolve(free);
    const large = [{ smId: 1, path: 'a', bytes: noise(200_000) }];
    await expect(writeCheckpoint(store, 10, large)).rejects.toMatchObject({ code: 'STORAGE_FULL' });
    free = 450_000;
    await writeCheckpoint(store, 10, large);
  });

  test('fails if the state of the framework is too large to be read again', async () => {
    const writer = await CheckpointWriter.begin(store, GROUP);
    // The large piece is refused before its memory is touched.
    const pieces = [new Uint8Array(10), new Uint8Array(2 ** 30)];
    await expect(writer.addFramework(pieces)).rejects.toMatchObject({ code: 'CHECKPOINT_TOO_LARGE' });
  });

  test('can be aborted', async () => {
    const second = new Bytes(1, 'x'.repeat(5000));
    const running = (() => {
      const each = Making.freeze(frozen, [files, second]);
      return each.run({ store }, { pace: () => Promise.resolve(each.abort()) });
    })();
    await expect(running).rejects.toMatchObject({ code: 'ABORTED' });
    expect(second.aborted).toBe(1);
    expectNothingLeft();
  });

  test('an abort leaves no removal under way, which could hit the next checkpoint', async () => {
    const making = Making.freeze(frozen, [new Bytes(1, 'x'.repeat(5000))]);
    const remove = store.files.remove.bind(store.files);
    let underWay = 0;
    const abortSlowly = () => {
      store.files.remove = async (path) => {
        store.files.remove = remove;
        underWay++;
        await new Promise((resolve) => setTimeout(resolve, 20));
        await remove(path);
        underWay--;
      };
      return Promise.resolve(making.abort());
    };
    await expect(making.run({ store }, { pace: abortSlowly })).rejects.toMatchObject({ code: 'ABORTED' });
    expect(underWay).toBe(0);
  });

  test('can be aborted while it waits for the replay', async () => {
    const shadow = new (class extends Files {
      override executeForCheckpoint(): void {}
    })(2, '/machine');
    const replayer = new Replayer(
      {
        groupIdx: GROUP,
        time: timeOf(new VirtualClock()),
        availableUpTo: () => 50,
        read: () => Promise.resolve([]),
        open: () => [],
        machine: () => shadow,
        stalled: () => {},
      },
      {},
      50,
    );
    const making = Making.freeze(frozen, [shadow]);
    const running = making.run({ store, replayer });
    const code = running.then(
      () => 'made',
      (error: { readonly code?: string }) => error.code,
    );
    for (let turn = 0; turn < 10; turn++) await new Promise((resolve) => setImmediate(resolve));
    making.abort();
    expect(await code).toBe('ABORTED');
    expectNothingLeft();
  });

  test('tells a machine that is an instance behind how to record the last one', async () => {
    files.instanceId = frozen.instanceId - 1;
    const lastOperations = new Map([[files.smId, frozen.instanceId]]);
    await expect(Making.freeze({ ...frozen, lastOperations }, [files]).run({ store })).rejects.toThrow(
      'executedUpTo',
    );
  });

  const names = ['../outside', '/etc/passwd', 'a\0b'];
  test.each(names)('refuses the file name %j of a machine', async (name) => {
    files.names = [name];
    await expect(make()).rejects.toMatchObject({ code: 'CHECKPOINT_BAD_NAME' });
    expectNothingLeft();
  });

  test('refuses symbolic links, folders and missing files', async () => {
    volume.makeLink('/machine/link');
    for (const name of ['link', 'link/db', 'nothing', 'sub']) {
      files.names = [name];
      await expect(make()).rejects.toMatchObject({ code: 'CHECKPOINT_NOT_A_FILE' });
    }
    expectNothingLeft();
  });

  test('replays up to the instance of the checkpoint, and then releases the replay', async () => {
    const clock = new VirtualClock();
    class Shadow extends Files {
      override executeForCheckpoint(
        _value: Uint8Array,
        { instanceId }: { readonly instanceId: number },
      ): void {
        this.instanceId = instanceId;
      }
    }
    const shadow = new Shadow(2, '/machine');
    const replayer = new Replayer(
      {
        groupIdx: GROUP,
        time: timeOf(clock),
        availableUpTo: () => 150,
        read: ({ from, to }) =>
          Promise.resolve(
            Array.from({ length: to - from + 1 }, (_, at) => ({
              instanceId: from + at,
              ballot: 1,
              chosen: true,
              value: new Uint8Array(1),
            })),
          ),
        open: (instanceId) => [{ instanceId, batchIndex: 0, nowMs: 0, smId: 2, value: new Uint8Array(1) }],
        machine: () => shadow,
        stalled: (error) => {
          throw error;
        },
      },
      {},
      0,
    );
    const made = await clock.complete(
      Making.freeze(frozen, [bytes, shadow]).run({ store, replayer }),
      10_000,
    );
    expect(made.manifest.machines).toEqual([
      { smId: 1, instanceId: 100 },
      { smId: 2, instanceId: 100 },
    ]);
    await clock.advance(100);
    expect(replayer.instanceId).toBe(150);
  });
});

describe('loading', () => {
  test('gives each state machine its own files and instance', async () => {
    const made = await make();
    const [other, otherFiles] = [new Bytes(1), new Files(2, '/other')];
    expect(machinesToLoad(made, [other, otherFiles, files])).toEqual([other, otherFiles]);
    expect(await loadMachine(store, made, other)).toBe(100);
    expect(await loadMachine(store, made, otherFiles)).toBe(105);
    expect([other.state, other.getCheckpointInstanceId(GROUP)]).toEqual([bytes.state, 100]);
    expect(otherFiles.loaded).toEqual([GROUP, `${made.folder}/sm-2`, ['db', 'sub/index'], 105]);
  });

  test('is refused by a machine that takes bytes if another kind of machine made its files', async () => {
    const made = await make();
    const moved = new Bytes(2, 'untouched');
    await expect(loadMachine(store, made, moved)).rejects.toMatchObject({
      code: 'CHECKPOINT_NOT_OFFERED',
      message: expect.stringContaining('db, sub/index'),
    });
    files.names = ['db'];
    await expect(loadMachine(store, await make(), moved)).rejects.toMatchObject({
      code: 'CHECKPOINT_NOT_OFFERED',
    });
    expect(moved.state).toBe('untouched');
  });

  test('is refused if the files are damaged or the checkpoint lacks the state machine', async () => {
    const made = await make();
    volume.damage(`${made.folder}/sm-1/snapshot`, 5000);
    await expect(loadMachine(store, made, new Bytes(1))).rejects.toMatchObject({
      code: 'CHECKPOINT_DAMAGED',
    });
    await expect(loadMachine(store, made, new Bytes(7))).rejects.toMatchObject({
      code: 'CHECKPOINT_NOT_OFFERED',
    });
  });
});

describe('the store', () => {
  test('reports and removes a checkpoint that lacks a file', async () => {
    const made = await make();
    const damaged: string[] = [];
    const again = volume.open();
    await again.remove(`${made.folder}/sm-2/db`);
    const { codec } = store;
    const onDamaged = (_groupIdx: number, id: string): void => void damaged.push(id);
    const opened = await CheckpointStore.open(
      { files: again, codec, onDamaged },
      { root: '/data/checkpoints' },
    );
    expect([opened.list(GROUP), damaged]).toEqual([[], [made.id]]);
  });

  test('sets a damaged checkpoint aside, but not because the disk fails', async () => {
    const made = await make();
    expect(await store.removeIfDamaged(made)).toBeUndefined();
    volume.damage(`${made.folder}/sm-1/snapshot`, 5000);
    volume.fail({ operation: volume.operations + 1, code: 'STORAGE_IO' });
    await expect(store.removeIfDamaged(made)).rejects.toMatchObject({ code: 'STORAGE_IO' });
    expect(store.list(GROUP)).toEqual([made]);
    expect(await store.removeIfDamaged(made)).toMatchObject({ code: 'CHECKPOINT_DAMAGED' });
    expect(store.list(GROUP)).toEqual([]);
    expect(await store.removeIfDamaged(made)).toBeUndefined();
    const [aside = ''] = store.damaged(GROUP);
    expect(await store.files.list(`${aside}/sm-1`)).toEqual(['snapshot']);
  });

  test('keeps the newest checkpoints and pinned ones', async () => {
    for (const state of ['a', 'b', 'c', 'd']) {
      bytes.state = state;
      await Making.freeze({ ...frozen, instanceId: state.charCodeAt(0) }, [bytes]).run({ store });
    }
    expect(store.list(GROUP).map(({ manifest }) => manifest.instanceId)).toEqual([99, 100]);
    const pin = store.pin(GROUP, store.list(GROUP)[0]?.id ?? '');
    bytes.state = 'e';
    await Making.freeze({ ...frozen, instanceId: 101 }, [bytes]).run({ store });
    expect(store.list(GROUP)).toHaveLength(3);
    pin.release();
    await store.retain(GROUP);
    expect(store.list(GROUP).map(({ manifest }) => manifest.instanceId)).toEqual([100, 101]);
    expect(store.groups()).toEqual([GROUP]);
    await store.removeGroup(GROUP);
    expect([store.list(GROUP), volume.paths().filter((path) => path.includes('checkpoints'))]).toEqual([
      [],
      [],
    ]);
  });
});
