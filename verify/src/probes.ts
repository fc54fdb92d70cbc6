/** The probes of the engine. A probe throws if its rule is broken. To add some, spread another table into this one. */

import { copyProbes } from './bytes/copy-probes.ts';
import { batchingProbes } from './bytes/batching-probes.ts';
import { holdProbes } from './bytes/hold-probes.ts';
import { lateLockProbes } from './bytes/late-lock-probes.ts';
import { loadProbes } from './bytes/load-probes.ts';
import { byteProbes } from './bytes/probes.ts';
import { stepProbes } from './bytes/step-probes.ts';
import { deletionProbes } from './damage/deletion-probes.ts';
import { damageProbes } from './damage/probes.ts';
import { byteForkProbes } from './forks/byte-probes.ts';
import { forkProbes } from './forks/probes.ts';
import { keyedProbes } from './keyed/probes.ts';
import { linkProbes } from './trouble/link-probes.ts';
import { orderProbes } from './order/probes.ts';
import { platformProbes } from './platform-workloads/probes.ts';
import { slotProbes } from './slots/probes.ts';
import { requestIdProbes } from './request-ids/probes.ts';
import { threadProbes } from './trouble/thread-probes.ts';
import { integerProbes } from './versions/integer-probes.ts';
import { mixedProbes } from './versions/mixed-probes.ts';
import { valueTypeProbes } from './versions/value-type-probes.ts';

export const probes = {
  ...slotProbes,
  ...linkProbes,
  ...forkProbes,
  ...byteForkProbes,
  ...damageProbes,
  ...deletionProbes,
  ...byteProbes,
  ...requestIdProbes,
  ...orderProbes,
  ...threadProbes,
  ...stepProbes,
  ...copyProbes,
  ...loadProbes,
  ...lateLockProbes,
  ...holdProbes,
  ...batchingProbes,
  ...valueTypeProbes,
  ...integerProbes,
  ...mixedProbes,
  ...platformProbes,
  ...keyedProbes,
} as const;

export type ProbeName = keyof typeof probes;
