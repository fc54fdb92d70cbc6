/** `replica.mjs FOLDER BEHAVIOUR`: the program of each replica. At SIGTERM it `closes` its node, `ignores` it, or has `no listener`. */
import { Node } from '../../packages/node/dist/index.js';
import { LockMachine } from '../../packages/typed/recipes/dist/index.js';
import { Counter, TOKEN } from './counter.mjs';

const [dataDir, onSigterm] = process.argv.slice(2);
const node = await Node.run({
  discover: 'app:7100',
  secret: 'the secret of the replicas',
  dataDir,
  groupCount: 2,
  stateMachines: () => [new Counter(), new LockMachine()],
  clients: { address: '0.0.0.0:7300', token: TOKEN },
  // The network exists only in the namespaces of this test.
  encryptedNetwork: true,
  logger: {
    log: (_level, message, facts) => process.send({ message, facts: JSON.stringify(facts) }, () => {}),
  },
});
if (onSigterm === 'closes') process.once('SIGTERM', () => void node.close().then(() => process.exit(0)));
if (onSigterm === 'ignores') process.on('SIGTERM', () => {});
process.on('disconnect', () => process.exit(1)).send({ clientUrl: node.clientUrl });
