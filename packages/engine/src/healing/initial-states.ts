/**
 * Keeps a snapshot of each `SnapshotStateMachine` from before its first operation. A rebuild loads this snapshot if no
 * checkpoint contains the machine yet. Creating a new object would not work: the program may hold a reference to the
 * old object, and the state may be outside the object.
 */

import {
  isSnapshotMachine,
  type Slices,
  type SnapshotStateMachine,
  type StateContext,
  type StateMachine,
} from '@gaios/sm-base';
import type { CheckpointedGroup } from '../checkpoints/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import { loadAgain, readSnapshot, type SnapshotInMemory } from '../util/snapshot-in-memory.ts';

/** The share of `executeSilenceMs` for which the group waits for the snapshot. */
const WAIT_SHARE = 1 / 4;

export class InitialStates {
  readonly #node: NodeContext;
  readonly #group: CheckpointedGroup;
  /** The initial snapshots, by smId. */
  readonly #kept = new Map<number, SnapshotInMemory>();

  constructor(node: NodeContext, group: CheckpointedGroup) {
    this.#node = node;
    this.#group = group;
  }

  /**
   * Takes and keeps a machine's initial snapshot, and blocks the group meanwhile. A machine that cannot give a snapshot
   * still runs.
   */
  keep(machine: StateMachine, at: StateContext): void {
    if (isSnapshotMachine(machine)) void this.#keep(machine, at);
  }

  /** Resets a machine to its initial state. Resolves with false if no snapshot of that state was kept. */
  async load(machine: StateMachine, slices: Slices): Promise<boolean> {
    const kept = this.#kept.get(machine.smId);
    if (kept === undefined || !isSnapshotMachine(machine)) return false;
    await loadAgain(machine, kept, 0, slices);
    return true;
  }

  /** Reads the machine's snapshot into memory. Never rejects. */
  async #keep(machine: SnapshotStateMachine, at: StateContext): Promise<void> {
    const { clock, telemetry, options } = this.#node;
    const { executor, groupIdx } = this.#group;
    const { smId } = machine;
    const work = executor.beginWork();
    const slices = work.slices();
    slices.hold();
    const timeoutMs = WAIT_SHARE * options.tuning.executeSilenceMs;
    try {
      this.#kept.set(smId, await readSnapshot(machine, { groupIdx, at, slices, clock, timeoutMs }));
    } catch (error) {
      telemetry.log('debug', 'the initial state of a machine is not kept', { groupIdx, smId, error });
    }
    work.end();
  }
}
