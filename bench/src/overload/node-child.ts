/** A node of `bench overload`. The calls of a `StateMachine` are made in this process. */

import { serveNode } from '../cluster/serve-node.ts';
import { loadHandlers } from './offer.ts';
import { Spinning } from './on-thread.ts';
import { TOKEN } from '../harness/work-dir.ts';

class OnMainThread extends Spinning {
  override readonly smId = 3;
}

serveNode({
  options: ({ port }) => ({
    secret: 'the secret of a benchmark on loopback',
    machines: new URL('machines.js', import.meta.url),
    stateMachines: () => [new OnMainThread()],
    threads: { module: new URL('on-thread.js', import.meta.url), count: 1 },
    clients: { address: `127.0.0.1:${port}`, token: TOKEN },
  }),
  handlers: (running) =>
    loadHandlers(({ smId, steps }) => {
      const value = Buffer.from(`${steps}`);
      return (timeoutMs) => running().propose(0, value, smId, { timeoutMs });
    }),
});
