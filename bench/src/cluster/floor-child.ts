/** A process of the floor in `bench cluster`. The clients run in the leader's process. */

import { randomBytes } from 'node:crypto';
import { serveFloor } from '../floor/serve-floor.ts';
import { runWrites } from '../harness/load.ts';
import type { ClusterLoad } from './serve-discard.ts';

serveFloor((leading) => ({
  load: (load: ClusterLoad) => {
    const { leader, executed } = leading();
    const value = new Uint8Array(randomBytes(load.valueBytes));
    return runWrites((groupIdx) => leader.propose(groupIdx, value), executed, load);
  },
}));
