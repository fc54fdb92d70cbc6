/** A node of `bench http`. Its machine has a counter for each key. */

import { StrictMachine, unchecked } from 'gaios';
import { serveNode } from '../cluster/serve-node.ts';
import { TOKEN } from '../harness/work-dir.ts';

class Counters extends StrictMachine {
  static readonly smId = 2;
  static readonly smName = 'counters';
  state = { counts: new Map<number, number>() };

  add = this.command(unchecked<{ key: number; text: string }>(), ({ key }) => {
    const count = (this.state.counts.get(key) ?? 0) + 1;
    this.state.counts.set(key, count);
    return count;
  });
}

serveNode({
  options: ({ port }) => ({
    stateMachines: () => [new Counters()],
    clients: { address: `127.0.0.1:${port}`, token: TOKEN },
  }),
});
