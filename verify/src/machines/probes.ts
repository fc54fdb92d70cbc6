/** All probes of machines. A probe throws if its rule is broken. To add some, spread another table into this one. */

import { nodeProbes } from './node-probes.ts';
import { replicaProbes } from './replica-probes.ts';

export const probes = { ...replicaProbes, ...nodeProbes } as const;

export type ProbeName = keyof typeof probes;
