/** Longer version: `pnpm --filter @gaios/example-kv run abuse -- flood --commands 10000`. */

import { expect } from '@jest/globals';

import { needs } from '../../../test/support/needs.ts';
import { flood } from './support/flood.ts';

const LONG_MS = 300_000;

needs('/proc')(
  'an overloaded cluster refuses commands early and reliably, and its memory is bounded',
  async () => {
    const { answered, busy, clusterdown, offeredBytes, mayGrowBytes } = await flood();
    expect(Math.min(answered, busy, clusterdown)).toBeGreaterThan(0);
    expect(offeredBytes).toBeGreaterThan(mayGrowBytes);
  },
  LONG_MS,
);
