/** Prometheus's own tests of the alert rules, on invented series. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { root } from '../../scripts/workspace.mjs';
import { needs } from '../support/needs.ts';

needs('promtool')(
  'the alerts fire when they should',
  () => {
    const options = { cwd: join(root, 'deploy/monitoring'), encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', 'alerts.test.yml'], options);
    expect([status, `${stdout}${stderr}`]).toEqual([0, expect.stringContaining('SUCCESS')]);
  },
  60_000,
);
