/** A real node with a SQLite state machine in a separate process that can be killed. Reports counts to its parent. */

import { join } from 'node:path';
import { Node } from '../../../node/src/index.ts';
import { bytes, Numbers, SM_ID } from './numbers.ts';

export interface Job {
  readonly directory: string;
  readonly port: number;
  /** The number of operations to propose after the start. */
  readonly operations: number;
}

export interface Counts {
  /** In the phase `writing`, some of the operations are acknowledged. */
  readonly phase: 'started' | 'writing' | 'written';
  /** The number of calls of `apply` in this process. */
  readonly applied: number;
  /** The number of operations in the database. */
  readonly held: number;
  readonly tookMs: number;
}

/** The number of concurrent proposals. */
const AHEAD = 1000;
const KEYS = 1000;
const SOME = 2000;

const run = async ({ directory, port, operations }: Job): Promise<void> => {
  const began = performance.now();
  const machine = new Numbers({ directory: join(directory, 'machines') });
  const node = await Node.run({
    nodeId: 1,
    nodes: [{ nodeId: 1, address: `127.0.0.1:${port}` }],
    dataDir: join(directory, 'data'),
    synchronous: 'off',
    stateMachines: () => [machine],
    timeoutMs: 600_000,
  });
  const tell = (phase: Counts['phase'], since: number): void => {
    const tookMs = Math.round(performance.now() - since);
    process.send?.({ phase, applied: machine.applied, held: machine.count(), tookMs } satisfies Counts);
  };
  const end = async (): Promise<void> => {
    await node.close();
    machine.close();
    process.disconnect();
  };
  process.on('message', () => {
    void end();
  });
  await node.readBarrier(0, { timeoutMs: 600_000 });
  tell('started', began);
  const writing = performance.now();
  let next = 0;
  let done = 0;
  const write = async (): Promise<void> => {
    while (next < operations) {
      await node.propose(0, bytes(`add key-${next++ % KEYS} 1`), SM_ID);
      if (++done === SOME) tell('writing', writing);
    }
  };
  await Promise.all(Array.from({ length: AHEAD }, write));
  tell('written', writing);
};

await run(JSON.parse(process.argv[2] ?? '') as Job);
