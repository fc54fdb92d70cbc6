/** `simulate` finds the mistakes of machines on bytes, always ends, and says what to do. */

import { mkdtempSync, rmSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { simulate } from '../src/sim/run.ts';
import type { SimulateOptions } from '@gaios/testkit/sim';
import { CLOSE_GROUP, EXECUTED_BEFORE, OPEN_GROUP } from 'gaios/engine';
import {
  InFolder,
  InMemory,
  next,
  OnSqlite,
  WithFiles,
  WithPosition,
  WithSnapshots,
} from './byte-machines.ts';

const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
afterAll(() => rmSync(root, { recursive: true, force: true, maxRetries: 3 }));

const failureOf = async (make, options: Partial<SimulateOptions> = {}) => {
  const folder = mkdtempSync(join(root, 'run-'));
  let machines = 1;
  const { failure } = await simulate({
    seed: 1,
    nodes: 3,
    learners: 0,
    spares: 0,
    groups: 1,
    simulatedMs: 1_000,
    operationsPerSecond: 30,
    faults: false,
    stateMachine: (_groupIdx, nodeId, disk) => {
      const made = [make(join(folder, `${nodeId}-${disk}`))].flat();
      machines = made.length;
      return made;
    },
    workload: {
      operation: (index) => ({
        kind: 'propose',
        smId: 1 + (index % machines),
        values: [Buffer.from(`${index}a`), Buffer.from(`${index}b`)],
      }),
    },
    ...options,
  });
  return failure?.message;
};
const withCheckpoints = { mix: 'checkpoints' } as const;
const hashOf = (total: number) => Buffer.from(`${total}`);

describe('a machine that reads its neighbour', () => {
  class Reader extends WithSnapshots {
    override smId = 2;
    neighbour;
    override execute() {
      return (this.total = this.neighbour.query('', { groupIdx: 0 }));
    }
  }
  const pairWith = (Class) => (folder) => {
    const neighbour = new Class(folder);
    return [neighbour, Object.assign(new Reader(), { neighbour })];
  };

  test.each([InFolder, OnSqlite, WithFiles].map((Class) => [Class.name, Class] as const))(
    'is found beside %s, even without faults',
    async (_, Class) => {
      const message = await failureOf(pairWith(Class));
      expect(message).toMatch(/^state: .* Reader \(state machine 2\) on node \d has a different result/);
      expect(message).toContain(
        `If Reader (state machine 2) reads ${Class.name} (state machine 1), that is the cause`,
      );
    },
  );

  test('is found with checkpoints', async () => {
    const message = await failureOf(pairWith(InFolder), { ...withCheckpoints, faults: { kinds: ['crash'] } });
    expect(message).toMatch(/Reader \(state machine 2\)[^]*must not read another machine/);
  });
});

describe('a machine with a position', () => {
  class Hashed extends WithPosition {
    override stateHash() {
      return hashOf(this.state.total);
    }
  }

  test('passes if it follows the reference', async () => {
    expect(await failureOf((folder) => new Hashed(folder))).toBeUndefined();
  });

  test('passes if its only node crashes between a write and its result', async () => {
    const crashes = {
      nodes: 1,
      simulatedMs: 3_000,
      operationsPerSecond: 500,
      faults: { kinds: ['crash'], everyMs: 300 },
    };
    expect(await failureOf((folder) => new InFolder(folder), crashes as object)).toBeUndefined();
  });

  test('fails if it executes again what it contains', async () => {
    class Repeating extends Hashed {
      override after(state, value, context) {
        return super.after({ ...state, instanceId: 0 }, value, context);
      }
    }
    expect(await failureOf((folder) => new Repeating(folder))).toMatch(
      /^checkpoint: Repeating \(state machine 1\) on node \d has loaded .* must return EXECUTED_BEFORE/,
    );
  });

  test('fails if it does not store its whole state', async () => {
    class Forgetful extends Hashed {
      override state = { ...this.state, total: 0 };
    }
    expect(await failureOf((folder) => new Forgetful(folder))).toMatch(
      /^checkpoint: Forgetful \(state machine 1\) on node \d .* saved state is incomplete/,
    );
  });

  test('fails if it takes a new operation for one that it contains', async () => {
    class Skipping extends Hashed {
      skipsUpTo = this.state.completeUpTo > 0 ? this.state.instanceId + 10 : 0;
      override execute(value, context) {
        return context.instanceId <= this.skipsUpTo ? EXECUTED_BEFORE : super.execute(value, context);
      }
    }
    const crashes = { simulatedMs: 4_000, faults: { kinds: ['crash'] } } as const;
    expect(await failureOf((folder) => new Skipping(folder), crashes)).toMatch(
      /^checkpoint: Skipping \(state machine 1\)/,
    );
  });

  test('fails if it does not report its position', async () => {
    class Silent extends WithPosition {
      override execute(value) {
        this.save({ ...this.state, total: next(this.state.total, value) });
        return this.state.total;
      }
    }
    expect(await failureOf((folder) => new Silent(folder))).toMatch(
      /^state: .* Silent \(state machine 1\) .* check that getCheckpointInstanceId reports it/,
    );
  });
});

test('a store whose state depends on its node is found by its hash', async () => {
  class Local extends InFolder {
    override stateHash() {
      return Buffer.from(this.store.folder);
    }
  }
  expect(await failureOf((folder) => new Local(folder))).toMatch(
    /Local \(state machine 1\) on node \d has a different stateHash than on node \d/,
  );
});

test('an asynchronous hash that differs is found at the end', async () => {
  class Local extends InFolder {
    override async stateHash(_groupIdx, _slices) {
      return Buffer.from(await realpath(this.store.folder));
    }
  }
  // The nodes' own comparison would find it first.
  expect(await failureOf((folder) => new Local(folder), { tuning: { compareIntervalMs: 0 } })).toContain(
    'Local (state machine 1) in group 0 has a different stateHash',
  );
});

test('a snapshot that changes while it is read', async () => {
  class Late extends WithSnapshots {
    override stateHash() {
      return hashOf(this.total);
    }
    override beginSnapshot() {
      const read = () => hashOf(this.total);
      async function* bytes() {
        yield await Promise.resolve(read());
      }
      return { bytes: bytes(), abort() {} };
    }
  }
  const busy = {
    ...withCheckpoints,
    operationsPerSecond: 200,
    simulatedMs: 3_000,
    faults: { kinds: ['crash'], everyMs: 400 },
  } as const;
  // About every second seed loads such a snapshot.
  let failure;
  for (let seed = 1; failure === undefined && seed <= 10; seed++)
    failure = await failureOf(() => new Late(), { ...busy, seed });
  expect(failure).toMatch(/^checkpoint: .*Late \(state machine 1\)/);
});

test('a machine that throws', async () => {
  class Broken extends InMemory {
    override execute(): never {
      throw new Error('cannot');
    }
  }
  expect(await failureOf(() => new Broken())).toMatch(
    /^stalled: Broken \(state machine 1\) stalls group 0 on node \d: [^]*cannot[^]*return that as its result/,
  );
});

test('a machine that cannot load its snapshot', async () => {
  class Broken extends WithSnapshots {
    override loadSnapshot(): never {
      throw new Error('cannot');
    }
  }
  expect(await failureOf(() => new Broken(), withCheckpoints)).toMatch(
    /^stalled: Broken .* because it cannot load a checkpoint: [^]*\nCheck that loadSnapshot[^\n]*$/,
  );
});

test('a machine without checkpoints, in a run that asks for one', async () => {
  expect(await failureOf(() => new InMemory(), withCheckpoints)).toContain(
    'InMemory (state machine 1) offers none',
  );
});

test('a call that never ends is named', async () => {
  const never = () => new Promise(() => {});

  const cases = [
    ['execute of InMemory', InMemory, { execute: never }],
    ['loadSnapshot of WithSnapshots', WithSnapshots, { loadSnapshot: never }],
    [
      'applyBatch of InFolder',
      InFolder,
      { applyBatch: (...given) => (given[1].length > 0 ? never() : InFolder.prototype.applyBatch(...given)) },
    ],
    ['openStore or readPosition of InFolder', InFolder, { openStore: never }],
    ['copyStore, closeStore or openStore of InFolder', InFolder, { copyStore: never }],
    ['getCheckpointState of OnSqlite', OnSqlite, { getCheckpointState: never }],
    ['lockCheckpointState of WithFiles', WithFiles, { lockCheckpointState: never }],
    ['[CLOSE_GROUP] of WithFiles', WithFiles, { [OPEN_GROUP]() {}, [CLOSE_GROUP]: never }],
  ] as const;
  // Side by side, since each waits for ten seconds.
  const messages = await Promise.all(
    cases.map(([, Class, methods]) =>
      failureOf((folder) => Object.assign(new Class(folder), methods), withCheckpoints),
    ),
  );
  expect(messages).toEqual(
    cases.map(([what]) => expect.stringContaining(`hang: ${what} in group 0 on node`)),
  );
});
