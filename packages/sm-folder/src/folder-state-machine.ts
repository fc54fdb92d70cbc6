/** `FolderStateMachine`: the base class for a state in a store such as LMDB, LevelDB or RocksDB (docs/state-machines.md). */

import {
  CLOSE_GROUP,
  EXECUTED_BEFORE,
  GaiosError,
  OPEN_GROUP,
  StateMachine,
  type CheckpointFiles,
  type ExecuteContext,
  type ExecutedBefore,
  type Slices,
} from '@gaios/sm-base';
import {
  isThenable,
  KEEP_STORE_IN,
  STATE_FILES,
  whatIs,
  WHILE_READABLE,
  wrongAnswer,
  type StateFiles,
} from '@gaios/sm-base/internal';
import { completeUpTo, decodePosition, encodePosition, endOf, isAfter, type Position } from './position.ts';
import { bytesIn, copyFiles, filesIn, StoreFolder } from './store-folder.ts';
import { StoreLock } from './store-lock.ts';

/** The copy of the store for one checkpoint. */
interface Copy {
  /** Resolves with the last instance that it contains. */
  made: Promise<number>;
  isWanted: boolean;
  isLocked: boolean;
  /** The node's slices, which are known from `lockCheckpointState` on. */
  slices?: Slices | undefined;
}

/** A larger copy is not tested, since the group waits while it is opened, and while the store is opened again. */
const TESTED_BYTES_MAX = 16 * 2 ** 20;

const nothing = (): void => {};

/**
 * A state machine whose state is a store in a folder. You open and close the store, apply a batch together with a position,
 * and read that position. This class executes each operation once, and makes and loads checkpoints. An object serves one
 * group. `R` is the type of a result, and `C` that of `smCtx.ctx`.
 */
export abstract class FolderStateMachine<Store, R = unknown, C = unknown> extends StateMachine<R> {
  #directory: string;
  /** Set from the opening to the closing. */
  #folder: StoreFolder | undefined;
  #groupIdx = 0;
  #opened: { readonly store: Store } | undefined;
  #position = endOf(0);
  /** Whether a failure has left the store in doubt: it may be closed, or may contain the batch after all. */
  #isInDoubt = false;
  #reopening: Promise<void> | undefined;
  readonly #lock = new StoreLock();
  #copy: Copy | undefined;
  /** The end of all work on the folder of the copy. */
  #copying: Promise<void> = Promise.resolve();
  /** The checkpoints that have yet to be unlocked. The node has given up all but the last. */
  #checkpoints = 0;
  #hasTestedCopy = false;

  /** The store is in a folder below `directory`, which is named after the group and the `smId`. */
  constructor(options: { readonly directory: string }) {
    super();
    const directory: unknown = (options as Partial<typeof options> | undefined)?.directory;
    if (typeof directory !== 'string' || directory === '')
      throw new GaiosError('INVALID_OPTIONS', `${new.target.name} needs the option \`directory\`, a path`);
    this.#directory = directory;
  }

  /** Opens the store in a folder, which exists. If the folder is empty, so is the store. */
  protected abstract openStore(folder: string): Store | Promise<Store>;

  protected abstract closeStore(store: Store): void | Promise<void>;

  /**
   * Applies the operations in order, and stores `position`, all in one atomic write. That write need not be synced. Returns
   * a result for each operation. The batch may be empty, and the position must then be stored all the same.
   */
  protected abstract applyBatch(
    store: Store,
    operations: readonly { readonly value: Uint8Array; readonly context: ExecuteContext<C> }[],
    position: string,
  ): R[] | Promise<R[]>;

  /** Returns the last `position` that `applyBatch` has stored, or undefined for a new store. */
  protected abstract readPosition(store: Store): string | undefined | Promise<string | undefined>;

  /**
   * Copies the open store into an empty folder, so that `openStore` can open it there. Operations and queries wait until
   * the copy is done, or until you call `resume`. Call it as soon as later writes cannot get into the copy.
   *
   * Without this method, the store is closed, its files are copied, and it is opened again.
   */
  protected copyStore?(
    store: Store,
    folder: string,
    resume: () => void,
    slices: Slices,
  ): void | Promise<void>;

  /** Whether the store never changes this file once it is written. Such a file is linked instead of copied. */
  protected isImmutable?(file: string): boolean;

  /**
   * The open store, for `query` and `stateHash`. Do not keep it, since a load replaces it.
   * @throws GaiosError STORAGE_CLOSED
   */
  protected get store(): Store {
    if (this.#opened === undefined) throw this.#closedError();
    return this.#opened.store;
  }

  override async [OPEN_GROUP](groupIdx: number): Promise<void> {
    if (this.#folder !== undefined) {
      const detail = `this ${this.constructor.name} is already open: create a new one in each call of stateMachines`;
      throw new GaiosError('INVALID_ARGUMENT', detail, { facts: { groupIdx, smId: this.smId } });
    }
    const folder = (this.#folder = new StoreFolder(this.#directory, groupIdx, this.smId));
    this.#groupIdx = groupIdx;
    try {
      await this.#open(folder);
      await folder.removeLeftovers();
    } catch (error) {
      await this[CLOSE_GROUP]().catch(nothing);
      throw error;
    }
  }

  override [CLOSE_GROUP](): Promise<void> {
    return this.#alone(async () => {
      this.#folder = undefined;
      await this.#close();
    });
  }

  override execute(
    value: Uint8Array,
    context: ExecuteContext<C>,
  ): R | ExecutedBefore | Promise<R | ExecutedBefore> {
    const results = this.executeBatch([value], [context]);
    return Array.isArray(results) ? (results[0] as R) : results.then(([result]) => result as R);
  }

  override executeBatch(
    values: readonly Uint8Array[],
    contexts: readonly ExecuteContext<C>[],
  ): (R | ExecutedBefore)[] | Promise<(R | ExecutedBefore)[]> {
    return this.#use(() => {
      const operations = contexts
        .map((context, at) => ({ value: values[at] as Uint8Array, context }))
        .filter(({ context }) => isAfter(context, this.#position));
      const before = contexts.slice(operations.length).map((): ExecutedBefore => EXECUTED_BEFORE);
      const last = operations.at(-1)?.context;
      if (last === undefined) return before;
      const position = { instanceId: last.instanceId, batchIndex: last.batchIndex };
      const applied = (results: R[]): (R | ExecutedBefore)[] => {
        if (!Array.isArray(results) || results.length !== operations.length)
          throw wrongAnswer(
            this.#facts,
            'applyBatch',
            'an array with a result for each operation',
            whatIs(results),
          );
        this.#position = position;
        return before.length === 0 ? results : [...before, ...results];
      };
      const failed = (error: unknown): never => {
        this.#isInDoubt = true;
        throw error;
      };
      try {
        const results = this.applyBatch(this.store, operations, encodePosition(position));
        return isThenable(results) ? Promise.resolve(results).then(applied).catch(failed) : applied(results);
      } catch (error) {
        return failed(error);
      }
    });
  }

  override getCheckpointInstanceId(): number {
    return completeUpTo(this.#position);
  }

  /** The copy begins at once, so that it contains exactly this instance. A backup needs that. */
  override pinCheckpointState(_groupIdx: number, executedUpTo: number): void {
    this.#checkpoints++;
    this.#giveUpCopy();
    const before = this.#copying;
    const copy: Copy = { made: Promise.resolve(0), isWanted: true, isLocked: false };
    copy.made = new Promise((resolve, reject) => {
      const work = (resume: () => void): void => {
        const made = before.then(() => this.#makeCopy(copy, executedUpTo, resume));
        made.then(resolve, reject).finally(resume);
      };
      void this.#lock.exclusive(() => new Promise<void>(work));
    });
    this.#copy = copy;
    this.#copying = copy.made.then(nothing, nothing);
  }

  override async lockCheckpointState(groupIdx: number, executedUpTo = 0, slices?: Slices): Promise<void> {
    const isPinned = this.#copy?.isLocked === false;
    if (!isPinned) this.pinCheckpointState(groupIdx, executedUpTo);
    const copy = Object.assign(this.#copy as Copy, { isLocked: true, slices });
    await copy.made
      .then((instanceId) => this.#testCopy(copy, instanceId))
      .catch((error: unknown) => {
        if (!isPinned) this.unlockCheckpointState();
        throw error;
      });
  }

  override async getCheckpointState(): Promise<CheckpointFiles> {
    const instanceId = await this.#copy?.made;
    if (instanceId === undefined) throw new GaiosError('ABORTED');
    const directory = this.#openFolder.copy;
    const files = await filesIn(directory);
    return { directory, files, instanceId, immutable: files.filter(this.#isImmutable), comparable: false };
  }

  override unlockCheckpointState(): void {
    this.#checkpoints = Math.max(0, this.#checkpoints - 1);
    if (this.#checkpoints === 0) this.#giveUpCopy();
  }

  /** Rejects with MACHINE_CHECKPOINT_REFUSED if the files are no store of that instance. The old store stays then. */
  override loadCheckpointState(
    groupIdx: number,
    directory: string,
    files: readonly string[],
    instanceId: number,
    slices?: Slices,
  ): Promise<void> {
    return this.#alone(async () => {
      const folder = this.#openFolder;
      await folder.makeEmpty(folder.incoming);
      await copyFiles(directory, folder.incoming, files, { isImmutable: this.#isImmutable, slices });
      await this.#close();
      const position = await this.#positionIn(folder.incoming);
      if (position === undefined || completeUpTo(position) < instanceId) {
        const facts = { groupIdx, smId: this.smId, reason: position === undefined ? 'files' : 'instance' };
        const detail = `the files are no store of state machine ${this.smId} at instance ${instanceId}`;
        throw new GaiosError('MACHINE_CHECKPOINT_REFUSED', detail, { facts });
      }
      await folder.replaceStore();
      await this.#open(folder);
      await folder.removeLeftovers();
    });
  }

  /** Renames the folder without deleting anything, and returns the new path. */
  override setAsideGroup(): Promise<string> {
    return this.#alone(async () => {
      const folder = this.#openFolder;
      await this.#close();
      const keptIn = await folder.setAside();
      await this.#open(folder);
      return keptIn;
    });
  }

  override async removeGroup(groupIdx: number): Promise<void> {
    await this[CLOSE_GROUP]();
    await new StoreFolder(this.#directory, groupIdx, this.smId).remove();
    this.#position = endOf(0);
  }

  /**
   * Chooses another directory for the store. `gaios log replay` needs that, since it must not touch the store of a
   * node.
   */
  private [KEEP_STORE_IN](directory: string): void {
    this.#directory = directory;
  }

  private [STATE_FILES](): StateFiles {
    return { directory: this.#directory };
  }

  /**
   * A node lets its reads overlap with a checkpoint, during which the store may be closed. So they wait for the copy. The
   * machine's own calls of `query` do not pass here, since their callers have the store already.
   */
  private [WHILE_READABLE]<T>(read: () => T): T | Promise<T> {
    return this.#use(read);
  }

  readonly #isImmutable = (file: string): boolean => this.isImmutable?.(file) === true;

  get #facts(): { readonly groupIdx: number; readonly smId: number } {
    return { groupIdx: this.#groupIdx, smId: this.smId };
  }

  get #openFolder(): StoreFolder {
    if (this.#folder === undefined) throw this.#closedError();
    return this.#folder;
  }

  #closedError(): GaiosError {
    const detail = `the store of state machine ${this.smId} is not open`;
    return new GaiosError('STORAGE_CLOSED', detail, { facts: this.#facts });
  }

  #use<T>(work: () => T | Promise<T>): T | Promise<T> {
    return this.#lock.shared(() => {
      if (!this.#isInDoubt) return work();
      // Queries overlap, and must not open the store twice.
      this.#reopening ??= this.#open(this.#openFolder).finally(() => (this.#reopening = undefined));
      return this.#reopening.then(work);
    });
  }

  /** Runs `work` when no operation, query or copy uses the store. */
  #alone<T>(work: () => Promise<T>): Promise<T> {
    this.#giveUpCopy();
    const copying = this.#copying;
    return this.#lock.exclusive(() => copying.then(work));
  }

  /** Opens the store unless it is open, and reads its position. */
  async #open(folder: StoreFolder): Promise<void> {
    if (this.#opened === undefined) {
      await folder.prepare();
      this.#opened = { store: await this.openStore(folder.store) };
    }
    const position = decodePosition(await this.readPosition(this.store));
    if (position === undefined) await this.#record(endOf(0));
    else this.#position = position;
    this.#isInDoubt = false;
  }

  async #close(): Promise<void> {
    const opened = this.#opened;
    [this.#opened, this.#isInDoubt] = [undefined, true];
    if (opened !== undefined) await this.closeStore(opened.store);
  }

  async #positionIn(path: string): Promise<Position | undefined> {
    const store = await this.openStore(path);
    try {
      return decodePosition(await this.readPosition(store));
    } finally {
      await this.closeStore(store);
    }
  }

  /** Reads the position back. A class that loses it would execute its operations again after a restart. */
  async #record(position: Position): Promise<void> {
    const text = encodePosition(position);
    await this.applyBatch(this.store, [], text);
    if ((await this.readPosition(this.store)) !== text) {
      const detail = `applyBatch() of state machine ${this.smId} must store the position, also of an empty batch, and readPosition() must return it`;
      throw new GaiosError('INVALID_ARGUMENT', detail, { facts: this.#facts });
    }
    this.#position = position;
  }

  async #makeCopy(copy: Copy, executedUpTo: number, resume: () => void): Promise<number> {
    const pause = (): Promise<void> | undefined => {
      if (!copy.isWanted) throw new GaiosError('ABORTED');
      return copy.slices?.pause();
    };
    const slices: Slices = { pause, hold: () => nothing };
    const folder = this.#openFolder;
    await pause();
    if (this.#isInDoubt) await this.#open(folder);
    // Otherwise every restart would find the store behind its own checkpoint, and load that.
    if (isAfter(endOf(executedUpTo), this.#position)) await this.#record(endOf(executedUpTo));
    const instanceId = completeUpTo(this.#position);
    await folder.makeEmpty(folder.copy);
    if (this.copyStore !== undefined) await this.copyStore(this.store, folder.copy, resume, slices);
    else {
      await this.#close();
      const files = await filesIn(folder.store);
      await copyFiles(folder.store, folder.copy, files, { isImmutable: this.#isImmutable, slices });
      await this.#open(folder);
    }
    // A store holds at least its position. An empty checkpoint would replace the log, and could never be loaded.
    if ((await filesIn(folder.copy)).length === 0) throw this.#emptyCopyError();
    return instanceId;
  }

  /**
   * Opens the first copy that `copyStore` has made, as a load would, before it replaces any log. The store is closed meanwhile,
   * since a class may keep what `openStore` makes in its fields or its module.
   */
  async #testCopy(copy: Copy, instanceId: number): Promise<void> {
    if (this.copyStore === undefined || this.#hasTestedCopy || !copy.isWanted) return;
    const folder = this.#openFolder;
    const testing = this.#lock.exclusive(async () => {
      if (!copy.isWanted) return;
      if ((await bytesIn(folder.copy)) <= TESTED_BYTES_MAX) {
        await this.#close();
        let position: Position | undefined;
        try {
          position = await this.#positionIn(folder.copy);
        } finally {
          await this.#open(folder);
        }
        if (position === undefined || completeUpTo(position) < instanceId) {
          const detail = `the copy lacks the last writes: copyStore() of state machine ${this.smId} must copy all that applyBatch() has stored`;
          throw new GaiosError('INVALID_ARGUMENT', detail, { facts: this.#facts });
        }
      }
      this.#hasTestedCopy = true;
    });
    this.#copying = testing.catch(nothing);
    await testing;
  }

  #emptyCopyError(): GaiosError {
    const detail =
      this.copyStore === undefined
        ? `openStore() of state machine ${this.smId} must keep the store in the folder that it is given`
        : `copyStore() of state machine ${this.smId} must copy the store into the folder that it is given, and return or resolve only when that is done`;
    return new GaiosError('INVALID_ARGUMENT', `the copy has no files: ${detail}`, { facts: this.#facts });
  }

  #giveUpCopy(): void {
    const [copy, folder] = [this.#copy, this.#folder];
    if (copy === undefined) return;
    copy.isWanted = false;
    this.#copy = undefined;
    // What stays is removed before the next copy, and at the next start.
    this.#copying = this.#copying.then(() => folder?.removeCopy()).catch(nothing);
  }
}
