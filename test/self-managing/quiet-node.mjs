/**
 * `quiet-node.mjs OPTIONS`: a node that sends its warnings to its parent, and changes the members when told to. `discover`
 * names a file that lists the addresses. With `discover` it has no listener for SIGTERM, so the signal ends it after the hand-over.
 */
import { readFileSync } from 'node:fs';
import { Node, StateMachine } from '../../packages/node/dist/index.js';

class Counter extends StateMachine {
  smId = 1;
  count = 0;
  execute() {
    return ++this.count;
  }
}

const { discover, hasLogger, ...options } = JSON.parse(process.argv[2]);
const tell = (message) => process.send(message, () => {});
const log = (level, message, facts) =>
  (level === 'warn' || level === 'error') && tell({ warning: `${message} ${JSON.stringify(facts)}` });
process.on('warning', ({ name, message }) => name === 'GaiosWarning' && tell({ warning: message }));
process.on('disconnect', () => process.exit(1));
const node = await Node.run({
  ...options,
  ...(discover && { discover: () => JSON.parse(readFileSync(discover, 'utf8')), placement: 'everywhere' }),
  ...(hasLogger && { logger: { log } }),
  groupCount: 3,
  synchronous: 'off',
  stateMachines: () => [new Counter()],
});
if (!discover) process.once('SIGTERM', () => void node.close().then(() => process.exit(0)));
const change = async (operation) => {
  const results = await node.changeAllGroups(operation, { timeoutMs: 60_000 });
  tell({ errors: results.flatMap(({ error }) => error?.message ?? []) });
};
process.on('message', (operation) => void change(operation));
tell({ isRunning: true });
if (!discover) while (!node.readiness().ready) await new Promise((resolve) => setTimeout(resolve, 100));
tell({ isReady: true });
