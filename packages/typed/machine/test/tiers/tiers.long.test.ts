/** Replicas differ in what V8 has optimized, so no byte and no hash may depend on that. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { builtProgram } from '../../../../../test/support/built-program.ts';
import { share } from '../../../../../test/support/share.ts';

const PROGRAM = await builtProgram(new URL('properties.ts', import.meta.url));

const TIERS = {
  ignition: ['--max-opt=0'],
  sparkplug: ['--max-opt=1', '--always-sparkplug'],
  maglev: ['--max-opt=2'],
  turbofan: ['--no-maglev'],
  'one after the other': [],
};

const digestUnder = async (flags, seed) => {
  const args = [...flags, '--no-concurrent-recompilation', PROGRAM, String(seed)];
  return (await promisify(execFile)(process.execPath, args)).stdout;
};

test.each(share([1], [1, 2, 3, 4]))(
  'the properties of the codec and of the hashes hold in each tier of V8, with the same bytes (seed %d)',
  async (seed) => {
    const digests = {};
    for (const [tier, flags] of Object.entries(TIERS)) digests[tier] = await digestUnder(flags, seed);
    expect(digests.ignition).toHaveLength(64);
    expect(digests).toEqual(Object.fromEntries(Object.keys(TIERS).map((tier) => [tier, digests.ignition])));
  },
  240_000,
);

test('a handler gets the right code point under Maglev', async () => {
  const program = await builtProgram(new URL('code-point.ts', import.meta.url));
  const args = [...TIERS.maglev, '--no-concurrent-recompilation', program];
  expect((await promisify(execFile)(process.execPath, args)).stdout).toBe('0');
}, 60_000);
