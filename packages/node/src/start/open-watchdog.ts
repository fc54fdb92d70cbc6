/** The watchdog of a node that runs in real time, on a real folder. */

import { systemClock, type RuntimePorts } from '@gaios/engine/internal';
import type { CheckedNodeOptions, NodeOptions } from '@gaios/operations/internal';
import { ProcessWatchdog } from '@gaios/services/internal';
import type { Logger } from '@gaios/sm-base';

/** A migration that is in the log has no limit by default: every later process would have to run it again. */
const TRIAL_LIMIT_MS = 600_000;

export const openWatchdog = (
  { dataDir, ports: given, migrationLimitMs }: NodeOptions,
  { handlerLimitMs }: CheckedNodeOptions,
  { clock, storage }: RuntimePorts,
  logger: Logger,
): ProcessWatchdog | undefined => {
  const isReal = clock === systemClock && given?.storage === undefined && given?.files === undefined;
  if (!isReal || dataDir === undefined) return undefined;
  const trialMs = migrationLimitMs ?? (handlerLimitMs === 0 ? 0 : TRIAL_LIMIT_MS);
  const limits = {
    handlerMs: handlerLimitMs || Infinity,
    migrationMs: migrationLimitMs || Infinity,
    trialMs: trialMs || Infinity,
  };
  return new ProcessWatchdog({ dataDir, ...storage.identity, limits, logger });
};
