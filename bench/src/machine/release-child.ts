/** A node that runs the strict counter as a release. The callers run in its process. */

import { randomBytes } from 'node:crypto';
import { serveNode } from '../cluster/serve-node.ts';
import { runWrites, type LoadOptions } from '../harness/load.ts';
import { TOKEN } from '../harness/work-dir.ts';
import { StrictCounter } from './strict-counter.ts';

const VALUE = new Uint8Array(randomBytes(100));

serveNode({
  options: ({ port }) => ({
    machines: new URL('strict-counter.js', import.meta.url),
    secret: 'the nodes of a benchmark on one machine',
    clients: { address: `127.0.0.1:${port}`, token: TOKEN },
  }),
  handlers: (running) => ({
    command: (load: LoadOptions) => {
      const counter = running().machine(StrictCounter);
      return runWrites(
        () => counter.add(VALUE),
        () => counter.total(),
        load,
      );
    },
  }),
});
