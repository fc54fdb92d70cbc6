/** Disks that fill up, in the simulator. */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { fillers } from '../src/trouble/filling.ts';
import { runTrouble } from '../src/trouble/workload.ts';

test.each(fillers.flatMap((filler) => [false, true].map((isOneDown) => ({ filler, isOneDown }))))(
  'no node runs out of room, and writes resume: %j',
  async (given) => {
    for (let seed = 1; seed <= share(1, 20); seed++) {
      const { failure } = await runTrouble({ seed }, { only: { cause: 'filling', given } });
      expect({ seed, failure }).toEqual({ seed, failure: undefined });
    }
  },
);
