/** For workloads that are about something else than checkpoints. */

import type { Scenario } from '@gaios/testkit-base/internal';

const RARER = 5;

/**
 * Stretches the intervals between checkpoints. A run would otherwise make hundreds, most of which test nothing new, and
 * those of a database are costly.
 */
export const withRarerCheckpoints = (scenario: Scenario): Scenario => {
  const tuning = { ...scenario.tuning };
  for (const name of ['checkpointEveryInstances', 'checkpointEveryBytes', 'checkpointEveryMs'] as const)
    if (tuning[name] !== undefined) tuning[name] *= RARER;
  return { ...scenario, tuning };
};
