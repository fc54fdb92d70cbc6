/** No backup begins without a record of where the archive was. */

import { expect, test } from '@jest/globals';
import { VirtualClock } from '@gaios/testkit';
import { LogArchiver } from '../../src/archive/archiver.ts';
import { MemoryStore } from './memory-store.ts';

const setUp = () => {
  const store = new MemoryStore();
  const node = { gid: undefined, clock: new VirtualClock() };
  const archiver = new LogArchiver(
    { node, checkpoints: {}, groups: [], liveness: { clusterClock: { agreedMs: () => undefined } } },
    { everyMs: 1_000, store, gid: () => node.gid, mayWrite: () => false, onNoBackup: () => {} },
  );
  return { store, node, archiver };
};

test('the start is recorded even if the node has just begun to catch up', async () => {
  const { store, node, archiver } = setUp();
  node.gid = 7;
  await archiver.backupsAre([]);
  node.gid = undefined;
  await archiver.backupBegins('first');
  expect([...store.files.keys()]).toEqual(['log-gid7/first.from-0']);
  await archiver.backupsAre(['first']);
  expect(archiver.startOf('first')).toEqual({ backup: 'first', sequence: 0, gap: '' });
});

test('a node that knows no archive refuses to begin a backup', async () => {
  await expect(setUp().archiver.backupBegins('first')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
});
