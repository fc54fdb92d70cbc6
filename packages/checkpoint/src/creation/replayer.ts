/**
 * Drives `executeForCheckpoint`: executes the log a second time, behind the active state, into the separate state from
 * which a state machine makes its checkpoints. The replay can be paused, and it stops at the instance of a checkpoint
 * until the checkpoint is made.
 */

import { GaiosError, type LogRecord, type StateMachine } from '@gaios/sm-base';
import { contextOf } from '@gaios/sm-base/internal';
import { valueFor } from './value-type.ts';
import { instanceOf } from './machine-results.ts';
import { Alarm, sleep, type Time } from '../base/time.ts';

export interface ReplayOperation {
  readonly instanceId: number;
  readonly batchIndex: number;
  readonly nowMs: number;
  /** The version of the operation's state machine that is in force at this operation. Default 1. */
  readonly version?: number;
  /** The cluster version that is in force at this operation. Default: the newest. */
  readonly clusterVersion?: number;
  readonly smId: number;
  readonly value: Uint8Array;
  /** `slot` and `move` have the same meaning as in `ExecuteContext`. */
  readonly slot?: number | undefined;
  readonly move?: 'import' | 'drop' | undefined;
}

/** Limits the number of operations in a batch of one state machine, according to how long its earlier batches took. */
interface BatchLimit {
  readonly count: number;
  begin(): void;
  end(count: number): void;
}

/** The time slice of the event loop that the replay shares with all other work of state machines. */
interface SharedSlice {
  mayWork(): boolean;
  /** Call this after each call of a state machine. */
  worked(): void;
  /** Resolves when the replay should ask `mayWork` again. */
  next(): Promise<void>;
  newBatchLimit(): BatchLimit;
}

export interface ReplayerPorts {
  readonly groupIdx: number;
  readonly time: Time;
  /**
   * The shared time slice. Without it, the replay yields to the event loop only after every `sliceCount` operations.
   */
  readonly slice?: SharedSlice;
  /** The last instance that the active state has executed. */
  availableUpTo(): number;
  /** See `LogStorage.read`. */
  read(range: {
    readonly from: number;
    readonly to: number;
    readonly bytesMax: number;
  }): Promise<readonly LogRecord[]>;
  /**
   * Returns the operations of an instance that are to be executed. The decision is the same as for the active state,
   * but uses a separate framework state. Called exactly once for each instance, in order.
   */
  open(instanceId: number, value: Uint8Array): readonly ReplayOperation[];
  machine(smId: number): StateMachine | undefined;
  /** Called when a state machine has thrown, or the log could not be read. The replay will retry. */
  stalled(error: unknown, instanceId: number): void;
}

export interface ReplayerOptions {
  readonly pageBytes: number;
  /** The maximum number of operations in one call of `executeBatchForCheckpoint`. */
  readonly batchMax: number;
  /** The number of operations after which the replay yields to the event loop. */
  readonly sliceCount: number;
  readonly retryMinMs: number;
  readonly retryMaxMs: number;
}

export const REPLAYER_DEFAULTS: ReplayerOptions = {
  pageBytes: 1024 * 1024,
  batchMax: 1000,
  sliceCount: 1000,
  retryMinMs: 100,
  retryMaxMs: 10_000,
};

/** Whether a state machine builds its checkpoints by replay. */
export const needsReplay = (machine: StateMachine): boolean =>
  machine.executeForCheckpoint !== undefined || machine.executeBatchForCheckpoint !== undefined;

interface Waiter {
  readonly instanceId: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export class Replayer {
  readonly #ports: ReplayerPorts;
  readonly #options: ReplayerOptions;
  readonly #retry: Alarm;
  /** For each state machine, the instance that its checkpoint state already contained when the replay began. */
  readonly #containedUpTo = new Map<number, number>();
  readonly #batchLimits = new Map<number, BatchLimit | undefined>();
  #instanceId: number;
  /**
   * The operations that `ports.open` has returned. They are kept here until `#choose` has filtered them without an
   * error, since an instance cannot be opened twice.
   */
  #opened: readonly ReplayOperation[] = [];
  /** The operations that `#choose` has selected for execution. */
  #operations: readonly ReplayOperation[] = [];
  #next = 0;
  #openUpTo: number;
  #waiter: Waiter | undefined;
  #isClaimed = false;
  #paused = false;
  #running = false;
  /** The promise of the latest call to a state machine, for which `stop` waits. */
  #working: Promise<unknown> = Promise.resolve();
  #stopped = false;
  #attempt = 0;

  /**
   * `instanceId` is the last instance that the framework state behind `ports.open` contains. The replay begins after
   * it.
   */
  constructor(ports: ReplayerPorts, options: Partial<ReplayerOptions>, instanceId: number) {
    this.#ports = ports;
    this.#options = { ...REPLAYER_DEFAULTS, ...options };
    this.#instanceId = instanceId;
    this.#openUpTo = instanceId;
    this.#retry = new Alarm(ports.time, () => void this.#run());
  }

  /** The last instance that the replay has completely executed. */
  get instanceId(): number {
    return this.#instanceId;
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  /**
   * Pauses the replay. No further operation starts, but one may still be running. A checkpoint that waits for the
   * replay continues to wait.
   */
  pause(): void {
    this.#paused = true;
  }

  continue(): void {
    this.#paused = false;
    void this.#run();
  }

  /** Call this when the active state has executed further instances. */
  advance(): void {
    void this.#run();
  }

  /**
   * Replays up to `instanceId` and stops there until `release`, so that a checkpoint can be made. Rejects with
   * CHECKPOINT_BUSY if another checkpoint is using the replay, INVALID_ARGUMENT if the replay is already past the
   * instance, ABORTED after `release`, and CLOSED.
   */
  runTo(instanceId: number): Promise<void> {
    const facts = { groupIdx: this.#ports.groupIdx, instanceId, replayed: this.#openUpTo };
    if (this.#isClaimed) return Promise.reject(new GaiosError('CHECKPOINT_BUSY', undefined, { facts }));
    if (this.#stopped) return Promise.reject(new GaiosError('CLOSED'));
    if (instanceId < this.#openUpTo) {
      return Promise.reject(
        new GaiosError('INVALID_ARGUMENT', 'the replay is already past this instance', { facts }),
      );
    }
    this.#isClaimed = true;
    return new Promise((resolve, reject) => {
      this.#waiter = { instanceId, resolve, reject };
      void this.#run();
    });
  }

  /** Lets the replay continue after `runTo`. Call this when the checkpoint is finished or aborted. */
  release(): void {
    this.#isClaimed = false;
    this.#waiter?.reject(new GaiosError('ABORTED'));
    this.#waiter = undefined;
    void this.#run();
  }

  /** Ends the replay for good. Resolves when no state machine is at work any more. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#retry.cancel();
    this.#waiter?.reject(new GaiosError('CLOSED'));
    this.#waiter = undefined;
    await this.#working.catch(() => {});
  }

  get #mayGoOn(): boolean {
    return !this.#stopped && !this.#paused && !this.#retry.isSet;
  }

  /**
   * The last instance that the replay may execute. The replay must not pass the instance of a checkpoint, and stands
   * still while that checkpoint is made.
   */
  get #limit(): number {
    if (this.#isClaimed) return this.#waiter?.instanceId ?? this.#instanceId;
    return this.#ports.availableUpTo();
  }

  async #run(): Promise<void> {
    if (this.#running) return;
    this.#running = true;
    try {
      while (this.#mayGoOn && (await this.#page())) await this.#execute();
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#running = false;
    }
  }

  /** Loads the next operations if necessary. Returns false if there is nothing to execute. */
  async #page(): Promise<boolean> {
    if (this.#opened.length > 0) this.#choose();
    if (this.#next < this.#operations.length) return true;
    this.#reached(this.#openUpTo);
    const to = Math.min(this.#limit, this.#ports.availableUpTo());
    if (this.#openUpTo >= to) return false;
    const from = this.#openUpTo + 1;
    const records = await this.#ports.read({ from, to, bytesMax: this.#options.pageBytes });
    if (!this.#mayGoOn) return false;
    if (records[0]?.instanceId !== from) {
      const facts = { groupIdx: this.#ports.groupIdx, instanceId: from };
      throw new GaiosError('INSTANCE_NOT_FOUND', 'the log begins after the next instance of the replay', {
        facts,
      });
    }
    this.#opened = records.flatMap(({ instanceId, value }) => {
      this.#openUpTo = instanceId;
      return this.#ports.open(instanceId, value);
    });
    this.#choose();
    return true;
  }

  /**
   * Selects the opened operations that have to be executed. If a machine's `getCheckpointInstanceId` throws, `#opened`
   * stays as it is, and this method is called again.
   */
  #choose(): void {
    this.#operations = this.#opened.filter((operation) => this.#isWanted(operation));
    this.#next = 0;
    this.#opened = [];
  }

  async #execute(): Promise<void> {
    const { slice } = this.#ports;
    let countLeft = this.#options.sliceCount;
    while (this.#next < this.#operations.length && this.#mayGoOn) {
      const first = this.#operations[this.#next];
      if (first === undefined) break;
      if (slice?.mayWork() === false) {
        await slice.next();
        continue;
      }
      const working = this.#one(first);
      slice?.worked();
      this.#working = working;
      const count = await working;
      this.#attempt = 0;
      this.#next += count;
      countLeft -= count;
      this.#instanceId = Math.max(this.#instanceId, (this.#operations[this.#next]?.instanceId ?? 1) - 1);
      if (countLeft > 0) continue;
      countLeft = this.#options.sliceCount;
      await sleep(this.#ports.time, 0);
    }
    if (this.#next >= this.#operations.length) this.#reached(this.#openUpTo);
  }

  async #one(first: ReplayOperation): Promise<number> {
    const { groupIdx } = this.#ports;
    const machine = this.#ports.machine(first.smId);
    if (machine?.executeBatchForCheckpoint === undefined) {
      await machine?.executeForCheckpoint?.(copyOf(machine, first), contextOf(groupIdx, first));
      return 1;
    }
    const limit = this.#batchLimits.get(first.smId) ?? this.#ports.slice?.newBatchLimit();
    this.#batchLimits.set(first.smId, limit);
    const operations = this.#sameMachine(
      first.smId,
      Math.min(limit?.count ?? Infinity, this.#options.batchMax),
    );
    limit?.begin();
    await machine.executeBatchForCheckpoint(
      operations.map((operation) => copyOf(machine, operation)),
      operations.map((operation) => contextOf(groupIdx, operation)),
    );
    limit?.end(operations.length);
    return operations.length;
  }

  #sameMachine(smId: number, countMax: number): readonly ReplayOperation[] {
    let end = this.#next;
    const last = Math.min(this.#operations.length, this.#next + countMax);
    while (end < last && this.#operations[end]?.smId === smId) end++;
    return this.#operations.slice(this.#next, end);
  }

  #isWanted({ smId, instanceId }: ReplayOperation): boolean {
    const machine = this.#ports.machine(smId);
    if (machine === undefined || !needsReplay(machine)) return false;
    let upTo = this.#containedUpTo.get(smId);
    if (upTo === undefined) {
      upTo = instanceOf(machine, this.#ports.groupIdx);
      this.#containedUpTo.set(smId, upTo);
    }
    return instanceId > upTo;
  }

  #reached(instanceId: number): void {
    this.#instanceId = instanceId;
    if (this.#waiter === undefined || instanceId < this.#waiter.instanceId) return;
    const { resolve } = this.#waiter;
    this.#waiter = undefined;
    resolve();
  }

  #fail(error: unknown): void {
    if (this.#stopped) return;
    this.#ports.stalled(error, this.#instanceId + 1);
    const { retryMinMs, retryMaxMs } = this.#options;
    this.#retry.in(Math.min(retryMaxMs, retryMinMs * 2 ** Math.min(this.#attempt, 20)));
    this.#attempt++;
  }
}

/**
 * Returns a copy of the operation's value. A state machine may change the value and then throw, and the retry needs the
 * original bytes.
 */
const copyOf = (machine: StateMachine, operation: ReplayOperation): Uint8Array =>
  valueFor(machine, { ...operation, value: new Uint8Array(operation.value) });
