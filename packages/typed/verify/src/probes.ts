/** The probes of typed machines. A probe throws if its rule is broken. To add some, spread another table into this one. */

import { keyProbes } from './callers/key-probes.ts';
import { clientProbes } from './clients/probes.ts';
import { twinProbes } from './clients/twins.ts';
import { nodeProbes } from './machines/node-probes.ts';
import { replicaProbes } from './machines/replica-probes.ts';
import { releaseForkProbes } from './releases/fork-probes.ts';
import { releaseProbes } from './releases/probes.ts';
import { skipProbes } from './skips/probes.ts';
import { batchingProbes } from './strict/batching-probes.ts';
import { journalProbes } from './strict/journal-probes.ts';
import { strictNodeProbes } from './strict/node-probes.ts';
import { strictReplicaProbes } from './strict/replica-probes.ts';
import { sqliteProbes } from './strict/sqlite-probes.ts';

export const typedProbes = {
  ...replicaProbes,
  ...nodeProbes,
  ...strictReplicaProbes,
  ...strictNodeProbes,
  ...sqliteProbes,
  ...journalProbes,
  ...batchingProbes,
  ...releaseProbes,
  ...releaseForkProbes,
  ...skipProbes,
  ...clientProbes,
  ...twinProbes,
  ...keyProbes,
} as const;

export type TypedProbeName = keyof typeof typedProbes;
