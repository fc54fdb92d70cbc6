/** The workloads that run on the platform, each with the situation that shows that it has done its work. */

import type { Scenario } from '@gaios/testkit/sim';
import { releases } from '@gaios/typed-verify/releases/on-platform';
import { skips } from '@gaios/typed-verify/skips/on-platform';
import type { WorkloadReport } from '@gaios/verify/harness/run';
import { runPlatform, type PlatformOptions } from '@gaios/verify/platform/workload';
import { callbacks } from '@gaios/verify/platform-workloads/callbacks';
import { forks } from '@gaios/verify/platform-workloads/forks';
import { stores } from '@gaios/verify/platform-workloads/stores';
import { versions } from '@gaios/verify/platform-workloads/versions';

interface Row extends Required<Pick<PlatformOptions, 'application'>>, Pick<PlatformOptions, 'given'> {
  readonly situation: string;
}

export const onPlatform = {
  'platform-releases': { application: releases, situation: 'switch' },
  'platform-versions': { application: versions, situation: 'version in force' },
  'platform-skip': { application: skips, situation: 'skipped' },
  // A fork is resolved by a checkpoint, which the slow machine does not offer. Nor do the stores, for a backup.
  'platform-fork': { application: forks, situation: 'resolved', given: { isSlow: false } },
  'platform-stores': { application: stores, situation: 'store opened again', given: { hasBackups: false } },
  'platform-callbacks': { application: callbacks, situation: 'joint configuration' },
} satisfies Record<string, Row>;

export type OnPlatform = keyof typeof onPlatform;

export const namesOnPlatform = Object.keys(onPlatform) as OnPlatform[];

export const runOnPlatform = (
  name: OnPlatform | undefined,
  scenario: Pick<Scenario, 'seed'>,
  options: PlatformOptions = {},
): Promise<WorkloadReport> => {
  const row: Partial<Row> = name === undefined ? {} : onPlatform[name];
  return runPlatform(scenario, { ...row, ...options, given: { ...options.given, ...row.given } });
};
