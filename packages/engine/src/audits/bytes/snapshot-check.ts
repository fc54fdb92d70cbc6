/**
 * Has a `SnapshotStateMachine` load its own snapshot after a start, and compares its `stateHash` before and after that. A bug in
 * either method would otherwise show only when the log is gone. The load replaces the state of the running object, since the
 * program may hold that object. So it is made only if a hash can tell that it has done no harm.
 */

import { isSnapshotMachine, type GaiosError, type Slices, type SnapshotStateMachine } from '@gaios/sm-base';
import { isOnThread } from '../../api/machine-results.ts';
import {
  loadAgain,
  readSnapshot,
  SNAPSHOT_BYTES_MAX,
  type SnapshotInMemory,
} from '../../util/snapshot-in-memory.ts';
import type { ComparedMachine } from '../compared-machine.ts';
import type { Forks } from '../forks.ts';
import type { StateRounds } from './state-rounds.ts';
import type { AuditedCheckpoints, AuditParts } from '../types.ts';

/** How long the snapshot may take, in limits of one hash. */
const SNAPSHOT_LIMITS = 4;

interface Before {
  readonly snapshot: SnapshotInMemory;
  readonly hash: string;
}

export class SnapshotCheck {
  checkpoints: AuditedCheckpoints | undefined;
  readonly #parts: AuditParts;
  readonly #rounds: StateRounds;
  readonly #forks: Forks;

  constructor(parts: AuditParts, rounds: StateRounds, forks: Forks) {
    this.#parts = parts;
    this.#rounds = rounds;
    this.#forks = forks;
  }

  /** A group without checkpoints keeps its log, and loads no snapshot. A large one would hold up the start for seconds. */
  applies({ smId }: ComparedMachine): boolean {
    const { checkpoints } = this;
    if (checkpoints?.areOffered !== true || checkpoints.newestBytes > SNAPSHOT_BYTES_MAX) return false;
    return isSnapshotMachine(this.#parts.group.machines.get(smId)!);
  }

  /** Stops the replica if the machine fails. A load that throws stalls the group until it succeeds. Never rejects. */
  async run(compared: ComparedMachine): Promise<void> {
    const { executor, machines } = this.#parts.group;
    const machine = machines.get(compared.smId) as SnapshotStateMachine;
    let before: Before | undefined;
    let hasFailed = false;
    const load = async (slices: Slices): Promise<void> => {
      before ??= await this.#before(compared, machine);
      if (before === undefined) return;
      await loadAgain(machine, before.snapshot, executor.executedUpTo, slices);
      const [[, , , hash] = []] = await compared.wholeState();
      // If its thread has ended, the machine is about to be rebuilt.
      const isLost =
        isOnThread(machine) && (compared.hashFailure?.error as GaiosError)?.code === 'UNAVAILABLE';
      hasFailed = hash !== before.hash && !isLost;
    };
    const loaded = (): void => void (hasFailed && this.#forks.failedSnapshot(compared));
    await executor.reload(machine.smId, load, loaded).catch(() => {});
  }

  /** Returns undefined if the startup check is not possible. The machine is unchanged then. */
  async #before(compared: ComparedMachine, machine: SnapshotStateMachine): Promise<Before | undefined> {
    const { group, clock, telemetry } = this.#parts;
    const { groupIdx, executor, condition } = group;
    // A machine gives one snapshot at a time.
    if (this.checkpoints?.isMaking === true || condition.now.kind !== 'trusted') return undefined;
    try {
      const timeoutMs = SNAPSHOT_LIMITS * this.#rounds.limitMs;
      const at = { version: executor.declarationOf(machine.smId).version };
      const snapshot = await executor.inSlices((slices) =>
        readSnapshot(machine, { groupIdx, at, slices, clock, timeoutMs }),
      );
      const hash = await this.#rounds.quickHash(compared);
      return hash === undefined ? undefined : { snapshot, hash };
    } catch (error) {
      const facts = { groupIdx, smId: machine.smId, error };
      telemetry.log('info', 'a state machine starts without a check of its snapshot', facts);
      return undefined;
    }
  }
}
