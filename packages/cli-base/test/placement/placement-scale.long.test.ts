/** What more nodes are for: each has less to do. Counted on virtual time, so that the machine does not matter. */

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { share } from '../../../../test/support/share.ts';

const GROUPS = share(300, 1_000);
const LIMIT_MS = 600_000;

const script = fileURLToPath(new URL('placement-scale.mjs', import.meta.url));

const costAt = async (size: number) => {
  const { stdout } = await promisify(execFile)(process.execPath, [script, `${size}`], {
    timeout: LIMIT_MS,
    env: { GROUP_COUNT: `${GROUPS}` },
  });
  const { running, ...cost } = JSON.parse(stdout);
  // Each node runs its share, and group 0.
  expect(running).toEqual(Array(size).fill((3 * GROUPS) / size + 1));
  return cost;
};

test(
  `with ${GROUPS} groups, messages and disk writes per node fall from 3 to 30 nodes`,
  async () => {
    const [few, many] = await Promise.all([costAt(3), costAt(30)]);
    expect(many.payloads).toBeLessThan(few.payloads / 4);
    expect(many.commits).toBeLessThan(few.commits / 5);
  },
  LIMIT_MS,
);
