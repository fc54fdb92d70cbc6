/**
 * One of the three processes of the bare data path (path.ts). It has its own clients, or serves `redis-benchmark`.
 */

import { closeServer, serve } from './kv-server.ts';
import { closePath, follow, lead, propose } from './path.ts';
import { runLoad, type LoadOptions, type LoadResult } from '../harness/load.ts';
import { serveChild } from '../harness/serve-child.ts';

const load = (options: LoadOptions): Promise<LoadResult> => runLoad(() => propose(), options);

serveChild({ follow, lead, load, serve }, () => {
  closeServer();
  closePath();
  return Promise.resolve();
});
