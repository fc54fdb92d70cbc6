/** `Machine`, the base of `StrictMachine`: it keeps a state in memory, and gives its entries to a replica. */

import {
  CONTENTS,
  GaiosError,
  SnapshotStateMachine,
  type ExecuteContext,
  type QueryContext,
} from '@gaios/sm-base';
import type { Contents, Slices, Snapshot } from '@gaios/sm-base';
import { hashState } from './hashes/state.ts';
import { legacyVersionOf, migratedState } from './memory/replay/migration.ts';
import { adaptSnapshot } from './memory/adapt.ts';
import { MemoryStore } from './memory/memory-store.ts';
import { hasShortWrite, isProneToShortWrite, SHORT_WRITE_BYTES_MIN } from './memory/short-writes.ts';
import { hashSnapshot, readSnapshot, writeSnapshot, type SnapshotContents } from './memory/snapshot.ts';
import { unguarded } from './memory/state-field.ts';
import { StateWalk } from './memory/state-walk.ts';
import { STRICT } from './protocol/classes.ts';
import type {
  AnyMachine,
  CommandContext,
  DefineCallable,
  DefineView,
  ViewContext,
} from './protocol/members.ts';
import type { MachineEffect, MachineTimer, TimerHandler } from './protocol/members.ts';
import type { MachineLimits } from './replica/limits.ts';
import { defineCommand, defineView } from './replica/members.ts';
import { MachineReplica, REPLICA } from './replica/replica.ts';

/**
 * The class of Gaios 0.2.0 for a state in memory. A node takes it only as the `static previous` of a typed machine, where it
 * replays its old entries (CHANGELOG.md, "Classes of 0.2.0").
 */
export abstract class Machine<Event = never> extends SnapshotStateMachine implements AnyMachine<Event> {
  /**
   * The data of the machine. Gaios saves nothing else, so a command that changes another field fails. It must be plain data, and must
   * share no object with anything outside the machine.
   */
  abstract state: unknown;
  /** That of the class. */
  readonly smId: number;
  declare readonly '~event': Event;

  /**
   * Defines a change of the state. The handler runs on every replica, so it must depend only on the state, its argument
   * and `at`. If it throws, the group stalls; to refuse a call, return `reject(code)`, which undoes nothing.
   */
  protected readonly command: DefineCallable<CommandContext> = defineCommand;
  /** Defines a linearizable read. The handler must change nothing. If it throws, only its caller fails. */
  protected readonly view: DefineView<ViewContext> = defineView;

  readonly #replica: MachineReplica;
  #store = new MemoryStore();
  /** An operation threw after it may have changed the state, which no retry can undo. */
  #failure: { readonly error: unknown } | undefined;

  /** @throws GaiosError INVALID_ARGUMENT if the static members are missing or invalid */
  constructor() {
    super();
    if (!(STRICT in this)) legacyVersionOf(this.constructor);
    this.#replica = new MachineReplica({
      machine: this,
      base: Machine.prototype,
      read: (_, body) => body(this.#soundStore()),
    });
    this.smId = this.#replica.smId;
  }

  /** Defines a kind of timer. The handler runs as that of a command does, with the payload that was given to `set`. */
  protected timer<Payload = undefined>(handler: TimerHandler<Payload>): MachineTimer<Payload> {
    return this.#replica.definition.timer(handler);
  }

  /** Defines a kind of work outside the machine, which `node.perform` does. */
  protected effect<Payload = undefined>(): MachineEffect<Payload> {
    return this.#replica.definition.effect();
  }

  /** Sends an event to those who `watch` the machine. Call it in any handler but a view. */
  protected emit(event: Event): void {
    this.#replica.definition.emit(event);
  }

  /** Changes limits of sessions, feed and outbox. Use it in commands and timers only. */
  protected setLimits(limits: Partial<MachineLimits>): void {
    this.#replica.definition.setLimits(limits);
  }

  // What Gaios calls

  [REPLICA](): MachineReplica {
    return this.#replica;
  }

  [CONTENTS](): Contents {
    return {
      present: () => hashState(this.#contents().state),
      inBackground: (slices) => {
        const { state } = this.#contents();
        const walk = this.#walk(slices);
        return walk.finish(hashState(state, walk.pin));
      },
      hasShortWrite: async (pieces, slices) => {
        const isFound = await hasShortWrite(pieces, slices);
        // The hashes in the log may be those of a process that has loaded this snapshot.
        this.#replica.isProneToShortWrites ||= isFound;
        return isFound;
      },
    };
  }

  override execute(
    value: Uint8Array,
    { groupIdx, nowMs, instanceId, batchIndex, clusterVersion }: ExecuteContext,
  ): unknown {
    if (this.#failure !== undefined) throw this.#failure.error;
    this.#replica.serve(groupIdx);
    try {
      return this.#replica.execute(this.#store, value, nowMs, instanceId, batchIndex, clusterVersion);
    } catch (error) {
      if (!this.#replica.skipping.isStall(error)) this.#failure = { error };
      throw error;
    }
  }

  override query(query: unknown, { groupIdx }: QueryContext): unknown {
    return this.#replica.view(groupIdx, query);
  }

  override getCheckpointInstanceId(groupIdx: number): number {
    this.#replica.serve(groupIdx);
    return super.getCheckpointInstanceId(groupIdx);
  }

  override beginSnapshot(_groupIdx?: number, slices?: Slices): Snapshot {
    return writeSnapshot(this.#contents(), this.#walk(slices));
  }

  override async loadSnapshot(
    _groupIdx: number,
    pieces: AsyncIterable<Uint8Array>,
    slices?: Slices,
  ): Promise<void> {
    const { name, adapted } = this.#replica;
    let isProne = false;
    const contents = await readSnapshot(name, pieces, slices, (text, end) => {
      isProne ||= end >= SHORT_WRITE_BYTES_MIN && isProneToShortWrite(text);
    });
    this.#replica.isProneToShortWrites ||= isProne;
    this.#adopt(adapted === undefined ? contents : adaptSnapshot(contents, this.#replica, adapted));
  }

  override stateHash(groupIdx?: number): Uint8Array;
  override stateHash(groupIdx: number, slices?: Slices): Uint8Array | Promise<Uint8Array>;
  override stateHash(_groupIdx?: number, slices?: Slices): Uint8Array | Promise<Uint8Array> {
    return hashSnapshot(this.#contents(), this.#walk(slices));
  }

  #walk(slices: Slices | undefined): StateWalk {
    const inForce = this.#replica.versions.inForce(this.#store, this.#store.readHeader());
    return new StateWalk(inForce?.machine as Machine | undefined, slices);
  }

  /** The state is in the object of the version that is in force. A new strict machine has neither. */
  #contents(): SnapshotContents {
    const store = this.#soundStore();
    const inForce = this.#replica.versions.inForce(store, store.readHeader());
    const state = inForce && unguarded(inForce.machine as Machine).state;
    return { version: inForce?.version ?? 0, state, store };
  }

  /** @throws GaiosError if this process has no class for the contents, and what `migrate` throws */
  #adopt(contents: SnapshotContents): void {
    const { store, version, state } = contents;
    const inForce = this.#replica.versions.inForce(store, store.readHeader());
    const machine = inForce?.machine as Machine | undefined;
    if (machine !== undefined && version > 0)
      unguarded(machine).state =
        inForce?.isStrict === true ? state : migratedState(machine.constructor, contents);
    this.#store = store;
    this.#failure = undefined;
    this.#replica.replaced();
  }

  #soundStore(): MemoryStore {
    const { heldBy } = this.#replica.skipping;
    if (heldBy !== undefined)
      throw new GaiosError('GROUP_STALLED', heldBy.message, { facts: { smId: this.smId }, cause: heldBy });
    if (this.#failure === undefined) return this.#store;
    const { error } = this.#failure;
    const detail = `the machine serves nothing until it is restarted: ${(error as Error).message}`;
    throw new GaiosError('GROUP_STALLED', detail, { facts: { smId: this.smId }, cause: error });
  }
}
