/**
 * Where the slots of a group's machines stand (docs/internals/slots.md). It is a function of the log alone, and never of a
 * machine's results, which a replica may lack. A step replaces one row if that still has the revision which its driver has
 * read. What the steps mean is the driver's business (services, `slot-driver.ts`).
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
  /** During a move: how long the slot may be frozen, and the machine's version. */
  readonly pauseMs?: number | undefined;
  readonly version?: number | undefined;
  /** For `arriving`: the cursor of the last page, and whether that was the last of all. */
  readonly after?: string | undefined;
  readonly isCopied?: boolean | undefined;
  /** For `owned`: the group that copies the slot while it still takes values, and whether it has taken one since. */
  readonly copier?: number | undefined;
  readonly isTouched?: boolean | undefined;
  /** For `arriving`: the copy is made before any freeze. For a row that has released its slot: such a copy was enough. */
  readonly isEarly?: boolean | undefined;
  /** For `arriving`: the slot moves together with others, and only if it is empty. */
  readonly ifEmpty?: boolean | undefined;
  /** For `dropping`: a value has outdated the early copy, so the row becomes `arriving` again. */
  readonly copiesAgain?: boolean | undefined;
  /** The size of the pages that have arrived. */
  readonly bytes?: number | undefined;
  /** The limit of the copy's rate, and the wait that the copy still owes to this limit. */
  readonly maxBytesPerSecond?: number | undefined;
  readonly waitMs?: number | undefined;
  /** The agreed times at which the move has begun, and at which the source has stopped taking values. */
  readonly beganMs?: number | undefined;
  readonly frozenMs?: number | undefined;
  /** An operator has chosen this group for the slot, so a spread leaves it here. */
  readonly isPinned?: boolean | undefined;
  /** For `owned`: why the last move was given up before its time was over. */
  readonly failure?: { readonly code: ErrorCode; readonly message: string } | undefined;
}

export interface SlotStep {
  readonly smId: number;
  readonly slot: number;
  /** It has the revision of the row that it replaces, and the time of its cause in the other group. */
  readonly row: SlotRow;
  /** The operation that the machine gets if the step takes effect. */
  readonly move?: 'import' | 'drop' | undefined;
}

/** Several steps without operations in one entry. Each takes effect by itself. It needs cluster version 3. */
export interface SlotSteps {
  readonly smId: number;
  readonly rows: readonly (readonly [slot: number, row: SlotRow])[];
}

/** By smId and slot. It is replaced, and never changed. A slot without a row has never been here, or has never left. */
export type SlotTable = ReadonlyMap<number, ReadonlyMap<number, SlotRow>>;

export const NO_SLOTS: SlotTable = new Map();

/** Why a value or read is refused. `slot-moved` is final, since a slot never returns to an epoch. */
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

/** The table after a value for this slot. The first value since an early copy has begun changes the row, so that no release can follow. */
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

/** The table takes a missing row for epoch 0, so that epoch may be named only in the slot's first group. @throws GaiosError */
export const checkPlace = (machine: StateMachine | undefined, groupIdx: number, place: SlotPlace): void => {
  const groups = machine === undefined ? 0 : keyGroupsOf(machine);
  const { slot, epoch } = place;
  const isSlot = Number.isInteger(slot) && slot >= 0 && slot < groups * SLOTS_PER_GROUP;
  if (!isSlot || !Number.isSafeInteger(epoch) || epoch < 0 || (epoch === 0 && slot % groups !== groupIdx))
    throw new GaiosError('INVALID_ARGUMENT', `group ${groupIdx} never had slot ${slot} in epoch ${epoch}`);
};

const encode = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));
const decode = (bytes: Uint8Array): unknown => parseJson(new TextDecoder().decode(bytes));

/** A line of JSON, and then the page. */
export const stepEntry = (step: SlotStep | SlotSteps, page: Uint8Array = NO_BYTES): ProposalRequest => ({
  smId: SLOTS_SM_ID,
  payload: Buffer.concat([encode(step), Uint8Array.of(10), page]),
});

export const pageOf = (payload: Uint8Array): Uint8Array => payload.subarray(payload.indexOf(10) + 1);

/** Undefined if the entry has no effect. `step` is absent for an entry with several rows. */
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

/** The order of a Map is that of the log, so equal tables have equal bytes. */
export const encodeSlots = (table: SlotTable): Uint8Array =>
  table.size === 0 ? NO_BYTES : encode(Array.from(table, ([smId, rows]) => [smId, [...rows]]));

export const decodeSlots = (bytes: Uint8Array | undefined): SlotTable =>
  bytes === undefined
    ? NO_SLOTS
    : new Map(
        (decode(bytes) as [number, [number, SlotRow][]][]).map(([smId, rows]) => [smId, new Map(rows)]),
      );
