/** A `KeyedStateMachine`, beside a class that is written by hand and does the same. */

import { deepEqual, equal } from 'node:assert/strict';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { encodeValue, KeyedStateMachine, slotOfKey, SnapshotStateMachine } from 'gaios/engine';
import type { Node, Snapshot, StateMachine } from 'gaios/engine';
import { bare, syncedLog } from '../bare.ts';
import { startNode } from '../nodes.ts';
import type { Prepare, Row } from '../row.ts';
import { inFlight, listOf, warmUp, type Scene } from '../scene.ts';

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

const start = async (scene: Scene, make: () => StateMachine): Promise<Node> =>
  (await startNode(scene, () => ({ groupCount: GROUPS, stateMachines: () => [make()] }))).node;

/** Payments to a thousand keys, through the handles of the node. */
const payments =
  (make: () => StateMachine, pay: (node: Node, key: string) => Promise<unknown>): Prepare =>
  async (scene) => {
    const node = await start(scene, make);
    const keys = listOf(1_000, () => scene.text(12));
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
          [...balances.values()].reduce((sum, cents) => sum + cents, 0),
          warm + scene.size,
        ),
    };
  };

const operations: Row = {
  id: 'keyed/propose/handle',
  item: 'call',
  size: 2_000,
  prepare: payments(
    () => new Accounts(),
    (node, key) => node.keyed<Accounts>(ACCOUNTS, key).propose({ type: 'pay', cents: 1 }),
  ),
  baselines: [
    {
      name: 'a class by hand',
      prepare: payments(
        () => new ByHand(),
        (node, key) =>
          node
            .stateMachine(ACCOUNTS, { key })
            .propose(Buffer.from(JSON.stringify({ key, type: 'pay', cents: 1 }))),
      ),
    },
  ],
};

/** Keys that all begin in group 0. */
const keysOf = ({ size }: Scene): string[] => {
  const keys: string[] = [];
  for (let number = 0; keys.length < size; number++)
    if (slotOfKey(`account-${number}`, GROUPS) % GROUPS === 0) keys.push(`account-${number}`);
  return keys;
};

/** A million keys in one group, at the large size. The node hashes them, writes them, loads them into a second object as a test, and moves a slot. */
const upkeep: Row = {
  id: 'keyed/checkpoint-hash-move/node',
  item: 'key',
  size: 100_000,
  isBackground: true,
  prepare: async (scene) => {
    const machines: Accounts[] = [];
    const node = await start(scene, () => machines[machines.push(new Accounts()) - 1]!);
    const keys = keysOf(scene);
    const key = keys.pop()!;
    const operation = { type: 'pay', cents: 1 } as const;
    // The node is alone, so the keys can bypass the log, which would take longer than the work that is measured.
    const context = { groupIdx: 0, instanceId: 0, batchIndex: 0, nowMs: Date.now() };
    for (const each of keys) machines[0]!.execute(encodeValue({ key: each, operation }), context);
    await node.keyed<Accounts>(ACCOUNTS, key).propose(operation);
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
    const accounts = keysOf(scene).map((key) => [key, { cents: 1, changedMs: Date.now() }]);
    const append = syncedLog(scene);
    return () => append(JSON.stringify(accounts));
  }),
};

export const rows: Row[] = [operations, upkeep];
