/**
 * The record by which a leader states in the log that it leads, and its encoding. The record contains the leader's
 * ballot. So if a later leader proposes the same bytes again under its own ballot, the record still names the leader
 * that created it.
 *
 *     version u8 = 1 | nodeId u16 | boot u32 | ballot f64 | reign f64 | leaseMs f64 | timeMs f64 | isTimed u8
 *
 * All fields are little-endian. Gaios 0.11.0 neither writes nor reads the last two fields. Later versions may append
 * fields, which are ignored here.
 */

import { GaiosError } from '@gaios/sm-base';
import type { Ballot } from '@gaios/core';

export interface MasterRecord {
  readonly nodeId: number;
  /** Together with `nodeId`, identifies the process. */
  readonly boot: number;
  /** The ballot at which the node led when it created this record. */
  readonly ballot: Ballot;
  /**
   * The ballot at which the leader's uninterrupted term began. It is below `ballot` if the leader held the lease and
   * had to raise its ballot above the promise of a voter.
   */
  readonly reign: Ballot;
  /** The longest time for which the leader relies on the support of each voter. */
  readonly leaseMs: number;
  /**
   * The leader's wall clock, in ms since 1970. The record carries its own time, because its instance may have no agreed
   * time.
   */
  readonly timeMs?: number;
  /**
   * Asks that the master's version be derived from `timeMs` and not from the instance. It is set if the group may have
   * lost a part of its history, so that instance ids may be used twice.
   */
  readonly isTimed?: boolean;
}

const VERSION = 1;
const UNTIMED_BYTES = 31;
const RECORD_BYTES = 40;

export const encodeMasterRecord = (record: MasterRecord): Uint8Array => {
  const { nodeId, boot, ballot, reign, leaseMs, timeMs, isTimed } = record;
  const bytes = new Uint8Array(timeMs === undefined ? UNTIMED_BYTES : RECORD_BYTES);
  const view = new DataView(bytes.buffer);
  view.setUint8(0, VERSION);
  view.setUint16(1, nodeId, true);
  view.setUint32(3, boot, true);
  view.setFloat64(7, ballot, true);
  view.setFloat64(15, reign, true);
  view.setFloat64(23, leaseMs, true);
  if (timeMs === undefined) return bytes;
  view.setFloat64(31, timeMs, true);
  view.setUint8(39, Number(isTimed === true));
  return bytes;
};

/** @throws GaiosError STORAGE_DAMAGED */
export const decodeMasterRecord = (bytes: Uint8Array): MasterRecord => {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (bytes.length < UNTIMED_BYTES || view.getUint8(0) !== VERSION) throw notARecord(bytes.length);
  const record = {
    nodeId: view.getUint16(1, true),
    boot: view.getUint32(3, true),
    ballot: view.getFloat64(7, true),
    reign: view.getFloat64(15, true),
    leaseMs: view.getFloat64(23, true),
  };
  const isSound =
    Number.isSafeInteger(record.ballot) &&
    Number.isSafeInteger(record.reign) &&
    record.reign <= record.ballot;
  if (!isSound) throw notARecord(bytes.length);
  const timeMs = bytes.length < RECORD_BYTES ? NaN : view.getFloat64(31, true);
  return Number.isSafeInteger(timeMs) ? { ...record, timeMs, isTimed: view.getUint8(39) === 1 } : record;
};

const notARecord = (length: number): GaiosError =>
  new GaiosError('STORAGE_DAMAGED', 'not a record of a master', { facts: { bytes: length } });
