/** Commands and views of typed machines. */

import { equal } from 'node:assert/strict';
import { transfersOf } from '../../bank/accounts.ts';
import { MemoryBank } from '../../bank/memory-bank.ts';
import { interfaces, throughEach } from '../interfaces.ts';
import { startNode } from '../nodes.ts';
import type { Row } from '../row.ts';
import { inFlight } from '../scene.ts';

export const rows: Row[] = throughEach({ handle: 2_000, client: 1_000, http: 500 }, (via) => ({
  id: 'command/memory',
  item: 'call',
  prepare: async (scene) => {
    const served = await startNode(scene, () => ({ stateMachines: () => [new MemoryBank()] }));
    const bank = served.node.machine(MemoryBank);
    await bank.open(Array.from({ length: 100 }, (_, id) => id));
    const call = await interfaces[via](scene, served, MemoryBank);
    const draw = transfersOf('even', 100);
    return {
      run: () => inFlight(scene.size, 50, () => call('transfer', draw())),
      check: async () => equal((await bank.totals()).sent, scene.size),
    };
  },
  baselines: [],
}));
