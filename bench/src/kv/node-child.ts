/** A node of `bench kv`: it serves the key-value example to Redis clients. */

import * as example from '@gaios/example-kv';
import { promMetrics } from 'gaios';
import * as promClient from 'prom-client';
import { CALL_TIMEOUT_MS, serveNode } from '../cluster/serve-node.ts';

/** Earlier releases have no `FormatMachine`. */
const { FormatMachine } = example as Partial<typeof example>;

serveNode({
  options: () => ({
    stateMachines: () => [
      new example.KvMachine(),
      ...(FormatMachine === undefined ? [] : [new FormatMachine()]),
    ],
    // The example serves metrics, so their cost has to be included.
    metrics: promMetrics(promClient),
  }),
  serve: (node, { groups, port }) =>
    example.startService({
      node,
      groupCount: groups,
      respPort: port,
      adminPort: 0,
      timeoutMs: CALL_TIMEOUT_MS,
      metrics: promClient.register,
      now: () => performance.now(),
    }),
});
