/**
 * Lets machines that keep real files, such as those on SQLite, take part in checkpoints. Virtual time stands still while
 * they work, so that a run does not depend on how long that takes. Their files are copied to and from the node's volume.
 */

import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix } from 'node:path';
import { clearInterval, setInterval } from 'node:timers';
import {
  CONTENTS,
  contentsOf,
  type CheckpointFiles,
  type Clock,
  type Contents,
  type FileSystem,
  type StateMachine,
} from '@gaios/sm-base';
import { EXAMINER, examinerOf, PINNED_FILE, type Examiner } from '@gaios/sm-base/internal';
import type { VirtualClock } from '../../ports/virtual-clock.ts';
import { overriding } from './overriding.ts';

/** What a machine's process has. */
export interface FilesHost {
  /** The file system of the checkpoints. Undefined in runs without checkpoints. */
  readonly files: FileSystem | undefined;
  /** A clock with true time. Its timers enter the process. */
  readonly clock: Clock;
  /** Names a call of the machine for people. Without it, virtual time waits for the machine without a limit. */
  readonly nameOf?: (method: string) => string;
}

/** How long real work takes in virtual time, ms. */
const WORK_MS = 1;
/** An examination takes longer, so that peers ask for checkpoints that are not checked yet. */
const EXAMINATION_MS = 200;
/** How many of a machine's latest checkpoints can be hashed. */
const COPIES_KEPT = 8;

/** The files of a machine in a checkpoint, by their paths. */
type Copy = Iterable<readonly [path: string, bytes: Uint8Array]>;

export const readCopy = ({ directory, files }: CheckpointFiles): Copy =>
  files.map((path) => [path, readFileSync(join(directory, path))] as const);

/** How long virtual time waits for a call of a user's machine, in real time, and who hears of a call that takes longer. */
export interface CallLimit {
  readonly limitMs: number;
  readonly exceeded: (what: string) => void;
}

/** The limit is counted in ticks, so that time in which the event loop was blocked does not count. */
const TICK_MS = 250;

export class RealFiles {
  readonly #limit: CallLimit | undefined;
  /** Once a call has exceeded the limit, others may wait behind it, and get only one tick. */
  #isExceeded = false;
  #root: string | undefined;
  #folders = 0;
  /** What the examination of files has found, by the hash of their contents. Replicas often have the same files. */
  readonly #examined = new Map<string, Promise<string | undefined>>();
  readonly #work: Promise<unknown>[] = [];

  constructor(limit?: CallLimit) {
    this.#limit = limit;
  }

  /** The path of a temporary folder that does not exist yet. */
  newFolder(): string {
    this.#root ??= mkdtempSync(join(tmpdir(), 'gaios-sim-'));
    return join(this.#root, String(++this.#folders));
  }

  /** Whether the clock must wait for `idle`. It stays true until then, however quick the work was. */
  get isBusy(): boolean {
    return this.#work.length > 0;
  }

  async idle(): Promise<void> {
    while (this.isBusy) await Promise.allSettled(this.#work.splice(0));
  }

  /** Virtual time stands still until the work has ended. */
  hold<T>(work: Promise<T>): Promise<T> {
    this.#work.push(work.catch(() => {}));
    return work;
  }

  /** As `hold`, but only up to the limit. `what` names the call. Resolves when the wait is over, and never rejects. */
  waited(work: Promise<unknown>, what: string): Promise<void> {
    const limit = this.#limit;
    const over = new Promise<void>((resolve) => {
      let waitedMs = 0;
      const tick = (): void => {
        if (limit === undefined || ((waitedMs += TICK_MS) < limit.limitMs && !this.#isExceeded)) return;
        this.#isExceeded = true;
        limit.exceeded(what);
        end();
      };
      const timer = limit && setInterval(tick, TICK_MS);
      const end = (): void => resolve(clearInterval(timer));
      work.then(end, end);
    });
    return this.hold(over);
  }

  /** Runs the clock until the condition holds, as `VirtualClock.runUntil` does, but waits for real work. */
  async runUntil(clock: VirtualClock, condition: () => boolean, limitMs: number): Promise<boolean> {
    const endMs = clock.monotonicMs() + limitMs;
    const stops = (): boolean => condition() || this.isBusy;
    let holds = await clock.runUntil(stops, limitMs);
    while (this.isBusy) {
      await this.idle();
      holds = await clock.runUntil(stops, endMs - clock.monotonicMs());
    }
    return holds;
  }

  remove(): void {
    if (this.#root !== undefined) rmSync(this.#root, { recursive: true, force: true, maxRetries: 3 });
  }

  adapt(machine: StateMachine, { files, clock, nameOf }: FilesHost): StateMachine {
    if (machine.getCheckpointState === undefined) return machine;
    const call = <T>(method: string, work: () => T | Promise<T>): Promise<T> =>
      this.wait(clock, work, WORK_MS, nameOf?.(method));
    const own = machine as Required<StateMachine>;
    const examiner = {
      [EXAMINER]: (groupIdx: number) => this.#examiner(examinerOf(machine, groupIdx), { files, clock }),
    };
    const removal: Partial<StateMachine> = {
      ...examiner,
      removeGroup: (groupIdx) => call('removeGroup', () => own.removeGroup(groupIdx)),
      setAsideGroup: (groupIdx) => call('setAsideGroup', () => own.setAsideGroup(groupIdx)),
    };
    if (files === undefined) return overriding(machine, removal);
    // Hide the pinned file, whose reads would take real time.
    const withoutPinnedFile = { [PINNED_FILE]: () => undefined };
    const copies = new Map<number | undefined, Copy>();
    const hashing = {
      [CONTENTS]: (groupIdx: number) => this.#contents(contentsOf(machine, groupIdx), copies),
    };
    return overriding(machine, {
      ...removal,
      ...hashing,
      ...withoutPinnedFile,
      getCheckpointState: async (groupIdx) => {
        const { state, contents } = await call('getCheckpointState', async () => {
          const made = await own.getCheckpointState(groupIdx);
          return { state: made, contents: readCopy(made) };
        });
        copies.set(state.instanceId, contents);
        if (copies.size > COPIES_KEPT) copies.delete([...copies.keys()][0]);
        return { ...state, directory: await this.toVolume(files, groupIdx, machine.smId, contents) };
      },
      loadCheckpointState: async (groupIdx, directory, paths, instanceId, _slices, clusterVersion) => {
        const folder = await this.fromVolume(files, directory, paths);
        return call('loadCheckpointState', () =>
          own.loadCheckpointState(groupIdx, folder, paths, instanceId, undefined, clusterVersion),
        );
      },
    });
  }

  /** Returns the folder on the volume. */
  async toVolume(files: FileSystem, groupIdx: number, smId: number, contents: Copy): Promise<string> {
    const directory = `/machines/${groupIdx}-${smId}`;
    await files.remove(directory);
    await files.makeFolder(directory);
    for (const [path, bytes] of contents) await write(files, `${directory}/${path}`, bytes);
    return directory;
  }

  /** Returns a real folder with these files of the volume. */
  async fromVolume(files: FileSystem, directory: string, paths: readonly string[]): Promise<string> {
    const copy = new Map<string, Uint8Array>();
    for (const path of paths) copy.set(path, await readAll(files, `${directory}/${path}`));
    return this.#folderWith(copy);
  }

  /** A checkpoint is hashed synchronously, so not from the volume, but from the copy that the machine has made for it. */
  #contents(own: Contents | undefined, copies: ReadonlyMap<number | undefined, Copy>): Contents | undefined {
    const { inCheckpoint, restInCheckpoint } = own ?? {};
    if (own === undefined || inCheckpoint === undefined || restInCheckpoint === undefined) return own;
    const copyOf = (directory: string): string =>
      this.#folderWith(copies.get(Number.parseInt(posix.basename(posix.dirname(directory)))) ?? []);
    return {
      ...own,
      inCheckpoint: (directory) => inCheckpoint(copyOf(directory)),
      restInCheckpoint: (directory) => restInCheckpoint(copyOf(directory)),
    };
  }

  #folderWith(copy: Copy): string {
    const folder = this.newFolder();
    mkdirSync(folder);
    for (const [path, bytes] of copy) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), bytes);
    }
    return folder;
  }

  #examiner(own: Examiner | undefined, { files, clock }: FilesHost): Examiner | undefined {
    if (own === undefined) return undefined;
    const examine: Examiner['examine'] = () => this.wait(clock, () => own.examine(), EXAMINATION_MS);
    if (files === undefined) return { ...own, examine };
    const examineCheckpoint: Examiner['examineCheckpoint'] = async (directory, instanceId) => {
      const contents = new Map<string, Uint8Array>();
      for (const name of await files.list(directory))
        contents.set(name, await readAll(files, `${directory}/${name}`));
      const key = [...contents.values()]
        .reduce((hash, bytes) => hash.update(bytes), createHash('sha256'))
        .digest('hex');
      const examineCopy = async (): Promise<string | undefined> => {
        const folder = this.#folderWith(contents);
        return own.examineCheckpoint(folder, instanceId).finally(() => rmSync(folder, { recursive: true }));
      };
      if (!this.#examined.has(key)) this.#examined.set(key, examineCopy());
      return this.wait(clock, () => this.#examined.get(key), EXAMINATION_MS);
    };
    return { ...own, examine, examineCheckpoint };
  }

  /** The outcome reaches the process through a timer that is set now, and so always at the same point of the run. */
  async wait<T>(clock: Clock, work: () => T | Promise<T>, takesMs = WORK_MS, what?: string): Promise<T> {
    const passed = new Promise<void>((resolve) => void clock.setTimer(takesMs, resolve));
    const done = Promise.resolve(work());
    void (what === undefined ? this.hold(done) : this.waited(done, what));
    await passed;
    return done;
  }
}

const write = async (files: FileSystem, path: string, bytes: Uint8Array): Promise<void> => {
  await files.makeFolder(posix.dirname(path));
  const file = await files.open(path, 'create');
  if (bytes.length > 0) await file.write(bytes, 0);
  await file.close();
};

const readAll = async (files: FileSystem, path: string): Promise<Uint8Array> => {
  const file = await files.open(path, 'read');
  const bytes = new Uint8Array(await file.size());
  for (let at = 0; at < bytes.length;) at += await file.read(bytes.subarray(at), at);
  await file.close();
  return bytes;
};
