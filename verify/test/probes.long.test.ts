/** The probes that find planted bugs find nothing in the sound sources. */

import { expect, test } from '@jest/globals';
import { probes } from '../runners/src/lists/probes.ts';
import type { ProbeName } from '../../packages/typed/verify/src/planted/bug.ts';

test.each(Object.keys(probes) as ProbeName[])(
  '%s',
  async (name) => {
    expect(await probes[name]()).toBeUndefined();
  },
  60_000,
);
