/** What more nodes are for: each has less to do. Counted on virtual time, so that the machine does not matter. */

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';

const GROUPS = 1_000;
const LIMIT_MS = 600_000;

test(
  'with 1,000 groups, messages and disk writes per node fall from 3 to 10 to 30 nodes',
  async () => {
    const script = fileURLToPath(new URL('placement-scale.mjs', import.meta.url));
    const { stdout } = await promisify(execFile)(process.execPath, [script], { timeout: LIMIT_MS });
    const stages = stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    // Each node runs its share, and group 0.
    const shares = [3, 10, 30].map((size) => Array(size).fill((3 * GROUPS) / size + 1));
    expect(stages.map(({ running }) => running)).toEqual(shares);
    for (const [at, { payloads, commits }] of stages.slice(1).entries()) {
      expect(payloads).toBeLessThan(stages[at].payloads * 0.8);
      expect(commits).toBeLessThan(stages[at].commits * 0.6);
    }
  },
  LIMIT_MS,
);
