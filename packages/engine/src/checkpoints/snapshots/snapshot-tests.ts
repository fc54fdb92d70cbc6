/**
 * Tests the first snapshot that this process makes of each version of a `SnapshotStateMachine`, before its checkpoint
 * enters the store. If the snapshot fails, the checkpoint is discarded, so no start loads it, no peer or backup gets
 * it, and the log stays. The test loads the snapshot into a new object. It uses the running object only if a new object
 * cannot be used, and the class has a `stateHash`.
 */

import type { SnapshotTest } from '@gaios/checkpoint/internal';
import {
  GaiosError,
  type Slices,
  type SnapshotStateMachine,
  type StateContext,
  type StateMachine,
} from '@gaios/sm-base';
import { classInWords } from '../../api/machine-results.ts';
import { waitUntil } from '../../util/sleep.ts';
import { limited } from '../../util/with-timeout.ts';
import type { CheckpointedGroup, CheckpointShared } from '../types.ts';
import { RunningObjectTest } from './running-object.ts';
import {
  snapshotTesterOf,
  type SnapshotTester,
  type SnapshotVerdict,
  type WrittenSnapshot,
} from './snapshot-tester.ts';

/**
 * How long the group pauses for a test. A small snapshot is thus loaded while it still equals the present state, so a
 * load that also updates something outside its object does no harm. The test of a large snapshot continues while
 * operations go on.
 */
const HOLD_MS = 500;
/** Hashing the running object is aborted after this share of `executeSilenceMs`, since the group waits for it. */
const HASH_SHARE = 1 / 4;
/** A test is given up if it has made no progress for this many times `executeSilenceMs`. */
const SILENCES_MAX = 30;

interface Tested {
  readonly tester: SnapshotTester;
  readonly running: RunningObjectTest;
  /** The version of the machine whose snapshots need no further test. */
  doneAt?: number;
  /** Why the last test has failed, for the status. */
  failure?: string | undefined;
}

export class SnapshotTests {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #machines = new Map<StateMachine, Tested | undefined>();

  constructor(shared: CheckpointShared, group: CheckpointedGroup) {
    this.#shared = shared;
    this.#group = group;
  }

  /** Lines for the status. */
  get notices(): string[] {
    return [...this.#machines.values()].flatMap((each) => each?.failure ?? []);
  }

  /** The part of the status that names the machines whose last test has failed. */
  get status(): { readonly wrongSnapshots?: readonly number[] } {
    const smIds = [...this.#machines].flatMap(([{ smId }, each]) =>
      each?.failure === undefined ? [] : smId,
    );
    return smIds.length === 0 ? {} : { wrongSnapshots: [...new Set(smIds)] };
  }

  /** Call when the group has new machines, before they execute or load anything. */
  noteMachines(): void {
    const { machines, groupIdx } = this.#group;
    for (const machine of machines.users()) {
      if (this.#machines.has(machine)) continue;
      const tester = snapshotTesterOf(machine, groupIdx);
      this.#machines.set(
        machine,
        tester && {
          tester,
          running: new RunningObjectTest(this.#shared, this.#group, machine as SnapshotStateMachine),
        },
      );
    }
  }

  /**
   * Prepares the test of a snapshot that has just begun. `slices` are the time slices of its checkpoint. Returns
   * undefined if the snapshot needs no test.
   */
  begin(machine: StateMachine, at: StateContext, slices: Slices): SnapshotTest | undefined {
    const { executor, condition, audit } = this.#group;
    const tested = this.#machines.get(machine);
    // Test each version only once, and never on a replica that was stopped, whose checkpoint only saves its state for
    // the operator.
    if (tested === undefined || tested.doneAt === at.version || condition.now.kind !== 'trusted')
      return undefined;
    const { tester } = tested;
    const conclude = (verdict: SnapshotVerdict): void => this.#conclude(machine, tested, at, verdict);
    const hasHash = machine.stateHash !== undefined && audit.comparison.mayHash(machine.smId);
    if (tester.obstacle !== undefined && !hasHash) {
      conclude({ kind: 'impossible', why: tester.obstacle });
      return undefined;
    }
    const work = executor.beginWork();
    work.slices().hold();
    const observed = this.#observe(machine, tester, at, slices);
    const release = (): void => {
      timer.cancel();
      const end = (): void => work.end();
      observed.then(end, end);
    };
    const timer = this.#shared.clock.setTimer(HOLD_MS, release);
    observed.catch(() => {});
    const aborter = new AbortController();
    const run: SnapshotTest['run'] = async (pieces, written) => {
      const test = (): Promise<SnapshotVerdict> =>
        this.#test(tester, pieces, written, slices, aborter.signal);
      const verdict = await observed.then(() => this.#shared.examiners.take(test)).finally(release);
      const usesRunning = verdict.kind === 'impossible' && verdict.lacksMemory !== true && hasHash;
      conclude((usesRunning ? await tested.running.run(written.size, aborter.signal) : undefined) ?? verdict);
    };
    return { run, abort: () => (aborter.abort(), release()) };
  }

  async #observe(
    machine: StateMachine,
    tester: SnapshotTester,
    at: StateContext,
    slices: Slices,
  ): Promise<void> {
    const { clock, silenceMs } = this.#shared;
    const { executor, audit } = this.#group;
    // Wait for any running query, since `stateHash` must never overlap with one.
    await waitUntil(clock, () => this.#group.isStopped || !executor.isAnswering, Infinity);
    const endMs = clock.monotonicMs() + HASH_SHARE * silenceMs;
    const pause = (): Promise<void> | undefined => {
      if (clock.monotonicMs() > endMs) throw new GaiosError('ABORTED');
      return slices.pause();
    };
    await tester.observe(at, audit.comparison.mayHash(machine.smId), { pause, hold: () => () => {} });
  }

  /**
   * Runs the tester, with a limit on the time without progress. Rejects if the checkpoint is aborted, or its file
   * cannot be read. Neither means that the class is faulty.
   */
  async #test(
    tester: SnapshotTester,
    pieces: AsyncIterable<Uint8Array>,
    written: WrittenSnapshot,
    slices: Slices,
    signal: AbortSignal,
  ): Promise<SnapshotVerdict> {
    const { clock, silenceMs } = this.#shared;
    const timeoutMs = SILENCES_MAX * silenceMs;
    let heardMs = clock.monotonicMs();
    let isOver = false;
    let failure: { readonly error: unknown } | undefined;
    const pause = (): Promise<void> | undefined => ((heardMs = clock.monotonicMs()), slices.pause());
    async function* paced(): AsyncGenerator<Uint8Array> {
      try {
        for await (const piece of pieces) {
          await pause();
          yield piece;
        }
      } catch (error) {
        // After the test is over, never settle. A load that the machine did not await may still be reading, and its
        // rejection would be unhandled and end the process.
        if (isOver) await new Promise(() => {});
        failure = { error };
        throw error;
      }
    }
    if (signal.aborted) throw new GaiosError('ABORTED');
    const moreMs = (): number => heardMs + timeoutMs - clock.monotonicMs();
    const testing = tester.test(paced(), written, { pause, hold: () => () => {} });
    const verdict = await limited(clock, testing, { timeoutMs, signal, moreMs, facts: {} }).catch(
      (error: unknown): SnapshotVerdict => {
        if (error instanceof GaiosError && error.code === 'TIMEOUT')
          return { kind: 'impossible', why: 'its load does not end in a new object' };
        throw error;
      },
    );
    isOver = true;
    if (failure !== undefined) throw failure.error;
    return verdict;
  }

  /** Records and logs the verdict of a test. @throws GaiosError CHECKPOINT_FAILED if the snapshot has failed */
  #conclude(
    machine: StateMachine,
    tested: Tested,
    { version }: StateContext,
    verdict: SnapshotVerdict,
  ): void {
    const { telemetry } = this.#shared;
    const facts = { groupIdx: this.#group.groupIdx, smId: machine.smId };
    const subject = `the snapshot of ${classInWords(machine)}`;
    tested.failure = undefined;
    if (verdict.kind === 'failed') {
      tested.failure =
        `group ${facts.groupIdx} makes no checkpoint and keeps its log, because ${subject} is wrong: ${verdict.why}. ` +
        'Correct `beginSnapshot`, `loadSnapshot` or `stateHash`, and restart the node before the log fills the disk';
      throw new GaiosError('CHECKPOINT_FAILED', tested.failure, { facts, cause: verdict.thrown });
    }
    if (verdict.kind === 'empty') return;
    tested.doneAt = version;
    if (verdict.kind === 'impossible')
      telemetry.log('info', `${subject} is not tested, because ${verdict.why}`, facts);
    else if (verdict.uncompared.length > 0) {
      const detail = `${subject} does not restore some fields. If they are state, they are lost at a restart: save them, and add a stateHash`;
      telemetry.log('info', detail, { ...facts, fields: verdict.uncompared });
    }
  }
}
