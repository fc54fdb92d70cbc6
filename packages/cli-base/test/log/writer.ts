/** A node that writes 1,000 commands, says so, and waits to be killed. Arguments: its folder and its address. */

import { Node } from 'gaios';
import { Ledger } from '@gaios/test-harness/modules/log/ledger';

const [dataDir, address] = process.argv.slice(2);
const options = { timeoutMs: 30_000 };
const node = await Node.run({
  nodeId: 1,
  nodes: [{ nodeId: 1, address }],
  dataDir,
  stateMachines: () => [new Ledger()],
});
for (let i = 0; i < 10; i++) {
  const values = Array.from({ length: 100 }, (_, k) => Buffer.from(`${100 * i + k} ${'x'.repeat(100)}`));
  await Promise.all(values.map((value) => node.propose(0, value, 1, options)));
}
// The commit of this one records that the others are chosen.
await node.propose(0, Buffer.from('last'), 1, options);
process.stdout.write('written\n');
setInterval(() => {}, 1000);
