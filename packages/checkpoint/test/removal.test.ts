/** The removal of old checkpoints, mostly for a purge. */

import { expect, jest, test } from '@jest/globals';
import { MemoryVolume } from '@gaios/testkit';
import { Making } from '../src/index.ts';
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
  const { groupIdx, id } = await make(store, 100);
  jest.spyOn(store.files, 'rename').mockRejectedValueOnce(new Error('the disk is full'));
  await expect(store.setAsideForeign(store.get(groupIdx, id))).rejects.toThrow('the disk is full');
  await remove(store, await make(store, 200));
  const [aside] = store.foreign;
  expect(await store.files.list(`${aside}/${groupIdx}`)).toEqual([id]);
});

test('the damaged checkpoint of a lost log is set aside with the sound one', async () => {
  const store = await openStore(new MemoryVolume());
  const [{ groupIdx, id }, damaged] = [await make(store, 100), await make(store, 200)];
  await store.setAside(groupIdx, damaged.id);
  store.holdUnclaimed([groupIdx]);
  await store.setAsideForeign(store.get(groupIdx, id));
  await store.removeDamaged(await make(store, 300));
  const [aside] = store.foreign;
  expect((await store.files.list(`${aside}/${groupIdx}`)).toSorted()).toEqual([id, `damaged-${damaged.id}`]);
});
