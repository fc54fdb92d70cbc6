/** The upgrade from 0.5.0 under `gaios serve`. Each release has a file, so that they can take turns in CI. */

import { afterEach } from '@jest/globals';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { needs } from '../support/needs.ts';
import { expectUpgradeFrom } from './release-upgrade.ts';
import { COMMITS } from './release.ts';

afterEach(() => ServerProcess.killAll());

needs('git')(
  'a cluster of 0.5.0 goes to this build and back while it holds upgrades, and then there with a migration',
  () => expectUpgradeFrom(COMMITS['0.5.0']),
  900_000,
);
