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

const checkAdmin = (options: NodeOptions, report: Report): void => {
  const { adminAddress, adminToken } = options;
  if (adminToken !== undefined && Buffer.byteLength(adminToken) < SECRET_BYTES_MIN)
    report('adminToken', Buffer.byteLength(adminToken), `must have at least ${SECRET_BYTES_MIN} bytes`);
  if (adminAddress === undefined) return;
  const parsed = typeof adminAddress === 'string' ? parseAddress(adminAddress) : undefined;
  if (parsed === undefined) report('adminAddress', adminAddress, 'must be host:port');
  else if (!isLocalHost(parsed.host)) {
    const problem = whyNotOffLoopback(options);
    if (problem !== undefined) report('adminAddress', adminAddress, problem);
  }
};

/** A browser or a scraper cannot encrypt with the secret, so without `tls` it would send the token in plain text. */
const whyNotOffLoopback = (options: NodeOptions): string | undefined => {
  const { adminToken, adminShowsValues, secret, tls, encryptedNetwork } = options;
  if (adminToken === undefined) {
    if (secret === undefined)
      return 'must be on loopback (localhost, 127.0.0.1, [::1]) unless secret or adminToken is set';
    return adminShowsValues === true
      ? 'must be on loopback with adminShowsValues, unless adminToken is set'
      : undefined;
  }
  if (tls !== undefined || encryptedNetwork === true) return undefined;
  return 'is not on loopback, so adminToken would cross the network in plain text. Use secret in place of the token: the gaios command then encrypts. Or set tls, or encryptedNetwork if something else encrypts the traffic';
};
