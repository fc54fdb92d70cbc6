/** Runs of typed workloads in which a bare majority once did not serve in time. */

import { expect, test } from '@jest/globals';
import { workloads } from '../src/search/workloads.ts';

test.each([
  ['a transfer to a paused node holds the only place', 'purge-messages', 2, 1_798_539_603_058],
  ['a page of the log is lost on a lossy link', 'machine', 1, 1_798_539_603_159],
] as const)(
  'a bare majority serves although %s',
  async (_, name, groups, seed) => {
    const { draw, run } = workloads[name];
    const { failure, majority } = await run(draw({ seed, groups, simulatedMs: 1_000, majority: true }));
    expect(failure).toBeUndefined();
    expect(majority?.outcome).toBe('replaced');
  },
  120_000,
);
