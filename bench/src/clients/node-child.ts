/** A node of `bench clients`. It serves the recipes to clients in another process. */

import { LockMachine, MapMachine } from '@gaios/recipes';
import { serveNode } from '../cluster/serve-node.ts';

serveNode({
  options: ({ port }) => ({
    stateMachines: () => [new MapMachine(), new LockMachine()],
    clients: { address: `127.0.0.1:${port}` },
  }),
});
