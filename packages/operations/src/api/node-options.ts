/** Checks all options of `Node.run`, and fills in their defaults. */

import { parseAddress } from '@gaios/sm-base';
import {
  type CheckedServiceOptions,
  isLocalHost,
  serviceRows,
  serviceViolations,
} from '@gaios/services/internal';
import {
  checkEngineOptions,
  collect,
  engineRows,
  SECRET_BYTES_MIN,
  withDefaults,
} from '@gaios/engine/internal';
import type { CheckedOptions, Defaulted, Report, Rows, Violation } from '@gaios/engine/internal';
import { scheduleViolations } from '@gaios/backups/internal';
import type { NodeOptions } from './node-types.ts';
import { operationsRows } from './operations-options.ts';
import { purgeScheduleViolations } from './purge-options.ts';

export type CheckedNodeOptions = CheckedOptions & CheckedServiceOptions & Defaulted<typeof operationsRows>;

export const nodeRows: Rows<NodeOptions> = Object.assign({}, engineRows, serviceRows, operationsRows);

/** @throws GaiosError INVALID_OPTIONS; `facts.violations` lists everything that is wrong */
export const checkOptions = (options: NodeOptions): CheckedNodeOptions => ({
  ...checkEngineOptions(options, nodeRows, otherViolations),
  ...withDefaults(serviceRows, options),
  ...withDefaults(operationsRows, options),
  tracing: options.tracing,
});

const otherViolations = (options: NodeOptions): Violation[] => [
  ...collect('', (report) => checkAdmin(options, report)),
  ...serviceViolations(options, options.ports),
  ...(options.backups === undefined ? [] : scheduleViolations(options.backups, options)),
  ...(options.purges === undefined ? [] : purgeScheduleViolations(options.purges, options)),
];

const checkAdmin = ({ adminAddress, adminToken }: NodeOptions, report: Report): void => {
  if (adminToken !== undefined && Buffer.byteLength(adminToken) < SECRET_BYTES_MIN)
    report('adminToken', Buffer.byteLength(adminToken), `must have at least ${SECRET_BYTES_MIN} bytes`);
  if (adminAddress === undefined) return;
  const parsed = typeof adminAddress === 'string' ? parseAddress(adminAddress) : undefined;
  if (parsed === undefined) report('adminAddress', adminAddress, 'must be host:port');
  else if (adminToken === undefined && !isLocalHost(parsed.host)) {
    const problem = 'must be on loopback (localhost, 127.0.0.1, [::1]) unless adminToken is set';
    report('adminAddress', adminAddress, problem);
  }
};
