/** This file imports no typed code at its top, because a process cannot unload it. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { HAS_TYPED_CODE } from '@gaios/sm-base/internal';
import { machineFolder, SNAPSHOT_PATH } from '../../../checkpoint/src/index.ts';
import { examinerOf } from '../../../node/src/examine-checkpoint.ts';

// The folder is made here, since the harness imports typed code.
const directory = mkdtempSync(join(tmpdir(), 'gaios-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** The snapshot of a typed machine with an empty state. It ends in the middle of the header of its store. */
const TORN_SNAPSHOT = Buffer.from('\x84\x01\x01\x41\xa0\xa5fheader\xa1', 'latin1');

test('a node without the plug-in loads it only to examine the checkpoint of a machine that it does not run', async () => {
  const path = join(directory, machineFolder(7), SNAPSHOT_PATH);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, TORN_SNAPSHOT);
  const manifest = {
    groupIdx: 1,
    machines: [{ smId: 7, instanceId: 5 }],
    files: [{ smId: 7, path: SNAPSHOT_PATH }],
  };
  const examineIfRuns = (ownId: number) =>
    examinerOf(undefined, (smId) => smId === ownId)(directory, manifest, undefined);

  // The node's own machine is a plain one, whose snapshot may have any bytes.
  expect(await examineIfRuns(7)).toEqual({});
  expect(HAS_TYPED_CODE in globalThis).toBe(false);

  expect(await examineIfRuns(1)).toMatchObject({ damage: { path: `${machineFolder(7)}/${SNAPSHOT_PATH}` } });
  expect(HAS_TYPED_CODE in globalThis).toBe(true);
});
