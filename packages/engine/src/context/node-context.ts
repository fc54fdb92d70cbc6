/**
 * What every component of a node has: who it is, its options, its ports, its deadlines and its telemetry. A constructor
 * takes this first, and then the other components that it works with.
 */

import type { Clock, Identity, LogStorage, Random, Transport } from '@gaios/sm-base';
import type { CheckedOptions } from '../api/options.ts';
import type { Telemetry } from '../api/telemetry.ts';
import { Deadlines } from '../util/deadlines.ts';
import { LongOperations } from './long-operations.ts';

export interface RuntimePorts {
  readonly storage: LogStorage;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
}

export interface NodeContext extends RuntimePorts {
  readonly nodeId: number;
  readonly self: Identity;
  /** Each group has a copy of `tuning`, which the setters of `Node` change. */
  readonly options: CheckedOptions;
  readonly deadlines: Deadlines;
  readonly longOperations: LongOperations;
  readonly telemetry: Telemetry;
}

export const nodeContext = (
  options: CheckedOptions,
  { storage, transport, clock, random }: RuntimePorts,
  telemetry: Telemetry,
): NodeContext => {
  const deadlines = new Deadlines(clock);
  const longOperations = new LongOperations(clock, deadlines, telemetry);
  const [{ nodeId }, self] = [options, storage.identity];
  return { nodeId, self, options, storage, transport, clock, random, deadlines, longOperations, telemetry };
};
