import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { manifestCodec } from '@gaios/proto';
import { StateMachine, type FileSystem } from '@gaios/sm-base';
import { CheckpointStore, Making, nodeFiles } from '../src/index.ts';
import { frozen } from './machines.ts';

const TABLE_BYTES = 200_000;
let root: string;

class Tables extends StateMachine {
  readonly smId = 2;
  instanceId = frozen.instanceId;
  execute() {}
  override getCheckpointInstanceId() {
    return this.instanceId;
  }
  override getCheckpointState() {
    return { directory: join(root, 'db'), files: ['1.sst', 'log'], immutable: ['1.sst'] };
  }
  override loadCheckpointState() {}
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
  mkdirSync(join(root, 'db'));
  writeFileSync(join(root, 'db/1.sst'), Buffer.alloc(TABLE_BYTES, 1));
  writeFileSync(join(root, 'db/log'), 'log');
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const maker = async (files: FileSystem = nodeFiles) => {
  const store = await CheckpointStore.open(
    { files, codec: manifestCodec },
    { root: join(root, 'checkpoints') },
  );
  const machine = new Tables();
  return async () => {
    const making = Making.freeze({ ...frozen, instanceId: ++machine.instanceId }, [machine]);
    const checkpoint = await making.run({ store });
    await store.verify(checkpoint);
    const isLink = (name: string) =>
      statSync(join(checkpoint.folder, 'sm-2', name)).ino === statSync(join(root, 'db', name)).ino;
    return { linked: ['1.sst', 'log'].filter(isLink), hasReadTable: making.bytesWritten >= TABLE_BYTES };
  };
};

test('an immutable file is linked, and read only for the first checkpoint', async () => {
  const make = await maker();
  expect(await make()).toEqual({ linked: ['1.sst'], hasReadTable: true });
  expect(await make()).toEqual({ linked: ['1.sst'], hasReadTable: false });
});

test('another file with the same name and size gets its own hash', async () => {
  const make = await maker();
  await make();
  rmSync(join(root, 'db/1.sst'));
  writeFileSync(join(root, 'db/1.sst'), Buffer.alloc(TABLE_BYTES, 2));
  expect(await make()).toEqual({ linked: ['1.sst'], hasReadTable: true });
});

test('a file that cannot be linked is copied', async () => {
  const make = await maker({ ...nodeFiles, link: () => Promise.resolve(false) });
  expect(await make()).toEqual({ linked: [], hasReadTable: true });
});

test.each([TABLE_BYTES, 5])(
  'a linked file that has changed to %d other bytes gets no new hash, even after a restart',
  async (bytes) => {
    const make = await maker();
    await make();
    writeFileSync(join(root, 'db/1.sst'), Buffer.alloc(bytes, 2));
    const store = await CheckpointStore.open(
      { files: nodeFiles, codec: manifestCodec },
      { root: join(root, 'checkpoints') },
    );
    for (const each of store.list(frozen.groupIdx)) await store.removeIfDamaged(each);
    await expect((await maker())()).rejects.toMatchObject({
      code: 'CHECKPOINT_DAMAGED',
      facts: { smId: 2, path: '1.sst' },
    });
  },
);
