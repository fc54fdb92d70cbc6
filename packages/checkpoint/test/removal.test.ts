/** The removal of old checkpoints, mostly for a purge. */

import { expect, jest, test } from '@jest/globals';
import { MemoryVolume } from '@gaios/testkit';
import { Making } from '../src/index.ts';
import { CheckpointRemovals, internalsOf, SetAsideCheckpoints } from '../src/internal.ts';
import { ReceivingFolder } from '../src/transfer/staging.ts';
import { Bytes, frozen } from './machines.ts';
import { openStore } from './world.ts';

const make = (store, instanceId) =>
  Making.freeze({ ...frozen, instanceId }, [new Bytes(1, 'abc')]).run({ store });

test('it leaves a transfer alone that begins meanwhile', async () => {
  const store = await openStore(new MemoryVolume());
  const [old, made] = [await make(store, 100), await make(store, 200)];
  const { groupIdx } = made;
  let goOn;
  const slow = new Promise((resolve) => (goOn = resolve));
  const rename = store.files.rename.bind(store.files);
  jest.spyOn(store.files, 'rename').mockImplementationOnce((from, to) => slow.then(() => rename(from, to)));
  const removal = store.removeBefore(made);
  await ReceivingFolder.begin(store, groupIdx, old);
  goOn();
  expect(await removal).toBe(true);
  expect((await store.files.list(store.groupFolder(groupIdx))).toSorted()).toEqual(['.receiving', made.id]);
});

test('it also removes a checkpoint that is reserved for a backup', async () => {
  const store = await openStore(new MemoryVolume());
  const [old, made] = [await make(store, 100), await make(store, 200)];
  store.reserve(old.groupIdx, old.id);
  expect(await store.removeBefore(made)).toBe(true);
  expect(store.list(made.groupIdx)).toEqual([made]);
});

test.each([
  ['the end of its hold', (_store, release) => release()],
  ['a purge', async (store) => store.removeBefore(await make(store, 200))],
  ['the next start', (_store, _release, volume) => openStore(volume)],
])('a checkpoint that is reserved for a backup outlives its group until %s', async (_, end) => {
  const volume = new MemoryVolume();
  const store = await openStore(volume);
  const made = await make(store, 100);
  const release = store.reserve(made.groupIdx, made.id);
  await store.removeGroup(made.groupIdx);
  expect(store.list(made.groupIdx)).toEqual([]);
  const pin = store.pin(made.groupIdx, made.id);
  await (await store.open(pin.checkpoint, made.manifest.files[0])).close();
  pin.release();
  await end(store, release, volume);
  await new Promise(setImmediate);
  expect(volume.paths().filter((path) => path.includes(made.id))).toEqual([]);
});

const makeTemporary = (store, instanceId) =>
  internalsOf(store).makeTemporary({ files: store.files, root: '/elsewhere' }, (other) =>
    make(other, instanceId),
  );

test.each([
  ['the end of its hold', (_store, _groupIdx, release) => release()],
  ['a purge', async (store) => expect(await store.removeBefore(await make(store, 200))).toBe(true)],
  ['its replica differs', (store, groupIdx) => store.setDiffersAt(groupIdx, 90)],
])('a temporary checkpoint is in no list, and stays until %s', async (_, end) => {
  const volume = new MemoryVolume();
  const store = await openStore(volume);
  const pin = await makeTemporary(store, 100);
  const { groupIdx, id, manifest } = pin.checkpoint;
  const release = store.reserve(groupIdx, id);
  pin.release();
  await new Promise(setImmediate);
  expect(store.list(groupIdx)).toEqual([]);
  await (await store.open(pin.checkpoint, manifest.files[0])).close();
  await end(store, groupIdx, release);
  await new Promise(setImmediate);
  expect(volume.paths().filter((path) => path.includes('elsewhere'))).toEqual([]);
  expect(() => store.pin(groupIdx, id)).toThrow(expect.objectContaining({ code: 'CHECKPOINT_NOT_FOUND' }));
});

test('a purge waits for the reader of a temporary checkpoint', async () => {
  const store = await openStore(new MemoryVolume());
  const pin = await makeTemporary(store, 100);
  const made = await make(store, 200);
  expect(await store.removeBefore(made)).toBe(false);
  await store.verify(pin.checkpoint);
  pin.release();
  expect(await store.removeBefore(made)).toBe(true);
  expect(await store.files.stat('/elsewhere')).toBeUndefined();
});

test('a temporary checkpoint does not replace a damaged one', async () => {
  const store = await openStore(new MemoryVolume());
  const { groupIdx, id } = await make(store, 100);
  await store.setAside(groupIdx, id);
  await store.removeDamaged((await makeTemporary(store, 200)).checkpoint);
  expect(store.damaged(groupIdx)).toHaveLength(1);
});

test('a damaged checkpoint that could not be renamed goes with the next sound one', async () => {
  const store = await openStore(new MemoryVolume());
  const { groupIdx, id } = await make(store, 100);
  jest.spyOn(store.files, 'rename').mockRejectedValueOnce(new Error('the disk fails'));
  await expect(store.setAside(groupIdx, id)).rejects.toThrow('the disk fails');
  const sound = await make(store, 200);
  await store.removeDamaged(sound);
  expect(await store.files.list(store.groupFolder(groupIdx))).toEqual([sound.id]);
});

test.each([
  ['a purge', (store, sound) => store.removeBefore(sound)],
  ['the end of its group', (store, { groupIdx }) => store.removeGroup(groupIdx)],
])('a foreign checkpoint that could not be set aside survives %s', async (_, remove) => {
  const store = await openStore(new MemoryVolume());
  const { groupIdx, id, folder } = await make(store, 100);
  const { moveAside, setAside } = internalsOf(store);
  jest.spyOn(store.files, 'rename').mockRejectedValueOnce(new Error('the disk is full'));
  await expect(moveAside(groupIdx, folder, '7')).rejects.toThrow('the disk is full');
  await remove(store, await make(store, 200));
  const [aside] = setAside;
  expect(await store.files.list(`${aside}/${groupIdx}`)).toEqual([id]);
});

const asideOf = (store, hasLog) =>
  new SetAsideCheckpoints({
    store,
    hasLog: () => hasLog,
    isForeign: () => false,
    exists: () => true,
    onSetAside: () => {},
  });

test.each([
  ['with a sound one', [100]],
  ['alone', []],
])('the damaged checkpoint of a lost log is set aside %s', async (_, instanceIds) => {
  const store = await openStore(new MemoryVolume());
  const sound = await Promise.all(instanceIds.map((instanceId) => make(store, instanceId)));
  const { groupIdx, id } = await make(store, 200);
  await store.setAside(groupIdx, id);
  const aside = asideOf(store, false);
  await aside.claim(groupIdx, () => false);
  await store.removeBefore(await make(store, 300));
  const names = await store.files.list(`${aside.folders[0]}/${groupIdx}`);
  expect(names.toSorted()).toEqual([...sound.map((each) => each.id), `damaged-${id}`]);
});

test('a replica that is outvoted again sets aside no further checkpoints', async () => {
  const store = await openStore(new MemoryVolume());
  const aside = asideOf(store, true);
  const first = await make(store, 100);
  aside.keepOutvoted([first]);
  const second = await make(store, 200);
  aside.keepOutvoted([second]);
  await store.removeBefore(await make(store, 300));
  expect(aside.folders).toHaveLength(1);
  expect(await store.files.list(`${aside.folders[0]}/${first.groupIdx}`)).toEqual([first.id]);
});

test('a partial checkpoint stays for as long as a transfer may continue it', async () => {
  const volume = new MemoryVolume();
  const first = await openStore(volume);
  const made = await make(first, 100);
  const { groupIdx } = made;
  await ReceivingFolder.begin(first, groupIdx, made);
  const store = await openStore(volume);
  let mayContinue = true;
  const removals = new CheckpointRemovals(store, {}, () => mayContinue);
  const isLeft = async () => {
    removals.removePartial(groupIdx);
    await store.cleared(groupIdx);
    return (await store.files.list(store.groupFolder(groupIdx))).includes('.receiving');
  };
  expect(await isLeft()).toBe(true);
  mayContinue = false;
  expect(await isLeft()).toBe(false);
});
