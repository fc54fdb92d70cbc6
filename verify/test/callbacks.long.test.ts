/** The workload `callbacks`: what programs are told, through restarts, moves and groups that are made anew. */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { runCallbacks } from '../src/callbacks/workload.ts';

test.each(Array.from({ length: share(2, 50) }, (_, at) => at + 1))(
  'the callbacks and tasks keep their promises with seed %i',
  async (seed) => {
    const { failure, happened } = await runCallbacks({ seed });
    expect(failure).toBeUndefined();
    expect(happened).toHaveProperty(['joint configuration']);
  },
  60_000,
);
