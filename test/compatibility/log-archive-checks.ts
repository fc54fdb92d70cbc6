/** Reads a stored log archive from its backup on, as a restore does. */

import { expect } from '@jest/globals';
import { fetchBackup } from '../../packages/cli-base/src/checkpoint/fetch.ts';
import { withScratch } from '../../packages/cli-base/src/temporary.ts';
import { findCheckpoints } from '../../packages/backups/src/replay/find.ts';
import { decodeBatch, unwrapRequest } from '../../packages/sm-base/src/index.ts';
import * as backups from '../../packages/backups/src/internal.ts';

const { backupNameOf, LogArchive, LogCursor, openArchiveStore, openSeries, PrivateKeys } = backups;

/** Each acknowledged operation is at its place. Group 5 is in its second life. */
export const expectArchivedLog = async (to, written, decryptWith: string[] = []) => {
  const ports = { signal: new AbortController().signal };
  const series = openSeries(to, undefined, ports);
  const [backup] = await series.list();
  const { checkpoints } = await withScratch(async (scratch) =>
    findCheckpoints(
      await fetchBackup(series.locationOf(backup), { json: true, decryptWith }, ports, scratch),
    ),
  );
  const keys = { decryptWith: new PrivateKeys(decryptWith) };
  const archive = new LogArchive(openArchiveStore(to, undefined, ports), backup.gid, keys);
  const from = (await archive.starts()).get(backupNameOf(backup));
  expect(from).toBeGreaterThan(0);
  for (const groupIdx of new Set<number>(written.map((each) => each.groupIdx))) {
    const start = checkpoints.find((each) => each.groupIdx === groupIdx)?.manifest;
    const cursor = new LogCursor({ groupIdx, life: start ? 0 : 2 }, start ?? { instanceId: 0, checksum: 0 });
    const values = new Map<number, Uint8Array>();
    for await (const name of archive.list(from))
      for (const { instanceId, value } of cursor.take(await archive.read(name)))
        values.set(instanceId, value);
    for (const { instanceId, batchIndex, smId, value } of written.filter(
      (each) => each.groupIdx === groupIdx,
    )) {
      const found = unwrapRequest(decodeBatch(values.get(instanceId)!).proposals[batchIndex]);
      expect([found.smId, Buffer.from(found.payload).toString('base64')]).toEqual([smId, value]);
    }
    expect(cursor.completeMs).toBeGreaterThan(backup.atMs);
  }
};
