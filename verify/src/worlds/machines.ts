/** The machines of each group of a world: a store on bytes that takes time, two strict machines, and locks. */

import type { BaseCluster } from '@gaios/testkit-base/cluster/internal';
import type { StateMachine } from 'gaios/engine';
import type { Journal } from './journal.ts';
import type { Product } from './product.ts';
import type { World } from './world.ts';

export const STORE = 1;
export const ROWS = 2;
export const JOBS = 3;

/** The argument of a command, or a query of the store. */
export interface Operation {
  /** The write that this is, or that a read asks about. */
  readonly id: number;
  readonly costMs?: number;
  /** How long a query waits without occupying the store. */
  readonly waitMs?: number;
  readonly padding?: Uint8Array;
}

/** A value for the store: its id, its cost, and zeros. */
export const encode = (id: number, costMs: number, bytes: number): Uint8Array => {
  const value = Buffer.alloc(bytes);
  value.writeUInt32LE(id);
  value.writeFloatLE(costMs, 4);
  return value;
};

const decode = ({ buffer, byteOffset }: Uint8Array): { id: number; costMs: number } => {
  const view = new DataView(buffer, byteOffset);
  return { id: view.getUint32(0, true), costMs: view.getFloat32(4, true) };
};

export interface Stage {
  readonly product: Product;
  readonly world: World;
  readonly journal: Journal;
  readonly clock: () => BaseCluster['clock'];
}

/** A Standard Schema that lets everything pass. */
const anyOperation = {
  '~standard': {
    version: 1 as const,
    vendor: 'gaios',
    validate: (value: unknown) => ({ value: value as Operation }),
    types: undefined as { input: Operation; output: Operation } | undefined,
  },
};

/** Returns what makes the machines of one replica. `progress` is called for each write that the replica executes. */
export const machinesOf = (stage: Stage): ((nodeId: number, progress: () => void) => StateMachine[]) => {
  const { product, world, journal, clock } = stage;
  const { batchMs, pause } = world.store;

  class Store extends product.StateMachine {
    readonly smId = STORE;
    readonly #slowdown: number;
    readonly #progress: () => void;
    /** The store does one thing at a time. */
    #busyUntilMs = 0;

    constructor(slowdown: number, progress: () => void) {
      super();
      this.#slowdown = slowdown;
      this.#progress = progress;
    }

    execute(value: Uint8Array): unknown {
      const { id, costMs } = decode(value);
      return this.after((batchMs ?? 0) + costMs, () => this.apply(id));
    }

    override query({ id, costMs = 0, waitMs }: Operation): unknown {
      if (waitMs !== undefined) return new Promise<void>((resolve) => void clock().setTimer(waitMs, resolve));
      return this.after(costMs, () => journal.isExecuted(id));
    }

    protected apply(id: number): number {
      journal.executed(id);
      this.#progress();
      return 0;
    }

    protected after<T>(costMs: number, work: () => T): T | Promise<T> {
      const nowMs = clock().monotonicMs();
      const startMs = Math.max(nowMs, this.#busyUntilMs);
      const pausedMs = pause === undefined ? 0 : Math.max(0, pause.forMs - (startMs % pause.everyMs));
      this.#busyUntilMs = startMs + pausedMs + costMs * this.#slowdown;
      if (this.#busyUntilMs === nowMs) return work();
      return new Promise(
        (resolve) => void clock().setTimer(this.#busyUntilMs - nowMs, () => resolve(work())),
      );
    }
  }

  class BatchingStore extends Store {
    override executeBatch(values: readonly Uint8Array[]): number[] | Promise<number[]> {
      const operations = values.map(decode);
      const totalMs = operations.reduce((sum, { costMs }) => sum + costMs, batchMs ?? 0);
      return this.after(totalMs, () => operations.map(({ id }) => this.apply(id)));
    }
  }

  // Each replica has classes of its own, since a strict machine may keep nothing outside of its state.
  const strictMachine = (smId: number, progress: () => void): StateMachine => {
    class Counter extends product.StrictMachine {
      static smId = smId;
      state = { count: 0 };
      add = this.command(anyOperation, ({ id }) => {
        journal.executed(id);
        progress();
        return ++this.state.count;
      });
      has = this.view(anyOperation, ({ id }) => journal.isExecuted(id));
      count = this.view(() => this.state.count);
    }
    return new Counter();
  };

  return (nodeId, progress) => [
    new (batchMs === undefined ? Store : BatchingStore)(world.hosts[nodeId - 1]!.slowdown, progress),
    strictMachine(ROWS, progress),
    strictMachine(JOBS, progress),
    new product.LockMachine(),
  ];
};
