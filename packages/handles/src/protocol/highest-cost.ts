/** Sums up the migrations of a machine's groups for the operator. */

import type { MigrationCost } from './typed-requests.ts';

/** Returns the longest time and the most memory, or undefined if nothing was measured. */
export const highestCost = (
  all: readonly { readonly cost?: MigrationCost | undefined }[],
): MigrationCost | undefined => {
  const costs = all.flatMap(({ cost }) => cost ?? []);
  if (costs.length === 0) return undefined;
  return costs.reduce((a, b) => ({
    durationMs: Math.max(a.durationMs, b.durationMs),
    memoryBytes: Math.max(a.memoryBytes, b.memoryBytes),
  }));
};
