/**
 * The base class for state machines that keep their state in memory and serialize it for checkpoints. Gaios stores,
 * sends and loads the checkpoints. A restart loads the last one and replays the log from there.
 */

import type { Slices } from './slices.ts';
import { isFailedLoad, StateMachine, type StateContext } from './state-machine.ts';

/** The number of bytes, and their SHA-256 in lower-case hex. */
export interface SnapshotDigest {
  readonly size: number;
  readonly sha256: string;
}

/** The state at one moment. Operations that are executed later do not change it. */
export interface Snapshot {
  /**
   * Read once, from start to end, in pieces of any size. If it throws, or yields anything but bytes, this checkpoint
   * fails and the last one is kept.
   */
  readonly bytes: AsyncIterable<Uint8Array>;
  /** Releases the snapshot before its end was read. Also called after `bytes` has thrown. */
  abort(): void;
  /**
   * Implement this if the bytes of a snapshot may differ between replicas with equal states. It is called after the end
   * was read. If it returns a digest, replicas compare that digest in place of the digest of `bytes`.
   */
  comparable?(): SnapshotDigest | undefined;
}

/**
 * A `StateMachine` whose state is in memory. A restart loads its last snapshot, and replays the log from there.
 *
 * ```ts
 * class Counter extends SnapshotStateMachine<number> {
 *   readonly smId = 1;
 *   #count = 0;
 *   execute(): number { return ++this.#count; }
 *   beginSnapshot(): Snapshot {
 *     const bytes = new TextEncoder().encode(String(this.#count));
 *     return { bytes: (async function* () { yield bytes; })(), abort() {} };
 *   }
 *   async loadSnapshot(_groupIdx: number, pieces: AsyncIterable<Uint8Array>): Promise<void> {
 *     const all: Uint8Array[] = [];
 *     for await (const piece of pieces) all.push(piece); // a piece may end within a character
 *     this.#count = Number(Buffer.concat(all).toString());
 *   }
 * }
 * ```
 */
export abstract class SnapshotStateMachine<R = unknown> extends StateMachine<R> {
  readonly #loaded = new Map<number, number>();

  /**
   * Called between two operations. Fixes the contents of the snapshot and returns at once, since operations continue
   * while the snapshot is read. For this, copy a small state, or use copy-on-write, or keep old versions until the
   * snapshot ends. Or let the group wait with `slices.hold()`, and read the state itself in slices. A group has one
   * snapshot at a time. If this method throws, the checkpoint fails.
   */
  abstract beginSnapshot(groupIdx: number, slices?: Slices, at?: StateContext): Snapshot;

  /**
   * Replaces the whole state by that of a snapshot. No operation or query runs in the meantime. If this method throws,
   * or returns `false` or a negative number, the load has failed. It is then called again with all bytes.
   */
  abstract loadSnapshot(
    groupIdx: number,
    bytes: AsyncIterable<Uint8Array>,
    slices?: Slices,
    at?: StateContext,
  ): void | Promise<void>;

  /** The instance of the loaded checkpoint, or 0 to replay the whole log. */
  override getCheckpointInstanceId(groupIdx: number): number {
    return this.#loaded.get(groupIdx) ?? 0;
  }

  /** Called by Gaios: loads the snapshot, whose state is that of `instanceId`. */
  loadCheckpoint(
    groupIdx: number,
    bytes: AsyncIterable<Uint8Array>,
    instanceId: number,
    slices?: Slices,
    at?: StateContext,
  ): void | Promise<void> {
    // Forget the loaded instance first, since the state belongs to no instance if loading fails halfway.
    this.#loaded.delete(groupIdx);
    const loading = this.loadSnapshot(groupIdx, bytes, slices, at);
    // Record the instance only if the load has not reported a failure. In plain JavaScript, `loadSnapshot` may return
    // anything, so its result is passed on for the caller to check.
    const note = <T>(result: T): T => {
      if (!isFailedLoad(result)) this.#loaded.set(groupIdx, instanceId);
      return result;
    };
    return typeof loading?.then === 'function' ? loading.then(note) : note(loading);
  }
}

/**
 * Whether a machine is a `SnapshotStateMachine`. It looks for the methods instead of using `instanceof`, since the
 * user's class may extend the class of another copy of this package.
 */
export const isSnapshotMachine = (machine: StateMachine): machine is SnapshotStateMachine =>
  typeof (machine as Partial<SnapshotStateMachine>).beginSnapshot === 'function' &&
  typeof (machine as Partial<SnapshotStateMachine>).loadCheckpoint === 'function';
