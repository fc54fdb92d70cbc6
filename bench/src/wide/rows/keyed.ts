/** A `KeyedStateMachine`, beside a class that is written by hand and does the same. */

import { deepEqual, equal } from 'node:assert/strict';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { encodeValue, KeyedStateMachine, slotOfKey, SnapshotStateMachine } from 'gaios/engine';
import type { Node, Snapshot, StateMachine } from 'gaios/engine';
import { bare, syncedLog } from '../bare.ts';
import { startNode } from '../nodes.ts';
import type { Prepare, Row } from '../row.ts';
import { inFlight, warmUp, type Scene } from '../scene.ts';

const ACCOUNTS = 1;
const GROUPS = 2;
const CALLERS = 100;

interface Account {
  cents: number;
  changedMs: number;
}
type Pay = { type: 'pay'; cents: number };

class Accounts extends KeyedStateMachine<
  Account,
  Pay,
  { type: 'balance' },
  { pay: number; balance: number }
> {
  static readonly groups = GROUPS;
  readonly smId = ACCOUNTS;

  initial(): Account {
    return { cents: 0, changedMs: 0 };
  }

  apply(account: Account, { cents }: Pay, { nowMs }: { nowMs: number }): number {
    account.changedMs = nowMs;
    return (account.cents += cents);
  }

  answer({ cents }: Account): number {
    return cents;
  }
}

/** It checks no value, has no hash, and cannot move its keys. */
class ByHand extends SnapshotStateMachine<number> {
  static readonly groups = GROUPS;
  readonly smId = ACCOUNTS;
  #accounts = new Map<string, Account>();

  execute(value: Buffer, { nowMs }: { nowMs: number }): number {
    const { key, cents } = JSON.parse(value.toString()) as Pay & { key: string };
    const account = this.#accounts.get(key) ?? { cents: 0, changedMs: 0 };
    this.#accounts.set(key, account);
    account.changedMs = nowMs;
    return (account.cents += cents);
  }

  beginSnapshot(): Snapshot {
    return { bytes: Readable.from([Buffer.from(JSON.stringify([...this.#accounts]))]), abort() {} };
  }

  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    this.#accounts = new Map((await json(bytes)) as [string, Account][]);
  }
}

/** Keys that all begin in group 0. */
const keysOf = (count: number): string[] => {
  const keys: string[] = [];
  for (let number = 0; keys.length < count; number++)
    if (slotOfKey(`account-${number}`, GROUPS) % GROUPS === 0) keys.push(`account-${number}`);
  return keys;
};

/** A class under test, and the value with which it pays one cent to a key. */
interface Kind {
  readonly make: () => StateMachine;
  readonly valueOf: (key: string) => Uint8Array;
}

const ONE_CENT = { type: 'pay', cents: 1 } as const;
const keyed: Kind = {
  make: () => new Accounts(),
  valueOf: (key) => encodeValue({ key, operation: ONE_CENT }),
};
const byHand: Kind = {
  make: () => new ByHand(),
  valueOf: (key) => Buffer.from(JSON.stringify({ key, ...ONE_CENT })),
};

/** Starts a node in which each of the keys has one cent. The node is alone, so the keys can bypass the log, which would take longer than the work that is measured. */
const startWith = async (scene: Scene, { make, valueOf }: Kind, keys: readonly string[]): Promise<Node> => {
  const machines: StateMachine[] = [];
  const stateMachines = (): StateMachine[] => [machines[machines.push(make()) - 1]!];
  const { node } = await startNode(scene, () => ({ groupCount: GROUPS, stateMachines }));
  const context = { groupIdx: 0, instanceId: 0, batchIndex: 0, nowMs: Date.now() };
  for (const key of keys) machines[0]!.execute(valueOf(key), context);
  return node;
};

/** At the large size, this makes a million keys. */
const KEYS_PER_CALL = 50;

/** Payments to random keys, through the handles of the node. */
const payments =
  (kind: Kind, pay: (node: Node, key: string) => Promise<unknown>): Prepare =>
  async (scene) => {
    const keys = keysOf(KEYS_PER_CALL * scene.size);
    const node = await startWith(scene, kind, keys);
    const balances = new Map<string, number>();
    const call = async (): Promise<void> => {
      const key = keys[scene.below(keys.length)]!;
      const cents = (await pay(node, key)) as number;
      balances.set(key, Math.max(balances.get(key) ?? 0, cents));
    };
    const warm = await warmUp(scene, 'handle', CALLERS, call);
    return {
      run: () => inFlight(scene.size, CALLERS, call),
      check: () =>
        equal(
          [...balances.values()].reduce((sum, cents) => sum + cents - 1, 0),
          warm + scene.size,
        ),
    };
  };

const operations: Row = {
  id: 'keyed/propose/handle',
  item: 'call',
  size: 2_000,
  prepare: payments(keyed, (node, key) => node.keyed<Accounts>(ACCOUNTS, key).propose(ONE_CENT)),
  baselines: [
    {
      name: 'a class by hand',
      prepare: payments(byHand, (node, key) =>
        node.stateMachine(ACCOUNTS, { key }).propose(byHand.valueOf(key)),
      ),
    },
  ],
};

/** A million keys in one group, at the large size. The node hashes them, writes them, loads them into a second object as a test, and moves a slot. */
const upkeep: Row = {
  id: 'keyed/checkpoint-hash-move/node',
  item: 'key',
  size: 100_000,
  isBackground: true,
  prepare: async (scene) => {
    const keys = keysOf(scene.size);
    const key = keys.pop()!;
    const node = await startWith(scene, keyed, keys);
    await node.keyed<Accounts>(ACCOUNTS, key).propose(ONE_CENT);
    const slot = slotOfKey(key, GROUPS);
    return {
      run: async () => {
        await node.checkpoint(0);
        await node.moveSlot(ACCOUNTS, slot, 1);
      },
      check: async () => {
        const moved = keys.filter((each) => slotOfKey(each, GROUPS) === slot);
        const balances = moved.map((each) => node.keyed<Accounts>(ACCOUNTS, each).read({ type: 'balance' }));
        deepEqual(new Set(await Promise.all(balances)), new Set([1]));
        equal((await node.locateSlot(ACCOUNTS, slot)).groupIdx, 1);
      },
    };
  },
  baselines: bare('JSON to a file', (scene) => {
    const accounts = keysOf(scene.size).map((key) => [key, { cents: 1, changedMs: Date.now() }]);
    const append = syncedLog(scene);
    return () => append(JSON.stringify(accounts));
  }),
};

export const rows: Row[] = [operations, upkeep];
