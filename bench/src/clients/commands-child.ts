/** The callers of a strict machine outside the cluster. They share one client. */

import { randomBytes } from 'node:crypto';
import { connect, type Client } from '@gaios/client';
import { runWrites, type LoadOptions } from '../harness/load.ts';
import { serveChild } from '../harness/serve-child.ts';
import { TOKEN } from '../harness/work-dir.ts';
import { StrictCounter } from '../machine/strict-counter.ts';

const VALUE = new Uint8Array(randomBytes(100));

let client: Client;

serveChild({
  start: async ({ address }: { address: string }) => {
    client = await connect(address, { token: TOKEN, timeoutMs: 60_000 });
  },
  load: (options: LoadOptions) => {
    const counter = client.machine(StrictCounter);
    return runWrites(
      () => counter.add(VALUE),
      () => counter.total(),
      options,
    );
  },
});
