/** The base class for one state in memory for each key (docs/keyed-state-machine.md). */

import { decodeValue } from '@gaios/codec';
import { slotOfKey } from '@gaios/handles/internal';
import type { Schema } from '@gaios/schemas/internal';
import { CHECK_VALUE, GaiosError, inSlices, KEYED, SnapshotStateMachine } from '@gaios/sm-base';
import type { ChangesQuery, KeyedQuery, KeyedValue, KeysPage, KeysQuery, ResultOf } from '@gaios/sm-base';
import type { ExecuteContext, QueryContext, Slices, SlotPage, Snapshot, Tagged } from '@gaios/sm-base';
import { alarmsAfter, type Alarm, type AlarmQuery, type AlarmsQuery } from './alarm-queries.ts';
import { checkValue, isObject, whyInvalid } from './check.ts';
import { KeyTable, type Entry } from './key-table.ts';
import { decodeRecord, encodeRecord, joinRecords, RecordReader, STEP_BYTES } from './records.ts';
import { TableSnapshot } from './snapshot.ts';

/** What `answer` is told. */
export interface AnswerContext {
  readonly key: string;
  /** The agreed time, in ms since 1970. In `apply`, it is the same on every replica and in every replay. */
  readonly nowMs: number;
  /** The `static version` that is in force. */
  readonly version: number;
}

/** What `apply` is told. */
export interface ApplyContext extends AnswerContext {
  /** Deletes the key and its alarm when `apply` has returned. The next operation begins with `initial` again. */
  readonly deleteKey: () => void;
}

/** A page of a slot ends after this many bytes. */
const PAGE_BYTES = 128 * 1024;
/** A page of a listing has this many keys. Even the longest keys then fit into one result. */
const LISTED_KEYS_MAX = 256;
/** One operation drops this many keys of a slot that has left. Logs replay with this number, so it must never change. */
const DROPPED_KEYS_MAX = 5_000;

/** A symbol cannot collide with a member of the user's class. Unlike a `#private` field, a node can copy it to test a snapshot. */
const TABLE = Symbol('table');

/**
 * A `StateMachine` with one state in memory for each key. You write `initial`, `apply` and `answer`, and perhaps `alarmAt`.
 * Gaios writes the snapshots and the hash, and moves the keys between groups. States, operations, queries and results are
 * plain data, and each operation and query has a `type`. `Results` maps each `type` to the type of its result.
 *
 * The class may have `static groups` (default 1), `static version`, and `static schema`, which is a Standard Schema that
 * refuses a bad operation before it gets into the log.
 */
export abstract class KeyedStateMachine<
  State extends object = object,
  Operation extends Tagged = Tagged,
  Query extends Tagged = Tagged,
  Results = unknown,
> extends SnapshotStateMachine {
  /** Only a type. Handles take their types from it. */
  declare readonly '~keyed': {
    readonly operation: Operation;
    readonly query: Query;
    readonly results: Results;
  };
  override readonly [KEYED] = true;
  private [TABLE] = new KeyTable();

  /**
   * Returns the state of a key before its first operation. It also runs in a replay, so a change needs a new
   * `static version`, as a change of `apply` does.
   */
  abstract initial(context: Pick<AnswerContext, 'key' | 'version'>): State;

  /**
   * Changes the state of one key in place, and returns the caller's result. The rules of `execute` hold: it must be
   * deterministic, and a throw stalls the group. It must not be `async`.
   */
  abstract apply(
    state: State,
    operation: Operation,
    context: ApplyContext,
  ): ResultOf<Results, Operation['type']>;

  /** Answers a query, and must change nothing. For a key that does not exist, it gets the initial state. */
  abstract answer(state: State, query: Query, context: AnswerContext): ResultOf<Results, Query['type']>;

  /**
   * Returns the agreed time at which the key needs the function of `node.onAlarm`. 0 means now, and undefined or
   * Infinity means never. It must depend only on the state, and change nothing.
   */
  alarmAt?(state: State): number | undefined;

  override [CHECK_VALUE](value: Uint8Array): string | undefined | Promise<string | undefined> {
    return checkValue(value, staticsOf(this).schema);
  }

  execute(value: Uint8Array, context: ExecuteContext): unknown {
    const { instanceId, nowMs, version = 1, move } = context;
    const table = this[TABLE];
    table.hashQuietKeys();
    if (move === 'import') return importPage(table, context.slot as number, value, instanceId);
    if (move === 'drop') return dropSome(table, context.slot as number, instanceId);
    const call = decoded(value);
    // Only a caller without a keyed handle can get these results.
    const why = whyInvalid(call, 'operation');
    if (why !== undefined) return { error: why };
    const { key, operation } = call as KeyedValue<Operation>;
    const slot = slotIn(this, key, context);
    if (slot === undefined) return { error: ELSEWHERE };
    let entry = table.get(slot, key);
    if (entry === undefined) entry = table.add(slot, key, newState(this, key, version), instanceId);
    else table.touch(entry, instanceId);
    let isDeleted = false;
    const deleteKey = (): void => void (isDeleted = true);
    const result: unknown = this.apply(entry.state as State, operation, { key, nowMs, version, deleteKey });
    if (isObject(result) && typeof result['then'] === 'function')
      throw invalid('apply must not return a promise. Do asynchronous work in the function of node.onAlarm');
    if (isDeleted) table.delete(entry, instanceId);
    return result;
  }

  override query(asked: unknown, context: QueryContext): unknown {
    const table = this[TABLE];
    const { groupIdx, nowMs = 0, version = 1 } = context;
    // A query with a key is never taken for one of Gaios's own, since `authorize` may look only at its key.
    if (isObject(asked) && !('key' in asked)) {
      const own = asked as Partial<ChangesQuery & KeysQuery & AlarmsQuery & AlarmQuery>;
      if (typeof own.changedAfter === 'number')
        return own.changedAfter < this.getCheckpointInstanceId(groupIdx)
          ? undefined
          : table.changedAfter(own.changedAfter);
      if (typeof own.keysAfter === 'string' && context.slot !== undefined) {
        const keys = table.keysOf(context.slot, own.keysAfter);
        return { keys: keys.splice(0, LISTED_KEYS_MAX), hasMore: keys.length > 0 } satisfies KeysPage;
      }
      if (own.alarmsAfter !== undefined)
        return alarmsAfter(table, own.alarmsAfter, (each) => alarmOf(this, each));
      if (typeof own.alarmOf === 'string') {
        const entry = table.get(slotOfKey(own.alarmOf, staticsOf(this).groups), own.alarmOf);
        const atMs = entry === undefined ? Infinity : alarmOf(this, entry);
        return { groupIdx, atMs, nowMs, changes: entry?.changes ?? 0 } satisfies Alarm;
      }
    }
    const why = whyInvalid(asked, 'query');
    if (why !== undefined) throw invalid(why);
    const { key, query } = asked as KeyedQuery<Query>;
    const slot = slotIn(this, key, context);
    if (slot === undefined) throw invalid(ELSEWHERE);
    const state = table.get(slot, key)?.state ?? newState(this, key, version);
    return this.answer(state as State, query, { key, nowMs, version });
  }

  override exportSlot(slot: number, after: string | undefined): SlotPage | undefined {
    const records: Uint8Array[] = [];
    let [last, size] = ['', 0];
    for (last of this[TABLE].keysOf(slot, after ?? '')) {
      const record = encodeRecord(last, (this[TABLE].get(slot, last) as Entry).state);
      records.push(record);
      if ((size += record.length) >= PAGE_BYTES) break;
    }
    return size === 0 ? undefined : { bytes: joinRecords(records, true), last };
  }

  override stateHash(_groupIdx: number, slices?: Slices): Uint8Array | Promise<Uint8Array> {
    return inSlices(this[TABLE].hashInSteps(), slices);
  }

  beginSnapshot(_groupIdx: number, slices?: Slices): Snapshot {
    return new TableSnapshot(this[TABLE], slices);
  }

  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>, slices?: Slices): Promise<void> {
    const [table, reader] = [(this[TABLE] = new KeyTable()), new RecordReader()];
    const { groups } = staticsOf(this);
    let size = 0;
    for await (const piece of bytes)
      for (const record of reader.read(piece)) {
        const [key, state] = decodeRecord(record);
        table.add(slotOfKey(key, groups), key, state, 0);
        if ((size += table.hashNext(record)) < STEP_BYTES) continue;
        size = 0;
        await slices?.pause();
      }
    reader.end();
  }
}

// The default is not declared in the class, because `static groups` in a subclass would then need `override`.
Object.assign(KeyedStateMachine, { groups: 1 });

const ELSEWHERE = 'the key belongs to another slot or group. Use the handle of keyed(smId, key)';

const invalid = (detail: string): GaiosError => new GaiosError('INVALID_ARGUMENT', detail);

const staticsOf = (machine: object): { readonly groups: number; readonly schema?: Schema } =>
  machine.constructor as never;

const decoded = (value: Uint8Array): unknown => {
  try {
    return decodeValue(value);
  } catch (error) {
    if (error instanceof GaiosError) return undefined;
    throw error;
  }
};

/** The slot of a key, if the call may touch that key. A caller can name any slot or group. */
const slotIn = (machine: object, key: string, context: QueryContext): number | undefined => {
  const { groups } = staticsOf(machine);
  const slot = slotOfKey(key, groups);
  const isHere = context.slot === undefined ? slot % groups === context.groupIdx : slot === context.slot;
  return isHere ? slot : undefined;
};

/** Returns a copy, since `initial` may give all keys the same object, or parts of it. */
const newState = (machine: Pick<KeyedStateMachine, 'initial'>, key: string, version: number): object => {
  const state: unknown = machine.initial({ key, version });
  if (!isObject(state)) throw invalid('initial must return an object, which apply then changes in place');
  return decodeRecord(encodeRecord('', state))[1];
};

const alarmOf = (machine: Pick<KeyedStateMachine, 'alarmAt'>, { state }: Entry): number => {
  const atMs: unknown = machine.alarmAt?.(state) ?? Infinity;
  if (typeof atMs === 'number' && !Number.isNaN(atMs)) return atMs;
  throw invalid('alarmAt must return a time in ms since 1970, or undefined');
};

const importPage = (table: KeyTable, slot: number, page: Uint8Array, instanceId: number): void => {
  for (const record of new RecordReader().read(page)) {
    const [key, state] = decodeRecord(record);
    const present = table.get(slot, key);
    if (present !== undefined) table.delete(present, instanceId);
    table.add(slot, key, state, instanceId);
  }
};

const dropSome = (table: KeyTable, slot: number, instanceId: number): void => {
  let left = DROPPED_KEYS_MAX;
  for (const entry of table.slots.get(slot)?.values() ?? []) {
    table.delete(entry, instanceId);
    if (--left === 0) return;
  }
};
