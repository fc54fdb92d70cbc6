/** A node of `bench cluster`. The clients run in its process. */

import { randomBytes } from 'node:crypto';
import type { Node } from 'gaios';
import { loopCostNs, runLoad, type Call, type LoadOptions } from '../harness/load.ts';
import { Discard, DISCARD_ID, serveNode } from './serve-node.ts';

export interface ClusterLoad extends LoadOptions {
  readonly valueBytes: number;
  /** Values per `batchPropose`. With 1, the clients call `propose`. */
  readonly batch: number;
}

const callOf = (node: Node, { valueBytes, batch }: ClusterLoad): Call => {
  // Random bytes, so that nothing on the way can compress them.
  const value = new Uint8Array(randomBytes(valueBytes));
  if (batch === 1) return (groupIdx) => node.propose(groupIdx, value, DISCARD_ID);
  const values = Array.from({ length: batch }, () => value);
  return (groupIdx) => node.batchPropose(groupIdx, values, DISCARD_ID);
};

serveNode({
  options: () => ({ stateMachines: () => [new Discard()] }),
  handlers: (running) => ({
    load: (load: ClusterLoad) => runLoad(callOf(running(), load), load),
    loopCost: ({ clients }: { clients: number }) => loopCostNs(clients, 300_000),
  }),
});
