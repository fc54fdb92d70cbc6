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
export const stepEntry = (step: SlotStep, page: Uint8Array = NO_BYTES): ProposalRequest => ({
  smId: SLOTS_SM_ID,
  payload: Buffer.concat([encode(step), Uint8Array.of(10), page]),
});

export const pageOf = (payload: Uint8Array): Uint8Array => payload.subarray(payload.indexOf(10) + 1);

/** Undefined if the step has no effect. */
export const takeStep = (
  table: SlotTable,
  payload: Uint8Array,
  nowMs: number,
  versionOf: (smId: number) => number,
): { readonly table: SlotTable; readonly step: SlotStep } | undefined => {
  try {
    const step = decode(payload.subarray(0, payload.indexOf(10))) as SlotStep;
    const { smId, slot, row } = step;
    if (row.revision !== (table.get(smId)?.get(slot)?.revision ?? 0) || row.atMs > nowMs) return undefined;
    if (step.move === 'import' && row.version !== versionOf(smId)) return undefined;
    const rows = new Map(table.get(smId)).set(slot, { ...row, revision: row.revision + 1, atMs: nowMs });
    return { step, table: new Map(table).set(smId, rows) };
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
