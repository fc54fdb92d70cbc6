/**
 * Keeps a snapshot of each `SnapshotStateMachine` from before its first operation. A rebuild loads it if no checkpoint has the
 * machine yet. A new object would not do: the program may hold the old one, and the state may be outside the object.
 */

import { checkPiece, checkSnapshot } from '@gaios/checkpoint/internal';
import {
  GaiosError,
  isSnapshotMachine,
  type Slices,
  type Snapshot,
  type SnapshotStateMachine,
  type StateContext,
  type StateMachine,
} from '@gaios/sm-base';
import { checkLoadResult } from '@gaios/sm-base/internal';
import type { CheckpointedGroup } from '../checkpoints/types.ts';
import type { NodeContext } from '../context/node-context.ts';

/** The largest initial state that is kept. */
const BYTES_MAX = 16 * 1024 * 1024;
/** The share of `executeSilenceMs` for which the group waits for the snapshot. */
const WAIT_SHARE = 1 / 4;

export class InitialStates {
  readonly #node: NodeContext;
  readonly #group: CheckpointedGroup;
  /** By smId. */
  readonly #kept = new Map<number, { readonly pieces: readonly Uint8Array[]; readonly at: StateContext }>();

  constructor(node: NodeContext, group: CheckpointedGroup) {
    this.#node = node;
    this.#group = group;
  }

  /** Blocks the group while the snapshot is read. A machine that cannot give one runs all the same. */
  keep(machine: StateMachine, at: StateContext): void {
    if (isSnapshotMachine(machine)) void this.#keep(machine, at);
  }

  /** Gives a machine its initial state back. Resolves with false if that was not kept. */
  async load(machine: StateMachine, slices: Slices): Promise<boolean> {
    const [{ smId }, { groupIdx }] = [machine, this.#group];
    const kept = this.#kept.get(smId);
    if (kept === undefined || !isSnapshotMachine(machine)) return false;
    const result: unknown = await machine.loadCheckpoint(groupIdx, copies(kept.pieces), 0, slices, kept.at);
    checkLoadResult(result, 'loadSnapshot', { groupIdx, smId });
    return true;
  }

  /** Never rejects. */
  async #keep(machine: SnapshotStateMachine, at: StateContext): Promise<void> {
    const { clock, telemetry, options } = this.#node;
    const { executor, groupIdx } = this.#group;
    const { smId } = machine;
    const work = executor.beginWork();
    const slices = work.slices();
    slices.hold();
    let snapshot: Snapshot | undefined;
    const giveUp = (error: unknown): void => {
      const begun = snapshot;
      snapshot = undefined;
      try {
        begun?.abort();
      } catch {
        // The snapshot has failed already.
      }
      if (!work.isOver)
        telemetry.log('debug', 'the initial state of a machine is not kept', { groupIdx, smId, error });
      work.end();
    };
    const limitMs = WAIT_SHARE * options.tuning.executeSilenceMs;
    const limit = clock.setTimer(limitMs, () => giveUp(new Error('its snapshot takes too long')));
    try {
      snapshot = checkSnapshot(machine.beginSnapshot(groupIdx, slices, at));
      const pieces: Uint8Array[] = [];
      let size = 0;
      for await (const piece of snapshot.bytes) {
        // Once the work is over, operations may change what the snapshot reads.
        if (work.isOver) throw new GaiosError('ABORTED');
        if ((size += checkPiece(piece).length) > BYTES_MAX) throw new Error('its snapshot is too large');
        pieces.push(new Uint8Array(piece));
      }
      if (!work.isOver) this.#kept.set(smId, { pieces, at });
      work.end();
    } catch (error) {
      giveUp(error);
    }
    limit.cancel();
  }
}

/** The reader may keep or change the pieces. */
// oxlint-disable-next-line typescript/require-await -- a load takes an async iterable
async function* copies(pieces: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  for (const piece of pieces) yield piece.slice();
}
