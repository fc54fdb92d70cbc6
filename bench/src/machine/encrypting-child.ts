/** Like `archiving-child.ts`, with encryption. Nobody has the private key. */

import { join } from 'node:path';
import { serveCounter } from './serve-counter.ts';

const encryptTo = 'age1gmupa666x05gs2xz95gvcp4htn3cz89a2jgm7xprwk7gv5f35cnsmam6k0';

serveCounter(({ dataDir }) => ({
  backups: { to: join(dataDir, '..', 'backups'), logEveryMs: 1_000, encryptTo },
}));
