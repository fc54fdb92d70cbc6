/**
 * Tests the snapshots of a class of which no new object can be made. The running object itself loads a snapshot of its
 * present state, and must have the same `stateHash` afterwards. If the hash differs, the machine is not used until a
 * rebuild has restored the original hash.
 */

import { GaiosError, type Slices, type SnapshotStateMachine, type StateContext } from '@gaios/sm-base';
import { checkpointInstanceOf, checkStateHash, classInWords, isOnThread } from '../../api/machine-results.ts';
import type { Spoiled } from '../../execution/types.ts';
import { waitUntil } from '../../util/sleep.ts';
import {
  loadAgain,
  readSnapshot,
  SNAPSHOT_BYTES_MAX,
  type SnapshotInMemory,
} from '../../util/snapshot-in-memory.ts';
import { limited } from '../../util/with-timeout.ts';
import type { CheckpointedGroup, CheckpointShared } from '../types.ts';
import type { SnapshotVerdict } from './snapshot-tester.ts';

/** The share of `executeSilenceMs` that the hash and the snapshot may take together. */
const READING_SHARE = 1 / 4;
/** The state may have grown by this factor since its checkpoint began. */
const GROWTH_MAX = 2;

interface Before {
  readonly hash: string;
  readonly snapshot: SnapshotInMemory;
  /** The machine's `getCheckpointInstanceId` before the test. The test must leave this value unchanged. */
  readonly instanceId: number;
}

export class RunningObjectTest {
  /**
   * The failed verdict, once a load has changed the hash. It is reused, since another test would only cost another
   * rebuild.
   */
  #proof: SnapshotVerdict | undefined;
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #machine: SnapshotStateMachine;

  constructor(shared: CheckpointShared, group: CheckpointedGroup, machine: SnapshotStateMachine) {
    this.#shared = shared;
    this.#group = group;
    this.#machine = machine;
  }

  /**
   * Runs the test. Call when no snapshot is being read. `size` is the size of the last snapshot. Resolves with
   * undefined if the machine gives no hash or no snapshot in time. A rejection does not mean that the class is faulty.
   * `signal` cannot stop a load that has begun.
   */
  async run(size: number, signal: AbortSignal): Promise<SnapshotVerdict | undefined> {
    if (this.#proof !== undefined) return this.#proof;
    const { clock, silenceMs } = this.#shared;
    const { executor } = this.#group;
    const work = executor.beginWork();
    const hold = (): void => void work.slices().hold();
    // Wait without a real time limit, since the executor already reports an operation or a load that does not end.
    const limits = { timeoutMs: silenceMs, moreMs: () => silenceMs, signal, facts: {} };
    try {
      // Block the group at once if it is between two instances. The checkpoint itself may be keeping it there, and
      // `executor.between` would then not run its callback.
      if (executor.isBetween) hold();
      else await limited(clock, executor.between(hold), limits);
      await waitUntil(clock, () => signal.aborted || !executor.isAnswering, silenceMs);
      if (signal.aborted || !executor.mayTry) throw new GaiosError('ABORTED');
      const testing = this.#test(size);
      executor.tryOut(
        this.#machine,
        testing.then(
          (tested) => tested?.spoiled,
          () => undefined,
        ),
      );
      work.end();
      return (await limited(clock, testing, limits))?.verdict;
    } finally {
      work.end();
    }
  }

  /**
   * Loads the snapshot and compares the hashes. Rejects only if the group has stopped or the machine's thread has
   * ended. In both cases, no state is left that could be used by mistake.
   */
  async #test(size: number): Promise<{ verdict: SnapshotVerdict; spoiled?: Spoiled } | undefined> {
    const before = await this.#before(size).catch((error: unknown) => this.#rethrowLoss(error));
    if (before === undefined) return undefined;
    let verdict: SnapshotVerdict;
    try {
      if (await this.#loadsAlike(before)) return { verdict: { kind: 'passed', uncompared: [] } };
      const why = 'the running object has another stateHash after it has loaded the snapshot';
      verdict = this.#proof = { kind: 'failed', why };
    } catch (error) {
      this.#rethrowLoss(error);
      const why = 'the running object throws when it loads the snapshot, or right afterwards';
      verdict = { kind: 'failed', why, thrown: String(error) };
    }
    return { verdict, spoiled: this.#spoiled(before) };
  }

  #rethrowLoss(error: unknown): undefined {
    const hasEnded = isOnThread(this.#machine) && error instanceof GaiosError && error.code === 'UNAVAILABLE';
    if (hasEnded || this.#group.isStopped) throw new GaiosError('ABORTED', undefined, { cause: error });
    return undefined;
  }

  async #before(size: number): Promise<Before> {
    const { clock, silenceMs } = this.#shared;
    const { executor, groupIdx } = this.#group;
    const at = { version: executor.declarationOf(this.#machine.smId).version };
    const endMs = clock.monotonicMs() + READING_SHARE * silenceMs;
    const hash = await executor.inSlices((slices) => {
      const pause = (): Promise<void> | undefined => {
        if (clock.monotonicMs() > endMs) throw new GaiosError('TIMEOUT');
        return slices.pause();
      };
      return this.#hash(at, { ...slices, pause });
    });
    const timeoutMs = Math.max(1, endMs - clock.monotonicMs());
    const bytesMax = Math.max(SNAPSHOT_BYTES_MAX, GROWTH_MAX * size);
    const snapshot = await executor.inSlices((slices) =>
      readSnapshot(this.#machine, { groupIdx, at, slices, clock, timeoutMs, bytesMax }),
    );
    return { hash, snapshot, instanceId: checkpointInstanceOf(this.#machine, groupIdx) };
  }

  async #hash(at: StateContext, slices: Slices): Promise<string> {
    const { groupIdx } = this.#group;
    const hash = await this.#machine.stateHash?.(groupIdx, slices, at);
    return Buffer.from(checkStateHash(hash, { groupIdx, smId: this.#machine.smId })).toString('hex');
  }

  async #isAlike({ hash, snapshot }: Before): Promise<boolean> {
    return hash === (await this.#group.executor.inSlices((slices) => this.#hash(snapshot.at, slices)));
  }

  async #loadsAlike(before: Before): Promise<boolean> {
    const { snapshot, instanceId } = before;
    await this.#group.executor.inSlices((slices) => loadAgain(this.#machine, snapshot, instanceId, slices));
    return this.#isAlike(before);
  }

  /**
   * Describes how to repair the machine after a failed test. A rebuild also begins by loading a snapshot, so only the
   * hash can show whether it has restored the state.
   */
  #spoiled(before: Before): Spoiled {
    let isInVain = false;
    const repair: Spoiled['repair'] = async (rebuild) => {
      if (isInVain) return false;
      // If the load threw, try it once more before a rebuild, since a correct load may fail for a temporary reason.
      if (this.#proof === undefined && (await this.#loadsAlike(before).catch(() => false))) return true;
      if (!(await rebuild())) return false;
      isInVain = !(await this.#isAlike(before));
      return !isInVain;
    };
    const detail =
      `${classInWords(this.#machine)} has failed the test of its snapshot, and lacks its state until it is rebuilt. The log has all data. ` +
      'If this lasts, correct `beginSnapshot`, `loadSnapshot` or `stateHash`, and restart the node';
    return { error: new GaiosError('CHECKPOINT_FAILED', detail), repair };
  }
}
