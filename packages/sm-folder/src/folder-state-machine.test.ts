import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, test } from '@jest/globals';
import { CLOSE_GROUP, EXECUTED_BEFORE, OPEN_GROUP, type Slices } from '@gaios/sm-base';
import { whileReadable } from '@gaios/sm-base/internal';
import { stateMachineConformance } from '@gaios/testkit';
import { FolderStateMachine } from './folder-state-machine.ts';

interface Db {
  readonly file: string;
  isClosed: boolean;
}

const read = ({ file, isClosed }: Db): { sum: number; position?: string } => {
  if (isClosed) throw new Error('it is closed');
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : { sum: 0 };
};

class Sum extends FolderStateMachine<Db, number> {
  readonly smId = 1;

  protected openStore(folder: string) {
    return { file: join(folder, 'data'), isClosed: false };
  }
  protected closeStore(db: Db) {
    db.isClosed = true;
  }
  protected readPosition(db: Db) {
    return read(db).position;
  }
  protected applyBatch(db: Db, operations: readonly { value: Uint8Array }[], position: string) {
    let { sum } = read(db);
    const results = operations.map(({ value }) => (sum += value[0]));
    writeFileSync(db.file, JSON.stringify({ sum, position }));
    return results;
  }
  override query() {
    return read(this.store).sum;
  }
}

const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));
const newDirectory = () => mkdtempSync(join(root, 'store-'));
const add = (machine: Sum, instanceId: number, batchIndex = 0) =>
  machine.execute(Uint8Array.of(1), { groupIdx: 0, instanceId, batchIndex, nowMs: 0 });
const opened = async <M extends Sum>(
  Class: new (options: { directory: string }) => M,
  directory = newDirectory(),
) => {
  const machine = new Class({ directory });
  await machine[OPEN_GROUP](0);
  return machine;
};

stateMachineConformance(
  'a store in one file',
  { describe, it },
  {
    make: () => new Sum({ directory: newDirectory() }),
    operations: [1, 2, 3, 4, 5, 6].map((each) => Uint8Array.of(each)),
    queries: ['sum'],
  },
);

test('after a restart, it executes only what its store lacks', async () => {
  const directory = newDirectory();
  await add(await opened(Sum, directory), 5);
  const machine = await opened(Sum, directory);
  expect(machine.getCheckpointInstanceId()).toBe(4);
  expect([add(machine, 5), add(machine, 5, 1)]).toEqual([EXECUTED_BEFORE, 2]);
});

test('a batch that was stored although it threw is not applied again', async () => {
  class Unlucky extends Sum {
    protected override applyBatch(db: Db, operations: readonly { value: Uint8Array }[], position: string) {
      const results = super.applyBatch(db, operations, position);
      if (position === '1:0') throw new Error('too late');
      return results;
    }
  }
  const machine = await opened(Unlucky);
  expect(() => add(machine, 1)).toThrow('too late');
  expect([await add(machine, 1), await add(machine, 2)]).toEqual([EXECUTED_BEFORE, 2]);
});

test("the machine's own calls of `query` do not wait for a checkpoint, but those of a node do", async () => {
  const seen: unknown[] = [];
  class Asking extends Sum {
    protected override applyBatch(db: Db, operations: readonly { value: Uint8Array }[], position: string) {
      seen.push(this.query());
      return super.applyBatch(db, operations, position);
    }
  }
  const machine = await opened(Asking);
  await add(machine, 1);
  const locked = machine.lockCheckpointState(0, 2);
  const answer = whileReadable(machine, () => machine.query());
  expect(answer).toBeInstanceOf(Promise);
  await locked;
  expect([await answer, seen]).toEqual([1, [0, 0, 1]]);
  await machine[CLOSE_GROUP]();
});

test('a class that does not store its position is refused', async () => {
  class Forgetful extends Sum {
    protected override readPosition() {
      return undefined;
    }
  }
  await expect(opened(Forgetful)).rejects.toThrow('must store the position');
});

test('a copy without files is no checkpoint', async () => {
  class Idle extends Sum {
    protected override copyStore() {}
  }
  class Elsewhere extends Sum {
    readonly #folder = newDirectory();
    protected override openStore() {
      return super.openStore(this.#folder);
    }
  }
  const [idle, elsewhere] = [await opened(Idle), await opened(Elsewhere)];
  await expect(idle.lockCheckpointState(0, 1)).rejects.toThrow('copyStore() of state machine 1 must');
  await expect(elsewhere.lockCheckpointState(0, 1)).rejects.toThrow('openStore() of state machine 1 must');
  expect([await add(idle, 2), await add(elsewhere, 2)]).toEqual([1, 1]);
});

test.each([
  [true, 'made'],
  [false, 'the copy lacks the last writes'],
])('a copy that has the last write: %s', async (isFlushed, outcome) => {
  class Copies extends Sum {
    flushed = '';
    protected override copyStore(db: Db, folder: string) {
      writeFileSync(join(folder, 'data'), isFlushed ? readFileSync(db.file) : this.flushed);
    }
  }
  const machine = await opened(Copies);
  await add(machine, 1);
  machine.flushed = readFileSync(machine['store'].file, 'utf8');
  await add(machine, 2);
  const locked = machine.lockCheckpointState(0, 2).then(() => 'made', String);
  expect([await locked, await add(machine, 3)]).toEqual([expect.stringContaining(outcome), 3]);
});

test('it needs a directory, and serves one group', async () => {
  expect(() => new Sum({ directory: '' })).toThrow('Sum needs the option `directory`');
  await expect((await opened(Sum))[OPEN_GROUP](1)).rejects.toThrow('is already open');
});

test('files that are no store are refused, and the old state stays', async () => {
  const [machine, foreign] = [await opened(Sum), newDirectory()];
  await add(machine, 1);
  writeFileSync(join(foreign, 'snapshot'), 'bytes');
  await expect(machine.loadCheckpointState(0, foreign, ['snapshot'], 7)).rejects.toMatchObject({
    code: 'MACHINE_CHECKPOINT_REFUSED',
    facts: { reason: 'files' },
  });
  expect(await add(machine, 2)).toBe(2);
});

test('a crash between the two renames of a load leaves the old store', async () => {
  const directory = newDirectory();
  const folder = join(directory, 'group-0-sm-1');
  await add(await opened(Sum, directory), 1);
  renameSync(join(folder, 'store'), join(folder, 'replaced'));
  expect((await opened(Sum, directory)).query()).toBe(1);
  expect(readdirSync(folder)).toEqual(['store']);
});

test('operations go on after `resume`, and the store is closed only after the copy has stopped', async () => {
  let goOn = () => {};
  const events: unknown[] = [];
  class Copying extends Sum {
    protected override async copyStore(db: Db, _folder: string, resume: () => void, slices: Slices) {
      resume();
      await new Promise<void>((resolve) => (goOn = resolve));
      events.push(db.isClosed);
      await slices.pause();
      events.push('not stopped');
    }
  }
  const machine = await opened(Copying);
  machine.pinCheckpointState(0, 1);
  expect(await add(machine, 2)).toBe(1);
  const closed = machine[CLOSE_GROUP]().then(() => events.push('closed'));
  await new Promise((resolve) => setImmediate(resolve));
  goOn();
  await closed;
  expect(events).toEqual([false, 'closed']);
});

test('a checkpoint that replaces a locked one keeps its copy when that one is unlocked', async () => {
  const machine = await opened(Sum);
  await add(machine, 1);
  machine.pinCheckpointState(0, 1);
  await machine.lockCheckpointState(0, 1);
  await add(machine, 2);
  machine.pinCheckpointState(0, 2);
  await add(machine, 3);
  machine.unlockCheckpointState();
  await machine.lockCheckpointState(0, 2);
  const { directory, instanceId } = await machine.getCheckpointState();
  expect(instanceId).toBe(2);
  expect(read({ file: join(directory, 'data'), isClosed: false })).toEqual({ sum: 2, position: '2:end' });
});
