/** At the end of a run, every stored checkpoint is whole, or is damaged and reading it reveals the damage. */

import { GaiosError } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit-base';
import { SimDisk, type World } from '@gaios/testkit-base/internal';
import { beforeEach, expect, test } from '@jest/globals';
import { FinalCheckpointChecks } from './final-checkpoint-checks.ts';

const OLD = '000000000000004-a';
const WANTED = '000000000000009-b';

let disk: SimDisk;
let wrong: unknown[];
let checks: FinalCheckpointChecks;
/** Checkpoints that the node reports as damaged when it reads them. */
let refused: string[];

const stateOf = (id: string): string => `/checkpoints/0/${id}/sm-1/state`;

const settled = async (): Promise<boolean> => {
  for (let i = 0; i < 4; i++) {
    checks.isDone();
    await Promise.resolve();
  }
  return checks.isDone();
};

beforeEach(async () => {
  [wrong, refused] = [[], []];
  disk = new SimDisk(new SeededRandom(1), () => {}, true);
  const files = disk.volume?.open();
  if (files === undefined) throw new Error('no volume');
  for (const id of [OLD, WANTED]) {
    await files.makeFolder(`/checkpoints/0/${id}/sm-1`);
    const file = await files.open(stateOf(id), 'create');
    await file.write(Uint8Array.of(1, 2, 3), 0);
  }
  const node = {
    status: () => ({ groups: [{ groupIdx: 0 }] }),
    listCheckpoints: () => [OLD, WANTED].map((id) => ({ id, instanceId: Number.parseInt(id, 10), bytes: 3 })),
    verifyCheckpoint: (_groupIdx: number, id: string) =>
      refused.includes(id)
        ? Promise.reject(new GaiosError('CHECKPOINT_DAMAGED', 'it is not what its hashes say'))
        : Promise.resolve(),
    checkpoint: () => Promise.resolve({ instanceId: 9 }),
  };
  const at = { nodeId: 1, isUp: true, node, disk };
  const world = {
    groupCount: 1,
    living: [at],
    node: () => at,
    roster: { isMember: () => true, isBound: () => true },
    watcher: { tell: () => {}, fail: (error: unknown) => void wrong.push(error) },
  };
  checks = new FinalCheckpointChecks(world as unknown as World, {
    machines: [['files']],
    padBytes: 0,
    every: 1,
  });
  checks.begin();
});

test('a run is over when the requested checkpoint is there and all checkpoints are whole', async () => {
  expect([await settled(), wrong]).toEqual([true, []]);
});

test('a damaged checkpoint may remain if the node detects the damage', async () => {
  disk.damageFile(stateOf(OLD), 1);
  refused = [OLD];
  expect([await settled(), wrong]).toEqual([true, []]);
});

test('the requested checkpoint must be whole', async () => {
  disk.damageFile(stateOf(WANTED), 1);
  refused = [WANTED];
  expect([await settled(), wrong]).toEqual([false, []]);
});

test.each([
  ['is damaged, and taken for whole', (): unknown => disk.damageFile(stateOf(OLD), 1)],
  ['what its hashes say', (): unknown => void (refused = [OLD])],
])('a wrong answer of the node fails the run: %s', async (what, happens) => {
  happens();
  await settled();
  expect(wrong).toHaveLength(1);
  expect((wrong[0] as Error).message).toContain(what);
});
