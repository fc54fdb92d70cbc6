/** The workload `order`: callers that cancel, read and repeat, with and without faults. */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { runOrder } from '../src/order/workload.ts';

test('no command runs behind the back of its caller', async () => {
  const seen = new Set();
  for (let seed = 1; seed <= share(8, 60); seed++) {
    const { failure, happened } = await runOrder({ seed });
    expect({ seed, failure }).toEqual({ seed, failure: undefined });
    for (const what of Object.keys(happened)) seen.add(what);
  }
  expect([...seen]).toEqual(expect.arrayContaining(['seen after unknown', 'repeated after unknown']));
}, 600_000);
