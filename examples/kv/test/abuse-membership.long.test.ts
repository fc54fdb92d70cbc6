/**
 * Membership changes of real processes under load. Longer version:
 * `pnpm --filter @gaios/example-kv run abuse -- membership --rounds 10`.
 */

import { expect } from '@jest/globals';

import { share } from '../../../test/support/share.ts';
import { needs } from '../../../test/support/needs.ts';
import { TestCluster } from './support/cluster.ts';
import { changeMemberships } from './support/membership.ts';

const LONG_MS = 240_000;

needs('redis-benchmark')(
  'a cluster grows, shrinks, moves, loses a disk and refuses a copy of a node',
  async () => {
    const cluster = await TestCluster.start({ nodeCount: 5, initialVoters: 3, control: true, groups: 4 });
    try {
      const { benchmarks, acknowledged } = await changeMemberships(cluster, {
        rounds: 1,
        moves: share(1, 3),
      });
      expect(benchmarks).toBeGreaterThan(0);
      expect(acknowledged).toBeGreaterThan(500);
    } finally {
      await cluster.close();
    }
  },
  LONG_MS,
);
