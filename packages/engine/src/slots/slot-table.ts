/**
 * The slot table of a group, which records the slots that the group owns and their moves (docs/internals/slots.md). The
 * table is computed from the log alone, never from a machine's results, which a replica may lack.
 *
 * A step is a log entry that replaces one row, provided that the row still has the revision that the proposer has read.
 * This file only applies steps. The services decide which steps to take (`slot-driver.ts`).
 */

import type { ProposalRequest } from '@gaios/core';
import {
  GaiosError,
  NO_BYTES,
  parseJson,
  type ErrorCode,
  type SlotPlace,
  type StateMachine,
} from '@gaios/sm-base';
import { SLOTS_PER_GROUP, SLOTS_SM_ID } from '@gaios/sm-base/internal';
import { keyGroupsOf } from '../api/machine-results.ts';

export interface SlotRow {
  readonly state: 'owned' | 'leaving' | 'arriving' | 'dropping' | 'gone';
  readonly epoch: number;
  /** For `leaving`, the destination. Otherwise the group that owns the slot in this epoch. */
  readonly peer: number;
  readonly revision: number;
  /** The agreed time of the last step. */
  readonly atMs: number;
  /** The group in which the slot began. It lets a tool compare tables without the machine's class. */
  readonly firstGroup?: number | undefined;
  /**
   * Set during a move: how long the slot may refuse values, and the version of the machine that the move was begun
   * with.
   */
  readonly pauseMs?: number | undefined;
  readonly version?: number | undefined;
  /** For `arriving`: the cursor after the last imported page, and whether all pages have been imported. */
  readonly after?: string | undefined;
  readonly isCopied?: boolean | undefined;
  /**
   * For `owned`: `copier` is the group that makes an early copy of the slot, while this group still executes values for
   * it. `isTouched` says that a value has been executed since that copy began.
   */
  readonly copier?: number | undefined;
  readonly isTouched?: boolean | undefined;
  /**
   * For `arriving`: the copy is an early one, made without freezing the slot. For a row that has released its slot: the
   * early copy was enough.
   */
  readonly isEarly?: boolean | undefined;
  /** For `arriving`: the slot moves together with others, and only if it is empty. */
  readonly ifEmpty?: boolean | undefined;
  /**
   * For `dropping`: a value has outdated the early copy, so the row becomes `arriving` again once that copy is dropped.
   */
  readonly copiesAgain?: boolean | undefined;
  /** The size of the pages that have arrived. */
  readonly bytes?: number | undefined;
  /** The rate limit of the copy, and how long the move still has to wait in order to keep to that limit. */
  readonly maxBytesPerSecond?: number | undefined;
  readonly waitMs?: number | undefined;
  /** The agreed times at which the move has begun, and at which the source has stopped taking values. */
  readonly beganMs?: number | undefined;
  readonly frozenMs?: number | undefined;
  /** An operator has chosen this group for the slot, so spreading the slots evenly does not move it. */
  readonly isPinned?: boolean | undefined;
  /** For `owned`: why the last move was given up before its time was over. */
  readonly failure?: { readonly code: ErrorCode; readonly message: string } | undefined;
}

export interface SlotStep {
  readonly smId: number;
  readonly slot: number;
  /**
   * The new row. Its `revision` is that of the row that it replaces. Its `atMs` is the agreed time of the step in the
   * other group that caused this step, which has no effect before that time.
   */
  readonly row: SlotRow;
  /** The operation that the machine gets if the step takes effect. */
  readonly move?: 'import' | 'drop' | undefined;
}

/**
 * Several steps in one log entry, none of which has an operation for the machine. Each step takes effect independently
 * of the others. Such an entry needs cluster version 3.
 */
export interface SlotSteps {
  readonly smId: number;
  readonly rows: readonly (readonly [slot: number, row: SlotRow])[];
}

/**
 * The rows of a group, by smId and slot. The table is immutable: each change makes a new one. A slot without a row has
 * either never been in this group, or has never left it.
 */
export type SlotTable = ReadonlyMap<number, ReadonlyMap<number, SlotRow>>;

export const NO_SLOTS: SlotTable = new Map();

/**
 * Returns why the group refuses a value or read for this place, or undefined if the group serves it. `slot-moved` is
 * final, since a slot never returns to an earlier epoch.
 */
export const slotRefusal = (
  table: SlotTable,
  smId: number,
  place: SlotPlace | undefined,
  isRead = false,
): 'slot-moved' | 'slot-required' | undefined => {
  const rows = table.get(smId);
  if (place === undefined) return rows && 'slot-required';
  const { state = 'owned', epoch = 0 } = rows?.get(place.slot) ?? {};
  const serves = state === 'owned' || (isRead && state === 'leaving');
  return serves && epoch === place.epoch ? undefined : 'slot-moved';
};

/**
 * Returns the table after a value was executed for this slot. The first value during an early copy marks the row as
 * touched, so that the slot cannot be released on the strength of that outdated copy.
 */
export const afterValue = (table: SlotTable, smId: number, slot: number, nowMs: number): SlotTable => {
  const row = table.get(smId)?.get(slot);
  if (row?.copier === undefined || row.isTouched === true) return table;
  return withRows(table, { smId, rows: [[slot, { ...row, isTouched: true }]] }, nowMs);
};

const withRows = (table: SlotTable, { smId, rows }: SlotSteps, nowMs: number): SlotTable => {
  const all = new Map(table.get(smId));
  for (const [slot, row] of rows) all.set(slot, { ...row, revision: row.revision + 1, atMs: nowMs });
  return new Map(table).set(smId, all);
};

/**
 * Validates the slot and the epoch that a caller names. Epoch 0 is valid only in the slot's first group, because the
 * table treats a missing row as "owned in epoch 0".
 * @throws GaiosError
 */
export const checkPlace = (machine: StateMachine | undefined, groupIdx: number, place: SlotPlace): void => {
  const groups = machine === undefined ? 0 : keyGroupsOf(machine);
  const { slot, epoch } = place;
  const isSlot = Number.isInteger(slot) && slot >= 0 && slot < groups * SLOTS_PER_GROUP;
  if (!isSlot || !Number.isSafeInteger(epoch) || epoch < 0 || (epoch === 0 && slot % groups !== groupIdx))
    throw new GaiosError('INVALID_ARGUMENT', `group ${groupIdx} never had slot ${slot} in epoch ${epoch}`);
};

const encode = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));
const decode = (bytes: Uint8Array): unknown => parseJson(new TextDecoder().decode(bytes));

/** Encodes a step as a proposal. The payload is the step as one line of JSON, followed by the page of data, if any. */
export const stepEntry = (step: SlotStep | SlotSteps, page: Uint8Array = NO_BYTES): ProposalRequest => ({
  smId: SLOTS_SM_ID,
  payload: Buffer.concat([encode(step), Uint8Array.of(10), page]),
});

export const pageOf = (payload: Uint8Array): Uint8Array => payload.subarray(payload.indexOf(10) + 1);

/**
 * Applies a log entry to the table, and returns the new table. Returns undefined if the entry has no effect. `step` is
 * absent for an entry with several rows.
 */
export const takeStep = (
  table: SlotTable,
  payload: Uint8Array,
  nowMs: number,
  versionOf: (smId: number) => number,
): { readonly table: SlotTable; readonly step?: SlotStep } | undefined => {
  try {
    const step = decode(payload.subarray(0, payload.indexOf(10))) as SlotStep | SlotSteps;
    const { smId } = step;
    const isVoid = (slot: number, row: SlotRow): boolean =>
      row.revision !== (table.get(smId)?.get(slot)?.revision ?? 0) || row.atMs > nowMs;
    if ('rows' in step) {
      const rows = step.rows.filter(([slot, row]) => !isVoid(slot, row));
      return rows.length === 0 ? undefined : { table: withRows(table, { smId, rows }, nowMs) };
    }
    const { slot, row } = step;
    if (isVoid(slot, row)) return undefined;
    if (step.move === 'import' && row.version !== versionOf(smId)) return undefined;
    return { step, table: withRows(table, { smId, rows: [[slot, row]] }, nowMs) };
  } catch {
    return undefined;
  }
};

/**
 * Encodes the table. The maps keep their rows in the order in which the log has added them, so all replicas get equal
 * bytes.
 */
export const encodeSlots = (table: SlotTable): Uint8Array =>
  table.size === 0 ? NO_BYTES : encode(Array.from(table, ([smId, rows]) => [smId, [...rows]]));

export const decodeSlots = (bytes: Uint8Array | undefined): SlotTable =>
  bytes === undefined
    ? NO_SLOTS
    : new Map(
        (decode(bytes) as [number, [number, SlotRow][]][]).map(([smId, rows]) => [smId, new Map(rows)]),
      );
