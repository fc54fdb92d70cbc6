/** The simulator finds mistakes in users' machines. */

import { expect, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { KvMachine } from '../../src/sim/kv/machine.ts';
import { simulate } from '../../src/sim/run.ts';
import type { Workload } from '@gaios/testkit/sim';

const options = { seed: 2, nodes: 3, simulatedMs: 4_000, operationsPerSecond: 10, faults: false } as const;

const proposals: Workload = {
  operation: (index) => ({ kind: 'propose', smId: 1, values: [Buffer.from(`${index}`)] }),
};
const run = (stateMachine) => simulate({ ...options, simulatedMs: 500, workload: proposals, stateMachine });

test('a machine that depends on its replica', async () => {
  class Local extends KvMachine {
    readonly #nodeId: number;
    constructor(nodeId: number) {
      super();
      this.#nodeId = nodeId;
    }
    override execute(value: Uint8Array): string {
      return `${super.execute(value)}${this.#nodeId === 3 ? '!' : ''}`;
    }
  }
  const { failure } = await simulate({ ...options, stateMachine: (_, nodeId) => new Local(nodeId) });
  expect(failure).toMatchObject({ check: 'state' });
});

test('a machine whose state differs although its results do not', async () => {
  let made = 0;
  class Other extends KvMachine {
    readonly #salt = made++;
    override stateHash(): Uint8Array {
      return Uint8Array.of(this.#salt);
    }
  }
  const { failure } = await simulate({ ...options, stateMachine: () => new Other() });
  expect(failure).toMatchObject({ check: 'state' });
});

test('a result may be a bigint', async () => {
  class Large extends StateMachine {
    readonly smId = 1;
    total = 0n;
    execute() {
      return { total: ++this.total };
    }
  }
  expect((await run(() => new Large())).failure).toBeUndefined();
  const local = await run((_, nodeId) => Object.assign(new Large(), { total: BigInt(nodeId) }));
  expect(local.failure?.message).toMatch(/\{ total: \dn \} instead of \{ total: \dn \}/);
});

test('a stateHash may throw at times, but not at the end', async () => {
  class Counter extends StateMachine {
    readonly smId = 1;
    total = 0;
    throwsUpTo = 3;
    execute() {
      return ++this.total;
    }
    override stateHash(): Uint8Array {
      if (this.total <= this.throwsUpTo) throw new Error('no hash');
      return Buffer.from(`${this.total}`);
    }
  }
  expect((await run(() => new Counter())).failure).toBeUndefined();
  const { failure } = await run(() => Object.assign(new Counter(), { throwsUpTo: Infinity }));
  expect(failure?.message).toMatch(/stateHash of Counter .* throws, .*no hash/);
});

test('a machine may be a frozen object', async () => {
  const { failure } = await run(() => {
    let total = 0;
    return Object.freeze({ smId: 1, execute: () => ++total, getCheckpointInstanceId: () => 0 });
  });
  expect(failure).toBeUndefined();
});

test('a machine that throws', async () => {
  class Broken extends KvMachine {
    override execute(): string {
      throw new Error('cannot');
    }
  }
  const { failure } = await simulate({ ...options, stateMachine: () => new Broken() });
  expect(failure).toMatchObject({ check: 'stalled' });
});

test('a machine that answers reads from the past', async () => {
  class Stale extends KvMachine {
    override query(): string {
      return '';
    }
  }
  const { failure } = await simulate({ ...options, stateMachine: () => new Stale() });
  expect(failure).toMatchObject({ check: 'reads' });
});

test('users may bring their own workload and machines: asynchronous, several per group, with batches', async () => {
  class Sum extends StateMachine<number> {
    readonly smId: number;
    #sum = 0;
    constructor(smId: number) {
      super();
      this.smId = smId;
    }
    async execute(value: Uint8Array): Promise<number> {
      await Promise.resolve();
      this.#sum += value[0] ?? 0;
      return this.#sum;
    }
    override executeBatch(values: readonly Uint8Array[]): number[] {
      return values.map((value) => (this.#sum += value[0] ?? 0));
    }
  }
  class SlowSum extends Sum {
    override executeBatch = undefined as unknown as Sum['executeBatch'];
  }
  const workload: Workload = {
    operation: (index, random) => ({
      kind: 'propose',
      smId: 1 + random.below(2),
      values: [Uint8Array.of(index & 255, index >> 8)],
    }),
  };
  const report = await simulate({
    seed: 6,
    nodes: 3,
    simulatedMs: 5_000,
    operationsPerSecond: 20,
    faults: { kinds: ['crash', 'loss', 'partition'] },
    stateMachine: () => [new Sum(1), new SlowSum(2)],
    workload,
  });
  expect(report.failure).toBeUndefined();
  expect(report.executed).toBeGreaterThan(30);
});
