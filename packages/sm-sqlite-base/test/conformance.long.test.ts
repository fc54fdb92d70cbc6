/** Runs the general tests for state machines: batches, replay, queries, checkpoints and determinism. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, it } from '@jest/globals';
import { stateMachineConformance } from '@gaios/testkit';
import { makeTemporaryFolder } from '../../../verify/src/search/temporary-folder.ts';
import { eachOption } from './support/each-option.ts';
import { bytes, Numbers } from './support/numbers.ts';

const root = makeTemporaryFolder();
let made = 0;

afterAll(() => rmSync(root, { recursive: true, force: true }));

for (const [name, options] of eachOption)
  stateMachineConformance(
    `a machine on SQLite with ${name}`,
    { describe, it },
    {
      make: () => new Numbers({ directory: join(root, String(++made)), ...options }),
      dispose: (machine) => (machine as Numbers).close(),
      operations: Array.from({ length: 30 }, (_, i) =>
        bytes(i % 7 === 3 ? 'nonsense' : `add k${i % 4} ${i}`),
      ),
      queries: ['k0', 'k3', 'none'],
    },
  );
