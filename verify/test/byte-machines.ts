/**
 * Correct machines on bytes, one for each base class and each way to keep a state. All have the same state, a number that
 * depends on every value and on their order.
 */

import { subtle } from 'node:crypto';
import * as fs from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { createGunzip, gzip } from 'node:zlib';
import {
  CHECK_VALUE,
  CLOSE_GROUP,
  EXECUTED_BEFORE,
  FolderStateMachine,
  OPEN_GROUP,
  SnapshotStateMachine,
  StateMachine,
} from 'gaios/engine';
import { SqliteStateMachine } from '@gaios/sm-sqlite';

export const next = (total: number, value: Uint8Array) =>
  value.reduce((sum, byte) => (sum * 31 + byte) % 1_000_003, total);

const realWork = () => stat('.');
const readJson = (file: string, empty: object) =>
  fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, 'utf8')) : empty;

export class InMemory extends StateMachine {
  smId = 1;
  total = 0;
  execute(value) {
    return (this.total = next(this.total, value));
  }
  override query() {
    return this.total;
  }
}

export class WithSnapshots extends SnapshotStateMachine {
  smId = 1;
  total = 0;
  execute(value) {
    return (this.total = next(this.total, value));
  }
  override query() {
    return this.total;
  }
  beginSnapshot(_groupIdx?, _slices?) {
    return { bytes: Readable.from([Buffer.from(`${this.total}`)]), abort() {} };
  }
  async loadSnapshot(_groupIdx, bytes) {
    this.total = Number((await buffer(bytes)).toString());
  }
}

const STORED = ['total', 'position'];

export class InFolder extends FolderStateMachine<{ total: number; position?: string; folder: string }> {
  smId = 1;
  constructor(directory: string) {
    super({ directory });
  }
  openStore(folder) {
    if (!fs.existsSync(join(folder, 'table'))) fs.writeFileSync(join(folder, 'table'), 'never changes');
    return { total: 0, ...readJson(join(folder, 'state'), {}), folder };
  }
  closeStore() {}
  readPosition(store) {
    return store.position;
  }
  applyBatch(store, operations, position) {
    const results = operations.map(({ value }) => (store.total = next(store.total, value)));
    fs.writeFileSync(join(store.folder, 'state'), JSON.stringify(Object.assign(store, { position }), STORED));
    return results;
  }
  override query() {
    return this.store.total;
  }
}

export class OnSqlite extends SqliteStateMachine {
  smId = 1;
  migrations = ['CREATE TABLE totals (total INTEGER) STRICT; INSERT INTO totals VALUES (0)'];
  constructor(directory: string) {
    super({ directory });
  }
  apply(database, value) {
    const total = next(database.value('SELECT total FROM totals'), value);
    database.run('UPDATE totals SET total = ?', total);
    return total;
  }
  override query(_query, { groupIdx }) {
    return this.read(groupIdx, (database) => database.value('SELECT total FROM totals'));
  }
}

const EMPTY = { total: 0, instanceId: 1, batchIndex: -1, completeUpTo: 0 };

/** Records its position in `execute`, as the reference of `getCheckpointInstanceId` says. */
export class WithPosition extends StateMachine {
  smId = 1;
  directory: string;
  state = EMPTY;
  constructor(directory: string) {
    super();
    this.directory = directory;
    fs.mkdirSync(directory, { recursive: true });
    this.state = readJson(join(directory, 'state'), EMPTY);
  }
  save(state) {
    fs.writeFileSync(join(this.directory, 'state'), JSON.stringify((this.state = state)));
  }
  after(state, value, { instanceId, batchIndex }) {
    if ((instanceId - state.instanceId || batchIndex - state.batchIndex) <= 0) return undefined;
    return { total: next(state.total, value), instanceId, batchIndex, completeUpTo: instanceId - 1 };
  }
  execute(value, context) {
    const state = this.after(this.state, value, context);
    if (state === undefined) return EXECUTED_BEFORE;
    this.save(state);
    return state.total;
  }
  override query() {
    return this.state.total;
  }
  override getCheckpointInstanceId() {
    return this.state.completeUpTo;
  }
}

/** Has the four methods for checkpoints that phxpaxos has. Its copy may contain a part of a later instance. */
export class WithFiles extends WithPosition {
  copy;
  override lockCheckpointState(_groupIdx, executedUpTo = 0) {
    this.save({ ...this.state, completeUpTo: Math.max(executedUpTo, this.state.completeUpTo) });
    this.copy ??= this.state;
  }
  override getCheckpointState() {
    fs.writeFileSync(join(this.directory, 'copy'), JSON.stringify(this.copy));
    return {
      directory: this.directory,
      files: ['copy'],
      instanceId: this.copy.completeUpTo,
      comparable: false,
    };
  }
  override unlockCheckpointState() {
    this.copy = undefined;
  }
  override loadCheckpointState(_groupIdx, directory, _files, instanceId) {
    this.save({ ...readJson(join(directory, 'copy'), {}), completeUpTo: instanceId });
  }
}

/** Serves from memory, and builds its file by executing the log a second time. */
export class WithReplay extends WithFiles {
  active = this.state;
  override execute(value, context) {
    const state = this.after(this.active, value, context);
    return state === undefined ? EXECUTED_BEFORE : (this.active = state).total;
  }
  override executeForCheckpoint(value, context) {
    this.save(this.after(this.state, value, context) ?? this.state);
  }
  override query() {
    return this.active.total;
  }
  override loadCheckpointState(groupIdx, directory, files, instanceId) {
    super.loadCheckpointState(groupIdx, directory, files, instanceId);
    this.active = this.state;
  }
}

/** Each option adds methods to a machine, or changes how it waits. */
type Option = (machine) => object;

const hashOf = (machine, groupIdx) =>
  Buffer.from(`${machine.constructor.prototype.query.call(machine, '', { groupIdx })}`);
const afterRealWork = (machine, name) => {
  const method = machine[name].bind(machine);
  return { [name]: (...given) => realWork().then(() => method(...given)) };
};

const ofAll: Record<string, Option> = {
  stateHash: (machine) => ({ stateHash: (groupIdx) => hashOf(machine, groupIdx) }),
  'async stateHash': (machine) => ({
    stateHash: async (groupIdx, slices) => {
      for (let step = 0; step < 20; step++) await slices?.pause();
      return new Uint8Array(await subtle.digest('SHA-256', hashOf(machine, groupIdx)));
    },
  }),
  'async query': (machine) => afterRealWork(machine, 'query'),
  CHECK_VALUE: () => ({
    [CHECK_VALUE]: (value) => realWork().then(() => (value.at(-1) === 0x37 ? 'ends with 7' : undefined)),
  }),
};

const ofExecute: Record<string, Option> = {
  executeBatch: (machine) => {
    const execute = machine.execute.bind(machine);
    return { executeBatch: (values, contexts) => values.map((value, at) => execute(value, contexts[at])) };
  },
  'async execute': (machine) => afterRealWork(machine, machine.executeBatch ? 'executeBatch' : 'execute'),
  'opening and closing': () => ({ [OPEN_GROUP]: realWork, [CLOSE_GROUP]: realWork }),
};

const empty = (machine) => {
  machine.save((machine.active = EMPTY));
  return 'nowhere';
};
const ofStores: Record<string, Option> = {
  removeGroup: (machine) => ({ removeGroup: () => void empty(machine) }),
  setAsideGroup: (machine) => ({ setAsideGroup: () => empty(machine) }),
};

const ofSnapshots: Record<string, Option> = {
  'a compressed snapshot that blocks the group': (machine) => ({
    beginSnapshot: (_groupIdx, slices) => {
      const release = slices.hold();
      async function* bytes() {
        for (let step = 0; step < 20; step++) await slices.pause();
        yield await promisify(gzip)(`${machine.total}`);
        release();
      }
      return { bytes: bytes(), abort: release };
    },
    loadSnapshot: async (_groupIdx, bytes) => {
      const input = Readable.from(bytes);
      const output = input.pipe(createGunzip());
      input.on('error', (error) => output.destroy(error));
      machine.total = Number((await buffer(output)).toString());
    },
  }),
};

const ofFolders: Record<string, Option> = {
  'async applyBatch': (machine) => afterRealWork(machine, 'applyBatch'),
  isImmutable: () => ({ isImmutable: (file) => file === 'table' }),
  copyStore: () => ({
    copyStore: async (store, folder, resume, slices) => {
      const text = JSON.stringify(store, STORED);
      resume();
      await slices.pause();
      await fs.promises.writeFile(join(folder, 'state'), text);
    },
  }),
};

const ofFiles: Record<string, Option> = {
  pinCheckpointState: (machine) => ({
    pinCheckpointState: (_groupIdx, executedUpTo) => {
      const { state } = machine;
      machine.pinned = { ...state, completeUpTo: Math.max(executedUpTo, state.completeUpTo) };
    },
    lockCheckpointState: (groupIdx, executedUpTo) => {
      machine.copy = machine.pinned;
      WithFiles.prototype.lockCheckpointState.call(machine, groupIdx, executedUpTo);
    },
  }),
  'an execute that waits for the unlock': (machine) => {
    const name = machine.executeBatch ? 'executeBatch' : 'execute';
    const execute = machine[name].bind(machine);
    let unlocked = () => {};
    return {
      [name]: async (...given) => {
        if (machine.copy !== undefined) await new Promise<void>((resolve) => (unlocked = resolve));
        return execute(...given);
      },
      unlockCheckpointState: () => {
        machine.copy = undefined;
        unlocked();
      },
    };
  },
};

const ofReplays: Record<string, Option> = {
  executeBatchForCheckpoint: (machine) => ({
    executeBatchForCheckpoint: async (values, contexts) => {
      await realWork();
      for (const [at, value] of values.entries()) machine.executeForCheckpoint(value, contexts[at]);
    },
  }),
};

export const kinds = [
  { Class: InMemory, hasCheckpoints: false, options: { ...ofExecute, ...ofAll } },
  { Class: WithSnapshots, hasCheckpoints: true, options: { ...ofExecute, ...ofSnapshots, ...ofAll } },
  { Class: InFolder, hasCheckpoints: true, options: { ...ofFolders, ...ofAll } },
  { Class: OnSqlite, hasCheckpoints: true, options: ofAll },
  { Class: WithPosition, hasCheckpoints: false, options: { ...ofExecute, ...ofStores, ...ofAll } },
  { Class: WithFiles, hasCheckpoints: true, options: { ...ofExecute, ...ofStores, ...ofFiles, ...ofAll } },
  { Class: WithReplay, hasCheckpoints: true, options: { ...ofExecute, ...ofStores, ...ofReplays, ...ofAll } },
];

export const withOptions = (machine: StateMachine, options: readonly Option[]) => {
  for (const option of options) Object.assign(machine, option(machine));
  return machine;
};
