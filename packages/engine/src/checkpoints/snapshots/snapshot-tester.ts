/**
 * Loads the snapshot of a `SnapshotStateMachine` into a new object, and compares the new object with the running one
 * (docs/state-machines.md, "The test of a snapshot"). The test runs on the machine's thread. A snapshot fails only if
 * there is proof that it is wrong.
 */

import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { getHeapStatistics } from 'node:v8';
import { checkPiece, checkSnapshot, loadSnapshot } from '@gaios/checkpoint/internal';
import {
  CONTENTS,
  isSnapshotMachine,
  printable,
  type Slices,
  type SnapshotDigest,
  type SnapshotStateMachine,
  type StateContext,
  type StateMachine,
} from '@gaios/sm-base';
import { isTyped, versionOf } from '@gaios/sm-base/internal';
import { codeOf } from './class-source.ts';
import { hasMark, isUnloaded, lacking, markEmptied, measureFields, type Measure } from './lost-fields.ts';
import { isSavedState } from './method-source.ts';
import { NewObjects } from './new-objects.ts';

/** A state takes up to this many times the size of its snapshot in memory. */
const MEMORY_FACTOR = 10;
const UNPAUSED: Slices = { pause: () => undefined, hold: () => () => {} };

/**
 * The result of a test. `why` is text that completes a sentence. It contains none of the machine's data, and nothing
 * that the machine has thrown.
 */
export type SnapshotVerdict =
  /**
   * The snapshot has passed. For a class without a hash, `uncompared` lists the fields that differ after the load,
   * which may be caches.
   */
  | { readonly kind: 'passed'; readonly uncompared: readonly string[] }
  /**
   * The test proves nothing, because the state before or after the load equals the initial state. A later snapshot has
   * to be tested.
   */
  | { readonly kind: 'empty' }
  | { readonly kind: 'impossible'; readonly why: string; readonly lacksMemory?: true }
  | { readonly kind: 'failed'; readonly why: string; readonly thrown?: string };

export interface WrittenSnapshot extends SnapshotDigest {
  readonly instanceId: number;
}

export interface SnapshotTester {
  /** Why no new object can be tested, if that is known beforehand. */
  readonly obstacle: string | undefined;
  /**
   * Records the running object's hash, or a summary of its fields. Call it while the machine is idle, and still has the
   * state of the snapshot.
   */
  observe(at: StateContext, usesHash: boolean, slices: Slices): Promise<void>;
  /** Tests the snapshot of the state that was last observed. */
  test(pieces: AsyncIterable<Uint8Array>, written: WrittenSnapshot, slices: Slices): Promise<SnapshotVerdict>;
}

/** The key under which the stand-in for a machine on a thread offers the tester of the real machine. */
export const SNAPSHOT_TESTER: unique symbol = Symbol('snapshotTester');

/**
 * The `NewObjects` of each machine. They are cached because a machine may serve several groups, and only the first
 * group sees it in its initial state.
 */
const NEW_OBJECTS = new WeakMap<object, NewObjects>();

/**
 * Returns the tester for a machine's snapshots. Call before the machine executes or loads anything. Typed machines have
 * no tester, since Gaios itself writes their snapshots.
 */
export const snapshotTesterOf = (machine: StateMachine, groupIdx: number): SnapshotTester | undefined => {
  if (!isSnapshotMachine(machine) || isTyped(machine) || CONTENTS in machine) return undefined;
  if (SNAPSHOT_TESTER in machine) return machine[SNAPSHOT_TESTER] as SnapshotTester;
  const objects = NEW_OBJECTS.get(machine) ?? new NewObjects(machine);
  NEW_OBJECTS.set(machine, objects);
  return new LocalTester(machine, groupIdx, objects);
};

const impossible = (why: string): SnapshotVerdict => ({ kind: 'impossible', why });

const lacksData = ({ path }: Measure, cause = ''): SnapshotVerdict => ({
  kind: 'failed',
  why: `a new object that has loaded the snapshot lacks data in the field \`${printable(path[0]!)}\`${cause} (if that data is no state, add a stateHash without it)`,
});

const hasRoomFor = (snapshotBytes: number): boolean => {
  const {
    used_heap_size: used,
    total_available_size: available,
    external_memory: external,
  } = getHeapStatistics();
  const needed = Math.min(MEMORY_FACTOR * snapshotBytes, used + external + 2 * snapshotBytes);
  return needed < Math.min(available, process.availableMemory());
};

class LocalTester implements SnapshotTester {
  readonly #machine: SnapshotStateMachine;
  readonly #groupIdx: number;
  readonly #objects: NewObjects;
  /**
   * The digest of a new object's snapshot, taken at the start. If a later new object gives a different snapshot, it
   * shares state with the running object.
   */
  readonly #initial: Promise<SnapshotDigest | undefined> | undefined;
  #at: StateContext = { version: 1 };
  #hash: string | undefined;
  #fields: readonly Measure[] = [];

  constructor(machine: SnapshotStateMachine, groupIdx: number, objects: NewObjects) {
    this.#machine = machine;
    this.#groupIdx = groupIdx;
    this.#objects = objects;
    if (objects.obstacle === undefined) this.#initial = this.#snapshotOfNew(UNPAUSED);
  }

  get obstacle(): string | undefined {
    return this.#objects.obstacle;
  }

  async observe(at: StateContext, usesHash: boolean, slices: Slices): Promise<void> {
    if (this.obstacle !== undefined) return;
    this.#at = at;
    this.#hash = usesHash ? await this.#hashOf(this.#machine, slices).catch(() => undefined) : undefined;
    this.#fields = this.#hash === undefined ? measureFields(this.#machine) : [];
  }

  async test(
    pieces: AsyncIterable<Uint8Array>,
    written: WrittenSnapshot,
    slices: Slices,
  ): Promise<SnapshotVerdict> {
    if (!hasRoomFor(written.size))
      return { kind: 'impossible', why: 'the process has no memory for a second state', lacksMemory: true };
    if (this.obstacle !== undefined) return impossible(this.obstacle);
    const [initial, present] = [await this.#initial, await this.#snapshotOfNew(slices)];
    if (initial === undefined || present === undefined) return impossible('a new object gives no snapshot');
    // Skip the test if new objects share state with the running one, since the load would overwrite that state with the
    // checkpoint's.
    if (present.sha256 !== initial.sha256)
      return impossible('new objects give different snapshots, so they may share state with the running one');
    const made = this.#objects.make();
    if (written.sha256 === initial.sha256 && (await this.#isLikeRunning(made, slices))) {
      // If `stateHash` never uses `this`, the state is outside the object. A new object then has the same hash anyway,
      // so the snapshot may only seem to be empty.
      const isOutside =
        this.#hash !== undefined && !/\b(?:this|super)\b/.test(codeOf(Reflect.get(made, 'stateHash')));
      return isOutside ? impossible('its state is outside the object') : { kind: 'empty' };
    }
    const verdict = await this.#load(made, pieces, written, slices).catch(
      (error: unknown): SnapshotVerdict =>
        this.#objects.hasLateField
          ? impossible('its load throws in a new object, which lacks a field that was set after the start')
          : {
              kind: 'failed',
              why: 'a new object throws when it loads the snapshot, or right afterwards',
              thrown: String(error),
            },
    );
    if (verdict.kind === 'failed' && this.#objects.hasUsedStub)
      return impossible('its snapshots need a function or an object that Gaios cannot copy');
    return verdict.kind === 'passed' && written.sha256 === initial.sha256 ? { kind: 'empty' } : verdict;
  }

  async #isLikeRunning(made: SnapshotStateMachine, slices: Slices): Promise<boolean> {
    if (this.#hash !== undefined)
      return this.#hash === (await this.#hashOf(made, slices).catch(() => undefined));
    return !lacking(this.#fields, [], made).some(({ isMapOrSet }) => isMapOrSet);
  }

  /**
   * Loads the snapshot into a new object, and compares the result with the running object. Rejects with what the new
   * object throws.
   */
  async #load(
    made: SnapshotStateMachine,
    pieces: AsyncIterable<Uint8Array>,
    written: WrittenSnapshot,
    slices: Slices,
  ): Promise<SnapshotVerdict> {
    const initial = measureFields(made);
    await this.#loadInto(made, pieces, written, slices);
    if (this.#hash !== undefined) {
      if (this.#hash === (await this.#hashOf(made, slices))) return { kind: 'passed', uncompared: [] };
      return { kind: 'failed', why: 'a new object that has loaded the snapshot has another stateHash' };
    }
    return this.#judge(made, lacking(this.#fields, initial, made), written, slices);
  }

  /**
   * Judges a class without a hash by saving and loading a second time. A correct load may drop a cache, a header or
   * tombstones that the snapshot has. But it drops nothing more the second time, and does not try to restore the
   * cache's entries from the snapshot.
   */
  async #judge(
    loaded: SnapshotStateMachine,
    lacks: readonly Measure[],
    written: WrittenSnapshot,
    slices: Slices,
  ): Promise<SnapshotVerdict> {
    const passed = { kind: 'passed', uncompared: [...new Set(lacks.map(({ path }) => path[0]!))] } as const;
    const unloaded = lacks.find(
      (each) => isUnloaded(loaded, each) && isSavedState(this.#objects.classes, each.path[0]!),
    );
    const marked = markEmptied(loaded, lacks);
    const pieces: Uint8Array[] = [];
    const second = await this.#snapshotOf(loaded, this.#at, slices, pieces);
    if (second.sha256 === written.sha256) return passed;
    const cause = ', since JSON.stringify writes no entries of a Map or Set';
    if (unloaded !== undefined) return lacksData(unloaded, marked.includes(unloaded) ? cause : '');
    if ((marked.length === 0 && second.size >= written.size) || !hasRoomFor(second.size)) return passed;
    const reloaded = this.#objects.make();
    await this.#loadInto(reloaded, Readable.from(pieces), { ...written, ...second }, slices);
    const stringified = marked.find((each) => hasMark(reloaded, each));
    if (stringified !== undefined) return lacksData(stringified, cause);
    const third = await this.#snapshotOf(reloaded, this.#at, slices);
    // Compare the sizes only if no collection was marked, since a mark makes the second snapshot larger.
    if (marked.length === 0 && third.size < second.size)
      return { kind: 'failed', why: 'each load into a new object loses more of the state' };
    return third.sha256 === (await this.#initial)?.sha256 ? { kind: 'empty' } : passed;
  }

  async #loadInto(
    machine: SnapshotStateMachine,
    pieces: AsyncIterable<Uint8Array>,
    { instanceId, size }: WrittenSnapshot,
    slices: Slices,
  ): Promise<void> {
    await loadSnapshot(machine, pieces, { groupIdx: this.#groupIdx, instanceId, size, slices, at: this.#at });
  }

  /** Returns the machine's `stateHash` in hex, or undefined if the machine has no such method, or returns no hash. */
  async #hashOf(machine: SnapshotStateMachine, slices: Slices): Promise<string | undefined> {
    const hash: unknown = await machine.stateHash?.(this.#groupIdx, slices, this.#at);
    if (typeof hash === 'string') return Buffer.from(hash).toString('hex');
    return ArrayBuffer.isView(hash)
      ? Buffer.from(hash.buffer, hash.byteOffset, hash.byteLength).toString('hex')
      : undefined;
  }

  /** Returns the digest of a new object's snapshot, or undefined if that fails. Never rejects. */
  async #snapshotOfNew(slices: Slices): Promise<SnapshotDigest | undefined> {
    try {
      return await this.#snapshotOf(this.#objects.make(), { version: versionOf(this.#machine) }, slices);
    } catch {
      return undefined;
    }
  }

  /** Takes a snapshot, and returns its size and hash. If `kept` is given, the bytes are appended to it. */
  async #snapshotOf(
    machine: SnapshotStateMachine,
    at: StateContext,
    slices: Slices,
    kept?: Uint8Array[],
  ): Promise<SnapshotDigest> {
    const hash = createHash('sha256');
    let size = 0;
    for await (const piece of checkSnapshot(machine.beginSnapshot(this.#groupIdx, slices, at)).bytes) {
      hash.update(checkPiece(piece));
      size += piece.length;
      kept?.push(Buffer.from(piece));
    }
    return { size, sha256: hash.digest('hex') };
  }
}
