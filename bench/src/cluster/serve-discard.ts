/** A node of `bench cluster`. The clients run in its process. */

import { randomBytes, randomUUID } from 'node:crypto';
import { SMCtx, type Node } from 'gaios';
import { loopCostNs, runWrites, type Call, type LoadOptions } from '../harness/load.ts';
import { DISCARD_ID, serveNode, type Discard } from './serve-node.ts';

export interface ClusterLoad extends LoadOptions {
  readonly valueBytes: number;
  /** Values per `batchPropose`. With 1, the clients call `propose`. */
  readonly batch: number;
  /** What each call of `propose` has besides its value. Default: nothing. */
  readonly carries?: 'SMCtx' | 'requestId' | undefined;
}

/** Each client keeps its id from one load to the next, so that the groups remember no more clients than there are. */
const requesters: { readonly clientId: string; number: number }[] = [];

const nextRequestId = (client: number): { clientId: string; number: number } => {
  const requester = (requesters[client] ??= { clientId: randomUUID(), number: 0 });
  return { clientId: requester.clientId, number: ++requester.number };
};

const callOf = (node: Node, { valueBytes, batch, carries }: ClusterLoad): Call => {
  // Random bytes, so that nothing on the way can compress them.
  const value = new Uint8Array(randomBytes(valueBytes));
  if (carries === 'SMCtx')
    return (groupIdx, client) => node.propose(groupIdx, value, new SMCtx(DISCARD_ID, { client }));
  if (carries === 'requestId')
    return (groupIdx, client) =>
      node.propose(groupIdx, value, DISCARD_ID, { requestId: nextRequestId(client) });
  if (batch === 1) return (groupIdx) => node.propose(groupIdx, value, DISCARD_ID);
  const values = Array.from({ length: batch }, () => value);
  return (groupIdx) => node.batchPropose(groupIdx, values, DISCARD_ID);
};

export const serveDiscard = (Machine: new () => Discard): void => {
  const machines: Discard[] = [];
  const executed = (): number => machines.reduce((sum, machine) => sum + machine.executed, 0);
  serveNode({
    options: () => ({
      stateMachines: () => {
        const machine = new Machine();
        machines.push(machine);
        return [machine];
      },
    }),
    handlers: (running) => ({
      load: (load: ClusterLoad) => {
        // Count from here. The values of earlier loads need not divide by this batch, and fractions would be rounded.
        const before = executed();
        return runWrites(callOf(running(), load), () => (executed() - before) / load.batch, load);
      },
      loopCost: ({ clients }: { clients: number }) => loopCostNs(clients, 300_000),
    }),
  });
};
