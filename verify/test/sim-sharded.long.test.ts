/** `simulate` routes the calls of a sharded service, moves its slots, and finds the mistakes that its author can make. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { SnapshotStateMachine, type ExecuteContext } from '@gaios/sm-base';
import { simulate } from '../src/sim/run.ts';
import type { AllGroups, SimulateOptions, Workload } from '@gaios/testkit/sim';
import { groupOfKey, slotOfKey } from 'gaios/engine';
import { share } from '../../test/support/share.ts';
import { ALL, encode, KEYS, LISTS, SqliteLists, type Contents } from '../src/slots/lists.ts';

const GROUPS = 2;
const NAMES = ['ann', 'bob', 'cat', 'dan', 'eve', 'fay'];
const bytesOf = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));
const parse = (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString());
const sum = (numbers: number[]): number => numbers.reduce((a, b) => a + b, 0);

class Counters extends SnapshotStateMachine {
  static readonly groups = GROUPS;
  readonly smId = 1;
  counts: Record<string, number> = {};

  execute(value: Uint8Array, _context?: ExecuteContext): unknown {
    return this.add(parse(value).key);
  }

  add(key: string): unknown {
    return (this.counts[key] = (this.counts[key] ?? 0) + 1);
  }

  override query(key: string): unknown {
    return key === '*' ? this.counts : (this.counts[key] ?? 0);
  }

  beginSnapshot() {
    return { bytes: ReadableStream.from([bytesOf(this.counts)]), abort() {} };
  }

  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const piece of bytes) pieces.push(piece);
    this.counts = parse(Buffer.concat(pieces));
  }
}

class Ungrouped extends Counters {
  static override readonly groups = undefined as never;
}

class Growing extends Counters {
  override execute(value: Uint8Array, { slot, move }: ExecuteContext): unknown {
    if (move === 'import') return this.import(parse(value));
    return move === 'drop' ? this.drop(slot!) : super.execute(value);
  }

  import(page: Record<string, number>): void {
    Object.assign(this.counts, page);
  }

  drop(slot: number): void {
    for (const key of this.keysOf(slot)) delete this.counts[key];
  }

  keysOf(slot: number): string[] {
    return Object.keys(this.counts)
      .filter((key) => slotOfKey(key, GROUPS) === slot)
      .toSorted();
  }

  override exportSlot(slot: number, after = '') {
    const last = this.keysOf(slot).find((key) => key > after);
    return last === undefined ? undefined : { bytes: bytesOf({ [last]: this.counts[last] }), last };
  }
}

const operation: Workload['operation'] = (index, random) => {
  const key = random.pick(NAMES);
  return random.chance(0.3)
    ? { kind: 'read', smId: 1, key, query: key, consistency: random.pick(['linearizable', 'local'] as const) }
    : { kind: 'propose', smId: 1, key, values: [bytesOf({ key, index })] };
};

const small = {
  seed: 1,
  nodes: 3,
  learners: 0,
  spares: 0,
  simulatedMs: 1_500,
  operationsPerSecond: 40,
  tuning: {},
};
const onlyMoves = { faults: { kinds: ['moveSlot'] } } as const;

const run = (
  Class: new () => Counters,
  workload: Partial<Workload> = {},
  options: Partial<SimulateOptions> = {},
) =>
  simulate({ ...small, stateMachine: () => new Class(), workload: { operation, ...workload }, ...options });

describe('routing', () => {
  test('each call goes to the group of its key, and the run has the groups of the class', async () => {
    let groups: Record<string, number>[] = [];
    let called: [string, number][] = [];
    const { failure } = await run(Counters, {
      check: (history) => void (called = history.map((call) => [call.operation.key!, call.groupIdx])),
      invariant: async ({ readAll, isBackup }) => isBackup || (groups = await readAll(1, '*')),
    });
    expect(failure).toBeUndefined();
    expect(called.length).toBeGreaterThan(20);
    expect(called).toEqual(called.map(([key]) => [key, groupOfKey(key, GROUPS)]));
    expect(groups.map((counts) => Object.keys(counts).toSorted())).toEqual(
      [0, 1].map((groupIdx) => NAMES.filter((key) => groupOfKey(key, GROUPS) === groupIdx)),
    );
  });

  test.each([
    [
      Counters,
      {},
      {},
      /Counters \(state machine 1\) has `static groups = 2`, so each operation .* needs its `key`/,
    ],
    [Growing, { key: 'ann' }, { groups: 1 }, /spread over 2 groups, but `groups` is 1/],
    [Counters, { groupIdx: 2 }, {}, /names group 2, but `groups` is 2/],
    [Counters, { key: 7 }, {}, /must be a string/],
    [Growing, { groupIdx: 0 }, {}, /has exportSlot, so each operation of the workload needs its `key`/],
  ])('%p with %j and %j fails the run', async (Class, target, options, message) => {
    const to = (index: number) => ({ kind: 'propose', smId: 1, values: [bytesOf({ index })], ...target });
    const { failure } = await run(Class, { operation: to }, { faults: false, ...options });
    expect(failure).toMatchObject({ check: 'routing', message: expect.stringMatching(message) });
  });

  test.each([
    ['a single group needs no key', Counters, {}, 1],
    ['a single group takes every key', Counters, { key: 'ann' }, 1],
    ['a class without groups ignores a key that is no string', Ungrouped, { key: 7 }, 2],
  ])('%s', async (_, Class, target, groups) => {
    const to = (index: number) => ({ kind: 'propose', smId: 1, values: [bytesOf({ index })], ...target });
    const { failure, executed } = await run(Class, { operation: to }, { faults: false, groups });
    expect(failure).toBeUndefined();
    expect(executed).toBeGreaterThan(20);
  });

  test('a call with groupIdx goes to that group', async () => {
    const { failure } = await run(
      Counters,
      {
        operation: (index) => ({
          kind: 'propose',
          smId: 1,
          groupIdx: 1,
          values: [bytesOf({ key: 'ann', index })],
        }),
        invariant: async ({ readAll }) => (await readAll(1, 'ann'))[0] === 0,
      },
      { faults: false },
    );
    expect(failure).toBeUndefined();
  });
});

describe('the invariant', () => {
  /** The master of ann's group copies her count to a key of the other group. */
  const other = NAMES.find((key) => groupOfKey(key, GROUPS) !== groupOfKey('ann', GROUPS))!;
  const follower: Partial<Workload> = {
    operation: (index) => ({
      kind: 'propose',
      smId: 1,
      key: 'ann',
      values: [bytesOf({ key: 'ann', index })],
    }),
    started: (node) =>
      void node.whileMaster(groupOfKey('ann', GROUPS), async ({ signal }) => {
        const [from, to] = ['ann', other].map((key) => node.stateMachine(1, { key }));
        while (!signal.aborted) {
          if ((await from.read('ann')) > (await to.read(other))) await to.propose(bytesOf({ key: other }));
          else await new Promise<void>((resolve) => node.timing.clock.setTimer(200, resolve));
        }
      }),
  };
  const lagIn = async ({ read }: AllGroups): Promise<number> =>
    (await read<number>(1, 'ann', 'ann')) - (await read<number>(1, other, other));

  test('is checked on backups, and at the end when the tasks of the nodes are done', async () => {
    const lags: [isBackup: boolean, lag: number][] = [];
    const invariant = async (all: AllGroups) => void lags.push([all.isBackup, await lagIn(all)]);
    const { failure, backups } = await run(Counters, { ...follower, invariant }, { faults: false });
    expect(failure).toBeUndefined();
    expect(backups).toBeGreaterThan(3);
    expect(lags.filter(([isBackup]) => isBackup)).toHaveLength(backups!);
    expect(lags.filter(([isBackup]) => !isBackup)).toEqual([[false, 0]]);
    expect(Math.min(...lags.map(([, lag]) => lag))).toBe(0);
  });

  test('fails the run if only a backup breaks it', async () => {
    const invariant = async (all: AllGroups) => (await lagIn(all)) === 0;
    const { failure } = await run(Counters, { ...follower, invariant }, { faults: false });
    expect(failure?.message).toMatch(/^invariant: in a restored backup, .*: it returned false/);
  });

  test('fails the run with what it throws', async () => {
    const invariant = () => Promise.reject(new Error('a cent is missing'));
    const { failure } = await run(Counters, { invariant }, { faults: false });
    expect(failure?.message).toMatch(/^invariant: at the end: Error: a cent is missing/);
  });
});

describe('moves', () => {
  test.each(share([1, 2], [1, 2, 3, 4, 5, 6, 7, 8]))(
    'a correct class survives them, with seed %i',
    async (seed) => {
      let [executed, kept] = [0, -1];
      const report = await run(
        Growing,
        {
          check: (_history, executedOf) =>
            void (executed = [0, 1, 2, 3]
              .flatMap(executedOf)
              .filter(({ move }) => move === undefined).length),
          invariant: async ({ readAll, read, isBackup }) => {
            const total = sum((await readAll<object>(1, '*')).flatMap(Object.values));
            expect(sum(await Promise.all(NAMES.map((key) => read<number>(1, key, key))))).toBe(total);
            if (!isBackup) kept = total;
          },
        },
        { seed, mix: 'checkpoints' },
      );
      expect(report.failure).toBeUndefined();
      expect(report.slotMoves).toBeGreaterThan(0);
      expect(kept).toBe(executed);
    },
    60_000,
  );

  const folder = mkdtempSync(join(tmpdir(), 'gaios-sharded-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  test('so does one on SQLite', async () => {
    const { failure, slotMoves } = await simulate({
      ...small,
      faults: { kinds: ['moveSlot', 'crash'] },
      stateMachine: (_, nodeId, disk) => new SqliteLists({ directory: join(folder, `${nodeId}-${disk}`) }),
      workload: {
        operation: (index, random) => {
          const key = random.pick(KEYS);
          return { kind: 'propose', smId: LISTS, key, values: [encode(key, `${index}`)] };
        },
        invariant: async ({ readAll }) => {
          const groups = await readAll<Contents>(LISTS, ALL);
          const lengths = groups.flatMap(({ lists }) => lists.map(([, list]) => list.split(',').length - 1));
          expect(sum(lengths)).toBe(sum(groups.map(({ writes }) => writes)));
        },
      },
    });
    expect(failure).toBeUndefined();
    expect(slotMoves).toBeGreaterThan(1);
  }, 60_000);

  test('a seed repeats its run, and chosen faults have no moves unless they name them', async () => {
    const workload = { invariant: () => true };
    const [one, two] = [await run(Growing, workload, onlyMoves), await run(Growing, workload, onlyMoves)];
    expect(one.faults.moveSlot).toBeGreaterThan(1);
    expect(two.traceHash).toBe(one.traceHash);
    expect(await run(Growing, {}, { faults: { kinds: ['loss'] } })).toMatchObject({
      failure: undefined,
      slotMoves: 0,
    });
  }, 60_000);

  class WritesAnother extends Growing {
    override add(key: string): unknown {
      super.add(`shadow of ${key}`);
      return super.add(key);
    }
  }
  class ReadsAnother extends Growing {
    override add(key: string): unknown {
      super.add(key);
      return sum(Object.values(this.counts));
    }
  }
  class QueriesAnother extends Growing {
    override query(): unknown {
      return sum(Object.values(this.counts));
    }
  }
  class DropsAll extends Growing {
    override drop(): void {
      this.counts = {};
    }
  }
  class ImportsNothing extends Growing {
    override import(): void {}
  }
  class DropsNothing extends Growing {
    override drop(): void {}
  }

  test.each([
    [WritesAnother, /is for slot \d+, but WritesAnother \(state machine 1\) has changed a key of slot \d+/],
    [ReadsAnother, /its effect depends on keys of other slots.*: the result is \d+, and \d+ without them/],
    [QueriesAnother, /the query "\w+" is for slot \d+ .* its result depends on keys of other slots/],
    [DropsAll, /is the drop of slot \d+, but DropsAll .* has changed a key of slot \d+/],
    [ImportsNothing, /has imported slot \d+, exportSlot returns other bytes/],
    [DropsNothing, /\. With `context.move === 'drop'`, it must delete keys of the slot/],
  ])(
    '%p is found',
    async (Class, message) => {
      const { failure } = await run(Class, {}, onlyMoves);
      expect(failure).toMatchObject({ check: 'slot', message: expect.stringMatching(message) });
    },
    60_000,
  );
});
