/**
 * The context that every component of a node gets: the node's identity, options, ports, deadlines and telemetry. A
 * constructor takes the context as its first parameter, and then the other components that it works with.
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
  /** The node's options. Each group has its own copy of `tuning`, and the setters of `Node` change those copies. */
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
