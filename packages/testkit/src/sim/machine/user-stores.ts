/**
 * Lets a user's machine that does real work run on virtual time. That time stands still while the machine waits for the work,
 * real files of its checkpoints are copied to and from the node's volume, and the store of a process that has crashed is
 * closed, so that the next process can open it.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  CHECK_VALUE,
  CLOSE_GROUP,
  OPEN_GROUP,
  type CheckpointFiles,
  type Slices,
  type Snapshot,
  type StateMachine,
} from '@gaios/sm-base';
import { EXAMINER, WHILE_READABLE } from '@gaios/sm-base/internal';
import { hasStore, MachineCalls, OVERLAPPING, type CallsHost } from './machine-calls.ts';
import { originalOf, overriding } from './overriding.ts';
import { readCopy, type RealFiles } from './real-files.ts';

export interface StoreHost extends CallsHost {
  readonly hasCrashed: () => boolean;
}

interface OpenStore {
  readonly host: StoreHost;
  readonly close: () => Promise<unknown>;
}

type Methods = Record<PropertyKey, unknown>;

export class UserStores {
  readonly #files: RealFiles;
  readonly #open = new Map<object, OpenStore>();
  /** The ids of the machines that have given real files. Others write their checkpoints to the volume themselves. */
  readonly #withRealFiles = new Set<number>();
  readonly #traits = new WeakMap<object, { waitsUnseen: boolean }>();
  readonly #databases = new Map<string, { readonly machine: StateMachine; readonly host: StoreHost }>();
  #closing: Promise<unknown> = Promise.resolve();

  constructor(files: RealFiles) {
    this.#files = files;
  }

  adapt(machine: StateMachine, host: StoreHost): StateMachine {
    if (!hasStore(machine) && !host.isSimulated) return machine;
    const { constructor } = originalOf(machine);
    const traits = this.#traits.get(constructor) ?? { waitsUnseen: false };
    this.#traits.set(constructor, traits);
    const calls = new MachineCalls(machine, host, { files: this.#files, traits });
    return overriding(machine, {
      ...forOperations(calls),
      ...this.#forOpening(machine, calls, host),
      ...forLocks(calls, host),
      // `RealFiles` takes care of the files of a machine on SQLite.
      ...(!(EXAMINER in machine) && this.#forFiles(machine, calls, host)),
      ...(host.isSimulated && forSnapshots(calls)),
    });
  }

  /**
   * A machine on SQLite has no method that a node closes it with, and keeps its database locked. So it is closed when the next
   * process brings another object for its `place`.
   */
  replaceDatabase(place: string, machine: StateMachine, host: StoreHost): void {
    const before = this.#databases.get(place);
    if (before?.machine !== machine && before?.host.hasCrashed() === true)
      (before.machine as { close?(): void }).close?.();
    this.#databases.set(place, { machine, host });
  }

  /** Closes the stores of processes that have crashed. Never rejects. */
  closeCrashed(): Promise<unknown> {
    for (const [machine, { host, close }] of this.#open) {
      if (!host.hasCrashed()) continue;
      this.#open.delete(machine);
      this.#closing = Promise.allSettled([this.#closing, close()]);
    }
    return this.#closing;
  }

  #forOpening(machine: StateMachine, calls: MachineCalls, host: StoreHost): Methods {
    const close = async (groupIdx: number): Promise<void> => {
      if (calls.isInCheckpoint && !calls.isInFolder) calls.invoke('unlockCheckpointState', [groupIdx]);
      calls.endCheckpoint();
      await calls.idle();
      calls.follow(calls.begin(CLOSE_GROUP), calls.invoke(CLOSE_GROUP, [groupIdx]));
      await calls.idle();
    };
    return {
      [OPEN_GROUP]: (groupIdx: number) =>
        calls.run(OPEN_GROUP, async (opening) => {
          const closed = this.closeCrashed();
          this.#open.set(machine, { host, close: () => close(groupIdx) });
          // If the closing hangs, the opening is not to blame.
          await opening.waitForNode(closed);
          await Promise.resolve(calls.invoke(OPEN_GROUP, [groupIdx]));
        }),
      [CLOSE_GROUP]: (groupIdx: number) => {
        this.#open.delete(machine);
        return calls.call(CLOSE_GROUP, groupIdx);
      },
    };
  }

  #forFiles({ smId }: StateMachine, calls: MachineCalls, { files }: StoreHost): Methods {
    return {
      setAsideGroup: (groupIdx: number) => calls.call('setAsideGroup', groupIdx),
      removeGroup: (groupIdx: number) => calls.call('removeGroup', groupIdx),
      getCheckpointState: async (groupIdx: number, slices?: Slices) => {
        const state = (await calls.call('getCheckpointState', groupIdx, slices)) as CheckpointFiles;
        if (files === undefined || !isReal(state)) return state;
        this.#withRealFiles.add(smId);
        return { ...state, directory: await this.#files.toVolume(files, groupIdx, smId, readCopy(state)) };
      },
      loadCheckpointState: async (groupIdx: number, from: string, paths: string[], ...rest: unknown[]) => {
        const needsReal = files !== undefined && (calls.isInFolder || this.#withRealFiles.has(smId));
        const directory = needsReal ? await this.#files.fromVolume(files, from, paths) : from;
        return calls.call('loadCheckpointState', groupIdx, directory, paths, ...rest);
      },
    };
  }
}

/**
 * A read must not wait for virtual time while it has the lock of a folder's store. A copy or a closing would wait for that
 * lock, and virtual time for them. So there the wait surrounds the lock.
 */
const forOperations = (calls: MachineCalls): Methods => {
  const methods: Methods = {};
  for (const name of OVERLAPPING) methods[name] = (...given: unknown[]) => calls.invoke(name, given);
  const overlapping = calls.isInFolder ? ['execute', 'executeBatch', WHILE_READABLE] : OVERLAPPING;
  for (const name of [...overlapping, CHECK_VALUE, 'executeForCheckpoint', 'executeBatchForCheckpoint'])
    methods[name] = (...given: unknown[]) => calls.call(name, ...given);
  return methods;
};

const forLocks = (calls: MachineCalls, { isSimulated }: StoreHost): Methods => ({
  pinCheckpointState: (...given: unknown[]) => {
    calls.isInCheckpoint = true;
    const result = calls.invoke('pinCheckpointState', given);
    // The copy has begun, and has the store until a read gets through.
    if (calls.isInFolder && isSimulated)
      calls.follow(calls.begin('pinCheckpointState'), calls.invoke(WHILE_READABLE, [() => {}]));
    return result;
  },
  lockCheckpointState: (...given: unknown[]) => {
    calls.isInCheckpoint = true;
    return calls.call('lockCheckpointState', ...given);
  },
  unlockCheckpointState: (...given: unknown[]) => {
    calls.endCheckpoint();
    return calls.invoke('unlockCheckpointState', given);
  },
});

const forSnapshots = (calls: MachineCalls): Methods => ({
  beginSnapshot: (...given: unknown[]): unknown => {
    const real = calls.begin('beginSnapshot');
    const snapshot = calls.invoke('beginSnapshot', given, real) as Snapshot | undefined;
    // The node checks the shape.
    if (snapshot?.bytes?.[Symbol.asyncIterator] === undefined) return snapshot;
    calls.isInCheckpoint = true;
    const end = (): void => calls.endCheckpoint();
    // A piece takes no virtual time, since a stream may or may not have it ready.
    const bytes = aroundSteps(snapshot.bytes, (step) => {
      calls.follow(real, step);
      void step.then(({ done }) => done === true && end(), end);
      return step;
    });
    const abort = (): void => {
      end();
      return snapshot.abort();
    };
    return { bytes, abort, comparable: () => snapshot.comparable?.() };
  },
  loadCheckpoint: (groupIdx: number, bytes: AsyncIterable<Uint8Array>, ...rest: unknown[]) =>
    calls.run('loadCheckpoint', (real) => {
      const pieces = aroundSteps(bytes, (step) => real.waitForNode(step));
      return calls.invoke('loadCheckpoint', [groupIdx, pieces, ...rest], real);
    }),
});

/** The node checks the shape. */
const isReal = (state: Partial<CheckpointFiles> | undefined): boolean => {
  const [directory, first] = [state?.directory, state?.files?.[0]];
  return typeof directory === 'string' && typeof first === 'string' && existsSync(join(directory, first));
};

type Step = Promise<IteratorResult<Uint8Array>>;

const aroundSteps = (
  pieces: AsyncIterable<Uint8Array>,
  around: (step: Step) => Step,
): AsyncIterableIterator<Uint8Array> => {
  const iterator = pieces[Symbol.asyncIterator]();
  const wrapped: AsyncIterableIterator<Uint8Array> = {
    next: () => around(Promise.resolve(iterator.next())),
    return: () => around(Promise.resolve(iterator.return?.() ?? { done: true, value: undefined })),
    [Symbol.asyncIterator]: () => wrapped,
  };
  return wrapped;
};
