/** `node.mjs OPTIONS`: a node with the recipes. It prints each leader that it learns of. */
import { Node } from '../../packages/node/dist/index.js';
import { LockMachine, MapMachine, QueueMachine } from '../../packages/typed/recipes/dist/index.js';

process.on('disconnect', () => process.exit());

const node = await Node.run({
  ...JSON.parse(process.argv[2]),
  stateMachines: () => [new LockMachine(), new QueueMachine(), new MapMachine()],
});

let told;
setInterval(() => {
  const { leader } = node.status().groups[0];
  if (leader !== told) console.log(JSON.stringify({ kind: 'leader', leader }));
  told = leader;
}, 50);
