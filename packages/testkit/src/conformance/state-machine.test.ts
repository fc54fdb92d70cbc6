/** Checks that the suite passes for a correct machine and finds each kind of mistake. */

import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  CLOSE_GROUP,
  EXECUTED_BEFORE,
  SnapshotStateMachine,
  StateMachine,
  type CheckpointFiles,
  type ExecuteContext,
  type ExecutedBefore,
  type Snapshot,
} from '@gaios/sm-base';
import { afterAll, describe, expect, it, test } from '@jest/globals';
import { stateMachineConformance, type StateMachineFixture } from './state-machine.ts';

const root = join(tmpdir(), `gaios-ledger-${process.pid}`);
let ledgers = 0;

type Answer = number | ExecutedBefore;

/**
 * A log of its operations, with every optional feature. It assumes that its state is durable after each operation, and
 * therefore remembers the position of the last one.
 */
class Ledger extends StateMachine<number> {
  readonly smId: number = 7;
  readonly directory = join(root, String(++ledgers));
  lines: string[] = [];
  shadow: string[] = [];
  /** The position of the last operation. */
  last = { instanceId: 0, batchIndex: 0 };
  whole = 0;

  override execute(value: Uint8Array, { instanceId, batchIndex }: ExecuteContext): Answer {
    const { last } = this;
    const isNew =
      instanceId === last.instanceId ? batchIndex > last.batchIndex : instanceId > last.instanceId;
    if (!isNew) return EXECUTED_BEFORE;
    this.last = { instanceId, batchIndex };
    return this.lines.push(Buffer.from(value).toString());
  }

  override executeBatch(values: readonly Uint8Array[], contexts: readonly ExecuteContext[]): Answer[] {
    return values.map((value, i) => this.execute(value, contexts.at(i)!));
  }

  override executeForCheckpoint(value: Uint8Array): void {
    this.shadow.push(Buffer.from(value).toString());
  }

  override executeBatchForCheckpoint(values: readonly Uint8Array[]): void {
    for (const value of values) this.executeForCheckpoint(value);
  }

  override query(): unknown {
    return this.lines.length;
  }

  override getCheckpointInstanceId(): number {
    return Math.max(this.whole, this.last.instanceId - 1);
  }

  override lockCheckpointState(_groupIdx: number, executedUpTo: number): void {
    this.whole = executedUpTo;
  }

  override async getCheckpointState(): Promise<CheckpointFiles> {
    await mkdir(this.directory, { recursive: true });
    await writeFile(join(this.directory, 'lines.json'), JSON.stringify([this.lines, this.last]));
    return { directory: this.directory, files: ['lines.json'] };
  }

  override async loadCheckpointState(
    _groupIdx: number,
    directory: string,
    _files: readonly string[],
    instanceId: number,
  ): Promise<void> {
    const stored = JSON.parse(await readFile(join(directory, 'lines.json'), 'utf8')) as unknown;
    [this.lines, this.last] = stored as [string[], Ledger['last']];
    this.whole = instanceId;
  }

  override stateHash(): Uint8Array {
    return new TextEncoder().encode(this.lines.join());
  }
}

/** Counts how often it has seen each text. */
class Tally extends SnapshotStateMachine {
  readonly smId = 7;
  counts = new Map<string, number>();
  total = 0;

  override execute(value: Uint8Array, _context: ExecuteContext): unknown {
    const text = `${Buffer.from(value).toString()}…`;
    this.counts.set(text, (this.counts.get(text) ?? 0) + 1);
    return ++this.total;
  }

  override query(): unknown {
    return [...this.counts];
  }

  override beginSnapshot(): Snapshot {
    const all = Buffer.from(JSON.stringify([[...this.counts], this.total]));
    return { bytes: piecesOf(() => all), abort() {} };
  }

  override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const piece of bytes) pieces.push(piece);
    this.load(Buffer.concat(pieces).toString());
  }

  load(text: string): void {
    const [counts, total] = JSON.parse(text) as [[string, number][], number];
    this.counts = new Map(counts);
    this.total = total;
  }
}

// oxlint-disable-next-line typescript/require-await -- the result must be an async iterable
async function* piecesOf(read: () => Uint8Array): AsyncGenerator<Uint8Array> {
  yield read();
}

const fixtureOf = (make: () => StateMachine): StateMachineFixture => ({
  make,
  operations: ['a', 'b', 'c', 'd', 'e'].map((text) => new TextEncoder().encode(text)),
  queries: ['length'],
});

/** The titles of the tests that fail for a machine. */
const failuresOf = async (make: () => StateMachine): Promise<string[]> => {
  const failed: string[] = [];
  const tests: [string, () => Promise<void>][] = [];
  const framework = {
    describe: (_name: string, body: () => void): void => body(),
    it: (name: string, body: () => Promise<void>): void => void tests.push([name, body]),
  };
  stateMachineConformance('subject', framework, fixtureOf(make));
  for (const [name, body] of tests) {
    try {
      await body();
    } catch {
      failed.push(name);
    }
  }
  return failed;
};

afterAll(() => rm(root, { recursive: true, force: true }));

stateMachineConformance(
  'ledger',
  { describe, it },
  fixtureOf(() => new Ledger()),
);

stateMachineConformance(
  'tally',
  { describe, it },
  fixtureOf(() => new Tally()),
);

test('a failure is not hidden by a closing that fails, too, and everything is cleaned up', async () => {
  class Broken extends StateMachine {
    readonly smId = 1;
    override execute(): never {
      throw new Error('the first error');
    }
    override [CLOSE_GROUP](): never {
      throw new Error('a later error');
    }
  }
  const tests = new Map<string, () => Promise<void>>();
  const framework = { describe: (_name, body) => body(), it: (name, body) => void tests.set(name, body) };
  let disposed = 0;
  stateMachineConformance('broken', framework, {
    ...fixtureOf(() => new Broken()),
    dispose: () => void disposed++,
  });

  await expect(tests.get('replays to the same results and the same state')!()).rejects.toThrow(
    'the first error',
  );
  expect(disposed).toBe(2);
  await expect(tests.get('depends only on state, value and context')!()).rejects.toThrow(
    'operation 0 throws',
  );
  await expect(tests.get('has a valid id, which is the same for every instance')!()).rejects.toThrow(
    'a later error',
  );
});

describe('a check that does not apply is skipped', () => {
  const BATCHES = 'gives the same results and state in batches as one by one';
  const describeAtOnce = (_name, body) => body();

  test.each(['argument', 'this'])('by a framework that passes the test as %s', async (how) => {
    const skipped = async (make: () => StateMachine) => {
      const [bodies, reasons] = [new Map(), {}];
      stateMachineConformance(
        'x',
        { describe: describeAtOnce, it: (title, body) => void bodies.set(title, body) },
        fixtureOf(make),
      );
      for (const [title, body] of bodies) {
        const running = { skip: (reason) => (reasons[title] = reason) };
        await (how === 'this' ? body.call(running) : body(running));
      }
      return reasons;
    };
    const ofTally = await skipped(() => new Tally());
    expect(ofTally[BATCHES]).toBe('the class has no executeBatch');
    expect(Object.keys(ofTally)).toHaveLength(8);
    expect(Object.keys(await skipped(() => new Ledger()))).toEqual([
      'makes a snapshot from which another machine can continue',
      'executes and answers queries while it gives a checkpoint',
      'continues after it was closed and opened again',
      'is empty after its group was set aside or removed',
    ]);
  });

  test('before it begins in Jest, unless `make` cannot give an object then', async () => {
    const skippedFor = (make, dispose = () => {}) => {
      const titles = [];
      const declare = Object.assign(() => {}, { failing: it.failing, skip: (title) => titles.push(title) });
      stateMachineConformance(
        'x',
        { describe: describeAtOnce, it: declare },
        { ...fixtureOf(make), dispose },
      );
      return titles;
    };
    let titles;
    const disposed = new Promise((resolve) => (titles = skippedFor(() => new Tally(), resolve)));
    expect(titles).toHaveLength(8);
    expect(titles).toContain(`${BATCHES} [does not apply: the class has no executeBatch]`);
    expect(await disposed).toBeInstanceOf(Tally);
    expect(skippedFor(() => Promise.reject(new Error('not yet')))).toEqual([]);
    expect(skippedFor(() => JSON.parse('not yet'))).toEqual([]);
  });
});

describe('the suite finds', () => {
  test.each<readonly [string, string, () => StateMachine]>([
    [
      'a reserved id',
      'has a valid id, which is the same for every instance',
      () =>
        new (class extends Ledger {
          override readonly smId = 100_000_000;
        })(),
    ],
    [
      'random numbers',
      'depends only on state, value and context',
      () =>
        new (class extends Ledger {
          override execute(): number {
            return Math.random();
          }
        })(),
    ],
    [
      'a batch in another order',
      'gives the same results and state in batches as one by one',
      () =>
        new (class extends Ledger {
          override executeBatch(
            values: readonly Uint8Array[],
            contexts: readonly ExecuteContext[],
          ): Answer[] {
            return super.executeBatch(values.toReversed(), contexts);
          }
        })(),
    ],
    [
      'a state that depends on what was made before',
      'replays to the same results and the same state',
      () =>
        new (class extends Ledger {
          override stateHash(): Uint8Array {
            return new TextEncoder().encode(this.directory);
          }
        })(),
    ],
    [
      'a result that a repeat would not get',
      'returns plain data',
      () =>
        new (class extends Tally {
          override execute(value: Uint8Array, context: ExecuteContext): unknown {
            return { error: new Error('sold out'), total: super.execute(value, context) };
          }
        })(),
    ],
    [
      'results of a batch that are part of the state',
      'gives the same results and state in batches as one by one',
      () =>
        new (class extends Tally {
          override execute(value: Uint8Array, context: ExecuteContext): unknown {
            void super.execute(value, context);
            return this.counts;
          }
          override executeBatch(values: readonly Uint8Array[], contexts: readonly ExecuteContext[]) {
            return values.map((value, at) => this.execute(value, contexts[at]));
          }
        })(),
    ],
    [
      'a query that writes',
      'answers queries without changing anything',
      () =>
        new (class extends Ledger {
          override query(): unknown {
            return this.lines.push('asked');
          }
        })(),
    ],
    [
      'a replay for the checkpoint that reaches the active state',
      'builds a checkpoint by replay without touching the active state',
      () =>
        new (class extends Ledger {
          override executeForCheckpoint(): void {
            this.lines.push('replayed');
          }
        })(),
    ],
    [
      'a checkpoint that leaves something out',
      'makes a checkpoint from which another machine can continue',
      () =>
        new (class extends Ledger {
          override async loadCheckpointState(
            ...what: Parameters<Ledger['loadCheckpointState']>
          ): Promise<void> {
            await super.loadCheckpointState(...what);
            this.lines[0] = '';
          }
        })(),
    ],
    [
      'a load that keeps what only an earlier state had',
      'makes a checkpoint from which another machine can continue',
      () =>
        new (class extends Ledger {
          override async loadCheckpointState(
            ...what: Parameters<Ledger['loadCheckpointState']>
          ): Promise<void> {
            const before = this.lines;
            await super.loadCheckpointState(...what);
            this.lines.push(...before);
          }
        })(),
    ],
    [
      'a checkpoint id that counts an instance after its first operation',
      'continues after an instance that was executed only in part',
      () =>
        new (class extends Ledger {
          override getCheckpointInstanceId(): number {
            return this.last.instanceId;
          }
        })(),
    ],
    [
      'a checkpoint that does not say where in an instance it was made',
      'continues after an instance that was executed only in part',
      () =>
        new (class extends Ledger {
          override async loadCheckpointState(
            ...what: Parameters<Ledger['loadCheckpointState']>
          ): Promise<void> {
            await super.loadCheckpointState(...what);
            this.last = { instanceId: this.whole, batchIndex: Infinity };
          }
        })(),
    ],
    [
      'a file outside of the checkpoint',
      'makes a checkpoint from which another machine can continue',
      () =>
        new (class extends Ledger {
          override async getCheckpointState(): Promise<CheckpointFiles> {
            const { directory } = await super.getCheckpointState();
            return { directory, files: ['../lines.json'] };
          }
        })(),
    ],
  ])('%s', async (_what, title, make) => {
    expect(await failuresOf(make)).toContain(title);
  });

  test.each<readonly [string, () => StateMachine]>([
    [
      'leaves out a field',
      () =>
        new (class extends Tally {
          override load(text: string): void {
            const { total } = this;
            super.load(text);
            this.total = total;
          }
        })(),
    ],
    [
      'contains operations that were executed after it began',
      () =>
        new (class extends Tally {
          override beginSnapshot(): Snapshot {
            const read = (): Uint8Array => Buffer.from(JSON.stringify([[...this.counts], this.total]));
            return { bytes: piecesOf(read), abort() {} };
          }
        })(),
    ],
    [
      'is added to the state that was there before',
      () =>
        new (class extends Tally {
          override load(text: string): void {
            const before = this.counts;
            super.load(text);
            this.counts = new Map([...before, ...this.counts]);
          }
        })(),
    ],
    [
      'keeps a key that only earlier states have',
      () =>
        new (class extends Tally {
          executed = 0;
          override execute(value: Uint8Array, context: ExecuteContext): unknown {
            this.executed = context.instanceId;
            return super.execute(value, context);
          }
          override load(text: string): void {
            super.load(text);
            if (this.executed > 0 && this.executed < 5) this.counts.set('deleted', 1);
          }
        })(),
    ],
    [
      'is decoded piece by piece',
      () =>
        new (class extends Tally {
          override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
            let text = '';
            for await (const piece of bytes) text += new TextDecoder().decode(piece);
            this.load(text);
          }
        })(),
    ],
  ])('a snapshot that %s', async (_what, make) => {
    expect(await failuresOf(make)).toEqual(['makes a snapshot from which another machine can continue']);
  });

  test('nothing wrong with a result that is part of the state', async () => {
    class Open extends Tally {
      override execute(value: Uint8Array, context: ExecuteContext): unknown {
        void super.execute(value, context);
        return this.counts;
      }
    }
    expect(await failuresOf(() => new Open())).toEqual([]);
  });

  test('nothing wrong with a machine that has no optional features', async () => {
    class Bare extends StateMachine {
      readonly smId = 1;
      override execute(): number {
        return 1;
      }
    }
    expect(await failuresOf(() => new Bare())).toEqual([]);
  });
});
