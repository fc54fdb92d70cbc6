/** A node in a process of its own, so that a test can kill it. It ends with its parent. */

import { Node, StateMachine } from 'gaios';

/** Cannot execute the value 1 on the node that is named in its second byte. */
class Picky extends StateMachine {
  readonly smId = 1;

  execute(value: Uint8Array): void {
    if (value[0] === 1 && value[1] === options.nodeId) throw new Error('not here');
  }
}

const options = JSON.parse(process.argv[2] ?? '');
process.on('disconnect', () => process.exit());
const node = await Node.run({ ...options, stateMachines: () => [new Picky()] });
process.on(
  'message',
  (bytes: number[]) => void node.propose(0, Uint8Array.from(bytes), 1, { timeoutMs: 60_000 }),
);
process.send?.('runs');
