import { describe, expect, it } from '@jest/globals';
import { checkDeterminism, stateMachineConformance } from '@gaios/testkit';
import { TestCluster } from '@gaios/testkit/cluster';
import { simulate } from '@gaios/testkit/sim';
import { StateMachine } from 'gaios/engine';

const BANK_ID = 1;

interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

const transfer = (from: string, to: string, amount: number, id = 0): Uint8Array =>
  Buffer.from(JSON.stringify({ from, to, amount, id }));

/** Never throws, since that would stall the group. */
const decode = (value: Uint8Array): Transfer | undefined => {
  try {
    const { from, to, amount } = JSON.parse(Buffer.from(value).toString()) as Transfer;
    const isSound = typeof from === 'string' && typeof to === 'string' && Number.isSafeInteger(amount);
    return isSound && amount > 0 ? { from, to, amount } : undefined;
  } catch {
    return undefined;
  }
};

/** Every account starts with 100. A transfer that is invalid or lacks money returns false, on every replica alike. */
class Bank extends StateMachine<boolean> {
  readonly smId = BANK_ID;
  readonly #balances = new Map<string, number>();

  override execute(value: Uint8Array): boolean {
    const decoded = decode(value);
    if (decoded === undefined) return false;
    const { from, to, amount } = decoded;
    if (this.#balance(from) < amount) return false;
    this.#balances.set(from, this.#balance(from) - amount);
    this.#balances.set(to, this.#balance(to) + amount);
    return true;
  }

  override query(name: unknown): number {
    return this.#balance(name as string);
  }

  override stateHash(): Uint8Array {
    return Buffer.from(
      JSON.stringify([...this.#balances.keys()].toSorted().map((name) => [name, this.#balance(name)])),
    );
  }

  #balance(name: string): number {
    return this.#balances.get(name) ?? 100;
  }
}

const operations = [transfer('ann', 'bob', 30), transfer('bob', 'cat', 500), transfer('cat', 'ann', 100)];

stateMachineConformance(
  'bank',
  { describe, it },
  {
    make: () => new Bank(),
    operations,
    queries: ['ann', 'bob', 'cat'],
  },
);

describe('bank', () => {
  it('depends on nothing but its operations', async () => {
    await expect(checkDeterminism(() => new Bank(), operations)).resolves.toBeUndefined();
  });

  it('loses nothing in crashes and partitions', async () => {
    const cluster = await TestCluster.start({ seed: 7, voters: 3, stateMachines: () => [new Bank()] });
    const send = (nodeId: number, from: string, to: string): Promise<unknown> =>
      cluster.node(nodeId).propose(0, transfer(from, to, 10), BANK_ID, { timeoutMs: 30_000 });

    await cluster.complete(send(1, 'ann', 'bob'));

    // The process ends and loses everything that was not on its disk. The other two nodes continue.
    cluster.crash(1);
    await cluster.complete(send(2, 'ann', 'bob'));
    await cluster.restart(1);

    // Node 3 is cut off. Its proposal waits until the partition is over.
    cluster.partition([[1, 2], [3]]);
    const waiting = send(3, 'ann', 'bob');
    await cluster.complete(send(1, 'ann', 'bob'));
    cluster.heal();
    await cluster.complete(waiting);

    // The power fails on all nodes at once.
    for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
    await cluster.startAll();
    await cluster.waitForLeaders();

    for (const node of cluster.nodes) {
      const { result } = await cluster.complete(node.read(0, BANK_ID, 'bob'));
      expect(result).toBe(140);
    }
    await cluster.close();
  });

  it('agrees on every replica under random faults', async () => {
    const names = ['ann', 'bob', 'cat'];
    const report = await simulate({
      seed: 1,
      nodes: 3,
      simulatedMs: 10_000,
      operationsPerSecond: 20,
      faults: { kinds: ['crash', 'loss', 'partition'] },
      stateMachine: () => new Bank(),
      workload: {
        // The index makes each value unique, so that the checkers can follow it.
        operation: (index, random) => ({
          kind: 'propose',
          smId: BANK_ID,
          values: [transfer(random.pick(names), random.pick(names), 1 + random.below(80), index)],
        }),
      },
    });
    expect(report.failure).toBeUndefined();
    expect(report.executed).toBeGreaterThan(20);
  });
});
