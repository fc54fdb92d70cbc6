/** A node of `bench machine` that archives its log each second, in a folder that all nodes share. */

import { join } from 'node:path';
import { serveCounter } from './serve-counter.ts';

serveCounter(({ dataDir }) => ({ backups: { to: join(dataDir, '..', 'backups'), logEveryMs: 1_000 } }));
