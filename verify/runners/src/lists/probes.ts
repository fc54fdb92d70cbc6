/** All probes, by name. */

import { typedProbes } from '@gaios/typed-verify/probes';
import { probes as engineProbes } from '@gaios/verify/probes';

export const probes: Readonly<Record<string, () => unknown>> = { ...engineProbes, ...typedProbes };
