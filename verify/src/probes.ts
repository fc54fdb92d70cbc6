/** All probes. A probe throws if its rule is broken. To add some, spread another table into this one. */

import { copyProbes } from './bytes/copy-probes.ts';
import { holdProbes } from './bytes/hold-probes.ts';
import { loadProbes } from './bytes/load-probes.ts';
import { byteProbes } from './bytes/probes.ts';
import { stepProbes } from './bytes/step-probes.ts';
import { keyProbes } from './callers/key-probes.ts';
import { clientProbes } from './clients/probes.ts';
import { twinProbes } from './clients/twins.ts';
import { deletionProbes } from './damage/deletion-probes.ts';
import { damageProbes } from './damage/probes.ts';
import { byteForkProbes } from './forks/byte-probes.ts';
import { forkProbes } from './forks/probes.ts';
import { keyedProbes } from './keyed/probes.ts';
import { linkProbes } from './machines/link-probes.ts';
import { nodeProbes } from './machines/node-probes.ts';
import { replicaProbes } from './machines/replica-probes.ts';
import { orderProbes } from './order/probes.ts';
import { platformProbes } from './platform-workloads/probes.ts';
import { slotProbes } from './slots/probes.ts';
import { skipProbes } from './skips/probes.ts';
import { releaseProbes } from './releases/probes.ts';
import { requestIdProbes } from './request-ids/probes.ts';
import { batchingProbes } from './strict/batching-probes.ts';
import { journalProbes } from './strict/journal-probes.ts';
import { strictNodeProbes } from './strict/node-probes.ts';
import { strictReplicaProbes } from './strict/replica-probes.ts';
import { sqliteProbes } from './strict/sqlite-probes.ts';
import { threadProbes } from './trouble/thread-probes.ts';
import { integerProbes } from './versions/integer-probes.ts';
import { mixedProbes } from './versions/mixed-probes.ts';
import { valueTypeProbes } from './versions/value-type-probes.ts';

export const probes = {
  ...slotProbes,
  ...replicaProbes,
  ...nodeProbes,
  ...linkProbes,
  ...strictReplicaProbes,
  ...strictNodeProbes,
  ...sqliteProbes,
  ...journalProbes,
  ...batchingProbes,
  ...releaseProbes,
  ...forkProbes,
  ...byteForkProbes,
  ...damageProbes,
  ...deletionProbes,
  ...skipProbes,
  ...clientProbes,
  ...twinProbes,
  ...keyProbes,
  ...byteProbes,
  ...requestIdProbes,
  ...orderProbes,
  ...threadProbes,
  ...stepProbes,
  ...copyProbes,
  ...loadProbes,
  ...holdProbes,
  ...valueTypeProbes,
  ...integerProbes,
  ...mixedProbes,
  ...platformProbes,
  ...keyedProbes,
} as const;

export type ProbeName = keyof typeof probes;
