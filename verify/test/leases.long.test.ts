/**
 * Attacks on leases find nothing in the real sources, and find planted mistakes. `pnpm leases planted` tries all of
 * these.
 */

import { describe, expect, test } from '@jest/globals';
import { attackLeases, type AttackOptions } from '../src/leases/attack.ts';
import { nemeses, type NemesisName } from '../src/leases/nemeses.ts';
import { LeaseViolation } from '../src/leases/watch.ts';
import type { LeaseModules } from '../src/leases/world.ts';
import { leaseBugs, type LeaseBug } from '../src/planted/bugs-leases.ts';
import { plant } from '../src/mutation/loader.ts';

/** Returns the first violation among this many seeds. */
const search = (options: Omit<AttackOptions, 'seed'>, seeds: number): LeaseViolation | undefined => {
  for (let seed = 1; seed <= seeds; seed++) {
    try {
      attackLeases({ seed, ...options });
    } catch (error) {
      if (error instanceof LeaseViolation) return error;
      throw error;
    }
  }
  return undefined;
};

describe('an attack on leases', () => {
  test('finds nothing, and leaves a leader with a lease behind', () => {
    const sums: Record<string, number> = {};
    for (let seed = 1; seed <= 12; seed++) {
      for (const [name, count] of Object.entries(attackLeases({ seed }))) {
        sums[name] = (sums[name] ?? 0) + count;
      }
    }
    // Everything that an attack can do must have happened, or the test would prove little.
    expect(Object.keys(sums).length).toBeGreaterThan(0);
    for (const count of Object.values(sums)) expect(count).toBeGreaterThan(0);
  });

  test.each(Object.keys(nemeses) as NemesisName[])('by %s finds nothing', (nemesis) => {
    expect(search({ nemesis }, 3)).toBeUndefined();
  });

  test.each([undefined, 'expiry'] as const)('finds clocks that drift beyond the bound (by %s)', (nemesis) => {
    expect(search({ truePpm: 250_000, ...(nemesis && { nemesis }) }, 20)).toBeDefined();
  });

  test('finds a duration of support that changes at a restart because it was not stored', () => {
    expect(search({ forgetsDuration: true, nemesis: 'restart' }, 20)).toBeDefined();
  });

  const quickly: readonly LeaseBug[] = ['drift-applied-once', 'epoch-volatile', 'forlorn-leader-stays'];
  test.each(quickly)('finds the planted bug %s', async (name) => {
    const { change, detectors } = leaseBugs[name];
    const planted = plant(change, ['packages/core', 'packages/master']);
    try {
      const modules: LeaseModules = {
        core: await planted.load('packages/core'),
        master: await planted.load('packages/master'),
      };
      const { nemesis } = detectors[0];
      expect(search({ modules, ...(nemesis && { nemesis }) }, 20)).toBeDefined();
    } finally {
      planted.remove();
    }
  });
});
