/** A single node that does not sync, with its callers in the same process. */

import { join } from 'node:path';
import { Node, type NodeOptions, type StateMachineHandle } from 'gaios';
import { transfersOf, type Transfer } from '../bank/accounts.ts';
import { MemoryBank } from '../bank/memory-bank.ts';
import { SqliteBank } from '../bank/sqlite-bank.ts';
import { serveChild } from '../harness/serve-child.ts';
import { TOKEN } from '../harness/work-dir.ts';
import { ACCOUNTS, makeCalls, VALUE, type Turn } from './calls.ts';
import { Counter, KeyedBank } from './machines.ts';

export interface Start {
  readonly machines: keyof typeof machinesIn;
  readonly folder: string;
  readonly port: number;
  /** The address of a client port. */
  readonly clients?: string;
}

export type NodeWork = keyof typeof calls;

interface Bank {
  open(ids: number[]): Promise<unknown>;
  transfer(transfer: Transfer): Promise<unknown>;
  balance(account: number): Promise<unknown>;
}

class OtherBank extends MemoryBank {
  static override readonly smId = 3 as 1;
}

const machinesIn = {
  bytes: () => ({ stateMachines: () => [new Counter()] }),
  threads: () => ({ threads: { module: new URL('counter-server.js', import.meta.url) } }),
  memory: () => ({ stateMachines: () => [new MemoryBank()] }),
  two: () => ({ stateMachines: () => [new MemoryBank(), new OtherBank()] }),
  keyed: () => ({ stateMachines: () => [new KeyedBank()] }),
  sqlite: (folder) => ({ stateMachines: () => [new SqliteBank({ directory: join(folder, 'sql') })] }),
  release: () => ({ machines: new URL('../bank/memory-bank.js', import.meta.url) }),
} satisfies Record<string, (folder: string) => Partial<NodeOptions>>;

const ANY_KEY = { key: 'any', groups: 1 };
const draw = transfersOf('even', ACCOUNTS);

let node: Node;
let banks: Bank[] = [];
/** The first bank, through a handle with a key. */
let withKey: Bank;
let handle: StateMachineHandle;
let count = 0;

const calls = {
  propose: () => node.propose(0, VALUE, 1),
  proposeWithId: (caller: number) =>
    node.propose(0, VALUE, 1, { requestId: { clientId: `caller-${caller}`, number: ++count } }),
  proposeByHandle: () => handle.propose(VALUE),
  read: () => node.read(0, 1, 'key'),
  readObject: () => node.read(0, 1, { type: 'get', key: 'key' }),
  transfer: () => banks[count++ % banks.length]!.transfer(draw()),
  transferWithKey: () => withKey.transfer(draw()),
  view: () => banks[0]!.balance(count++ % ACCOUNTS),
};

serveChild({
  start: async ({ machines, folder, port, clients }: Start) => {
    node = await Node.run({
      nodeId: 1,
      nodes: [{ nodeId: 1, address: `127.0.0.1:${port}` }],
      dataDir: join(folder, 'data'),
      synchronous: 'off',
      timeoutMs: 120_000,
      ...(clients !== undefined && { clients: { address: clients, token: TOKEN } }),
      ...machinesIn[machines](folder),
    });
    if (machines === 'bytes') handle = node.stateMachine(1);
    if (machines === 'bytes' || machines === 'threads') return;
    const classes =
      machines === 'keyed' ? [KeyedBank] : machines === 'two' ? [MemoryBank, OtherBank] : [MemoryBank];
    const handleOf = (bank: object, options?: object): Bank =>
      node.machine(bank as typeof MemoryBank, options) as Bank;
    const ids = Array.from({ length: ACCOUNTS }, (_, id) => id);
    for (const bank of classes) await handleOf(bank, ANY_KEY).open(ids);
    withKey = handleOf(classes[0]!, ANY_KEY);
    banks = classes.map((bank) => handleOf(machines === 'sqlite' ? SqliteBank : bank));
  },
  turn: ({ work, ...turn }: Turn & { readonly work: NodeWork }) => makeCalls(calls[work], turn),
});
