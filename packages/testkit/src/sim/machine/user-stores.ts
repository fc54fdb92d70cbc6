/**
 * Lets a user's machine with a store of its own run on virtual time. That time stands still while the machine waits for real
 * work, real files of its checkpoints are copied to and from the node's volume, and the store of a process that has crashed is
 * closed, so that the next process can open it.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  CLOSE_GROUP,
  OPEN_GROUP,
  type CheckpointFiles,
  type Slices,
  type StateMachine,
} from '@gaios/sm-base';
import { KEEP_STORE_IN, WHILE_READABLE } from '@gaios/sm-base/internal';
import { overriding } from './overriding.ts';
import { readCopy, type FilesHost, type RealFiles } from './real-files.ts';

export interface StoreHost extends FilesHost {
  readonly hasCrashed: () => boolean;
  /** Whether every asynchronous call takes virtual time, so that calls end in the same order in every run. */
  readonly takesTime: boolean;
}

interface OpenStore {
  readonly host: StoreHost;
  readonly close: () => Promise<unknown>;
}

/** The methods that may wait for real work, besides those that get or return files. */
const WAITING = [
  'execute',
  'executeBatch',
  'executeForCheckpoint',
  'executeBatchForCheckpoint',
  'lockCheckpointState',
  'setAsideGroup',
  'removeGroup',
] as const;

/**
 * A machine may also wait for virtual time, or for the test. Nothing shows that, so after this much real time without a
 * request to the file system, its class is taken to do so.
 */
const PATIENCE_MS = 500;

type Method = (...given: unknown[]) => unknown;

const { setInterval, clearInterval } = globalThis;

export class UserStores {
  readonly #files: RealFiles;
  readonly #open = new Map<object, OpenStore>();
  /** The ids of the machines that have given real files. Others write their checkpoints to the volume themselves. */
  readonly #withRealFiles = new Set<number>();
  readonly #notWaitedFor = new WeakSet<object>();
  #closing: Promise<unknown> = Promise.resolve();

  constructor(files: RealFiles) {
    this.#files = files;
  }

  adapt(machine: StateMachine, host: StoreHost): StateMachine {
    if (machine?.getCheckpointState === undefined && machine?.[OPEN_GROUP] === undefined) return machine;
    const { files } = host;
    const { smId } = machine;
    const isInFolder = KEEP_STORE_IN in machine;
    const underWay = new Set<Promise<unknown>>();
    const call = (name: PropertyKey, ...given: unknown[]): unknown =>
      (Reflect.get(machine, name) as Method | undefined)?.apply(machine, given.map(withoutWaits));
    const run = <T>(work: () => T): T | Promise<Awaited<T>> => {
      // Whether such a machine answers at once depends on real time.
      const result = isInFolder ? new Promise<T>((resolve) => resolve(work())) : work();
      if (!(result instanceof Promise)) return result;
      const done = result as Promise<Awaited<T>>;
      const held = isInFolder ? done.catch(() => {}) : this.#patiently(done, machine.constructor);
      underWay.add(held);
      void this.#files.hold(held).then(() => underWay.delete(held));
      return isInFolder || host.takesTime ? this.#files.wait(host.clock, () => held).then(() => done) : done;
    };
    const methods: Record<PropertyKey, unknown> = {
      [OPEN_GROUP]: (groupIdx: number) =>
        run(async () => {
          const close = (): Promise<unknown> => Promise.all(underWay).then(() => call(CLOSE_GROUP, groupIdx));
          const closed = this.closeCrashed();
          this.#open.set(machine, { host, close });
          await closed;
          await Promise.resolve(call(OPEN_GROUP, groupIdx));
        }),
      [CLOSE_GROUP]: (groupIdx: number) => {
        this.#open.delete(machine);
        return run(() => call(CLOSE_GROUP, groupIdx));
      },
      getCheckpointState: async (groupIdx: number, slices?: Slices) => {
        const state = (await run(() => call('getCheckpointState', groupIdx, slices))) as CheckpointFiles;
        if (files === undefined || !isReal(state)) return state;
        this.#withRealFiles.add(smId);
        return { ...state, directory: await this.#files.toVolume(files, groupIdx, smId, readCopy(state)) };
      },
      loadCheckpointState: async (groupIdx: number, from: string, paths: string[], ...rest: unknown[]) => {
        const needsReal = files !== undefined && (isInFolder || this.#withRealFiles.has(smId));
        const directory = needsReal ? await this.#files.fromVolume(files, from, paths) : from;
        return run(() => call('loadCheckpointState', groupIdx, directory, paths, ...rest));
      },
    };
    const reads = ['query', 'stateHash'];
    for (const name of reads) methods[name] = (...given: unknown[]) => call(name, ...given);
    // A read must not wait for virtual time while it has the store's lock. A copy or a closing would wait for that lock, and
    // virtual time for them.
    for (const name of [...WAITING, ...(isInFolder ? [WHILE_READABLE] : reads)])
      methods[name] = (...given: unknown[]) => run(() => call(name, ...given));
    return overriding(machine, methods);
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

  /** Resolves when the work has ended, or is not waited for any longer. */
  #patiently(work: Promise<unknown>, machineClass: object): Promise<void> {
    return new Promise((resolve) => {
      const timer = setInterval(() => {
        if (process.getActiveResourcesInfo().some((each) => /^(FSReq|CloseReq)/.test(each))) return;
        this.#notWaitedFor.add(machineClass);
        end();
      }, PATIENCE_MS);
      const end = (): void => resolve(clearInterval(timer));
      work.then(end, end);
      if (this.#notWaitedFor.has(machineClass)) end();
    });
  }
}

/** The node checks the shape. */
const isReal = (state: Partial<CheckpointFiles> | undefined): boolean => {
  const [directory, first] = [state?.directory, state?.files?.[0]];
  return typeof directory === 'string' && typeof first === 'string' && existsSync(join(directory, first));
};

/** A pause of the node's slices would wait for virtual time, which stands still. */
const withoutWaits = (given: unknown): unknown => {
  const slices = given as Partial<Slices> | null | undefined;
  if (typeof slices?.pause !== 'function' || typeof slices.hold !== 'function') return given;
  return { ...slices, pause: () => void slices.pause?.() };
};
