/** The causes of trouble that are about disks and code. */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { slowDiskKinds } from '../src/trouble/slow-disks.ts';
import { runTrouble, type Trouble } from '../src/trouble/workload.ts';

const troubles: [string, Trouble][] = [
  ...slowDiskKinds.map((kind): [string, Trouble] => [kind, { cause: 'slowDisks', given: { kind } }]),
  ['costly operations', { cause: 'costlyOperations', given: { hasBatches: false } }],
  ['costly batches', { cause: 'costlyOperations', given: { hasBatches: true } }],
];

test.each(troubles)(
  '%s',
  async (_name, only) => {
    for (let seed = 1; seed <= share(2, 30); seed++)
      expect(await runTrouble({ seed }, { only })).toMatchObject({ seed, failure: undefined });
  },
  300_000,
);
