/** Converts rows to and from SQLite's cells, including their checksums (base/checksums.ts). */

import type { GroupMeta } from '@gaios/sm-base';
import { checksumOf } from '../base/checksums.ts';
import { damaged } from '../base/errors.ts';
import type { ExtentHead, GroupRow, JournalRow, NodeRow, SegmentRow, StoreRow } from './schema.ts';

type Cell = number | string | Uint8Array;

const noMeta: GroupMeta = {
  promised: 0,
  promisedTo: '',
  chosenUpTo: 0,
  checksum: 0,
  minChosen: 1,
  configuration: new Uint8Array(0),
};

const tags = { store: 1, group: 2, extent: 3, node: 4, journal: 5, segment: 6, pointers: 7 } as const;

export function storeChecksum(row: StoreRow): number {
  const { format, nodeId, boot, groupCount, lastCommit } = row;
  return checksumOf(tags.store, [format, nodeId, boot, groupCount, lastCommit], row.storageId);
}

/** In the order of the table's columns, without the key. */
export function storeCells(row: StoreRow): Cell[] {
  const { format, nodeId, storageId, boot, groupCount, lastCommit } = row;
  return [format, nodeId, storageId, boot, groupCount, lastCommit, storeChecksum(row)];
}

export function parseStore(cells: readonly unknown[]): StoreRow {
  const [format, nodeId, storageId, boot, groupCount, lastCommit, checksum] = cells;
  if (
    isNumber(format) &&
    isNumber(nodeId) &&
    typeof storageId === 'string' &&
    isNumber(boot) &&
    isNumber(groupCount) &&
    isNumber(lastCommit)
  ) {
    const row = { format, nodeId, storageId, boot, groupCount, lastCommit };
    if (storeChecksum(row) === checksum) return row;
  }
  throw damaged('the identity row is damaged');
}

export function nodeChecksum({ record, lastCommit }: NodeRow): number {
  return checksumOf(tags.node, [lastCommit], record);
}

/** In the order of the table's columns, without the key. */
export function nodeCells(row: NodeRow): Cell[] {
  return [row.record, row.lastCommit, nodeChecksum(row)];
}

export function parseNode(cells: readonly unknown[]): NodeRow {
  const [record, lastCommit, checksum] = cells;
  if (record instanceof Uint8Array && isNumber(lastCommit)) {
    const row = { record: new Uint8Array(record), lastCommit };
    if (nodeChecksum(row) === checksum) return row;
  }
  throw damaged('the node row is damaged');
}

function journalChecksum({ salt, ...row }: JournalRow): number {
  const { foldedCommit, nextSegment, nextPosition, segmentCount, segmentsSum, rowsSum } = row;
  const numbers = [foldedCommit, nextSegment, nextPosition, segmentCount, segmentsSum, rowsSum];
  return checksumOf(tags.journal, numbers, salt);
}

/** In the order of the table's columns, without the key. */
export function journalCells(row: JournalRow): Cell[] {
  const { salt, foldedCommit, nextSegment, nextPosition, segmentCount, segmentsSum, rowsSum } = row;
  const numbers = [foldedCommit, nextSegment, nextPosition, segmentCount, segmentsSum, rowsSum];
  return [salt, ...numbers, journalChecksum(row)];
}

export function parseJournal(cells: readonly unknown[]): JournalRow {
  const [salt, foldedCommit, nextSegment, nextPosition, segmentCount, segmentsSum, rowsSum, checksum] = cells;
  if (
    typeof salt === 'string' &&
    isNumber(foldedCommit) &&
    isNumber(nextSegment) &&
    isNumber(nextPosition) &&
    isNumber(segmentCount) &&
    isNumber(segmentsSum) &&
    isNumber(rowsSum)
  ) {
    const row = { salt, foldedCommit, nextSegment, nextPosition, segmentCount, segmentsSum, rowsSum };
    if (journalChecksum(row) === checksum) return row;
  }
  throw damaged('the journal row is damaged');
}

export function groupChecksum(row: GroupRow): number {
  const { groupIdx, extentCount, extentsSum, nextExtent, lastCommit } = row;
  const { promised, promisedTo, chosenUpTo, checksum, minChosen, configuration } = row.meta ?? noMeta;
  const hasMeta = row.meta ? 1 : 0;
  const own = [groupIdx, hasMeta, extentCount, extentsSum, nextExtent, lastCommit];
  return checksumOf(
    tags.group,
    [...own, promised, chosenUpTo, checksum, minChosen],
    promisedTo,
    configuration,
  );
}

/** In the order of the table's columns, including the key. */
export function groupCells(row: GroupRow): Cell[] {
  const { groupIdx, extentCount, extentsSum, nextExtent, lastCommit } = row;
  const { promised, promisedTo, chosenUpTo, checksum, minChosen, configuration } = row.meta ?? noMeta;
  const meta = [promised, promisedTo, chosenUpTo, checksum, minChosen, configuration];
  const own = [extentCount, extentsSum, nextExtent, lastCommit];
  return [groupIdx, row.meta ? 1 : 0, ...meta, ...own, groupChecksum(row)];
}

export function parseGroup(cells: readonly unknown[]): GroupRow {
  const [groupIdx, hasMeta, promised, promisedTo, chosenUpTo, chainChecksum, minChosen, configuration] =
    cells;
  const [extentCount, extentsSum, nextExtent, lastCommit, checksum] = cells.slice(8);
  if (
    isNumber(groupIdx) &&
    isNumber(promised) &&
    typeof promisedTo === 'string' &&
    isNumber(chosenUpTo) &&
    isNumber(chainChecksum) &&
    isNumber(minChosen) &&
    configuration instanceof Uint8Array &&
    isNumber(extentCount) &&
    isNumber(extentsSum) &&
    isNumber(nextExtent) &&
    isNumber(lastCommit)
  ) {
    const meta = { promised, promisedTo, chosenUpTo, checksum: chainChecksum, minChosen, configuration };
    const row = {
      groupIdx,
      meta: hasMeta === 1 ? meta : undefined,
      extentCount,
      extentsSum,
      nextExtent,
      lastCommit,
    };
    if (groupChecksum(row) === checksum) return row;
  }
  throw damaged('a group row is damaged', { groupIdx });
}

export function segmentChecksum({ segment, bytes, extentCount, neededBytes }: SegmentRow): number {
  return checksumOf(tags.segment, [segment, bytes, extentCount, neededBytes]);
}

/** In the order of the table's columns, including the key. */
export function segmentCells(row: SegmentRow): Cell[] {
  const { segment, bytes, extentCount, neededBytes } = row;
  return [segment, bytes, extentCount, neededBytes, segmentChecksum(row)];
}

export function parseSegment(cells: readonly unknown[]): SegmentRow {
  const [segment, bytes, extentCount, neededBytes, checksum] = cells;
  if (isNumber(segment) && isNumber(bytes) && isNumber(extentCount) && isNumber(neededBytes)) {
    const row = { segment, bytes, extentCount, neededBytes };
    if (segmentChecksum(row) === checksum) return row;
  }
  throw damaged('a segment row is damaged', { segment });
}

export function placesChecksum(pointers: Uint8Array): number {
  return checksumOf(tags.pointers, [], pointers);
}

export function extentChecksum(head: Omit<ExtentHead, 'checksum'>): number {
  const { groupIdx, number, segment, ballot, firstInstanceId, lastInstanceId, neededBytes } = head;
  const own = [groupIdx, number, segment, ballot, head.chosen ? 1 : 0, firstInstanceId, lastInstanceId];
  return checksumOf(tags.extent, [...own, neededBytes, head.placesChecksum]);
}

/** In the order of the table's columns, without the key and the value pointers. */
export function extentCells(head: ExtentHead): Cell[] {
  const { segment, ballot, firstInstanceId, lastInstanceId, neededBytes } = head;
  const own = [segment, ballot, head.chosen ? 1 : 0, firstInstanceId, lastInstanceId, neededBytes];
  return [...own, head.placesChecksum, head.checksum];
}

/** `cells`: the extent's number, followed by the cells of `extentCells`. */
export function parseExtent(groupIdx: number, cells: readonly unknown[]): ExtentHead {
  const [number, segment, ballot, chosen, firstInstanceId, lastInstanceId, neededBytes, sum, checksum] =
    cells;
  if (
    isNumber(number) &&
    isNumber(segment) &&
    isNumber(ballot) &&
    isNumber(firstInstanceId) &&
    isNumber(lastInstanceId) &&
    isNumber(neededBytes) &&
    isNumber(sum) &&
    isNumber(checksum)
  ) {
    const head = {
      groupIdx,
      number,
      segment,
      ballot,
      chosen: chosen === 1,
      firstInstanceId,
      lastInstanceId,
      neededBytes,
      placesChecksum: sum,
    };
    if (extentChecksum(head) === checksum) return { checksum, ...head };
  }
  throw damaged('an extent of the log is damaged', { groupIdx, number });
}

function isNumber(cell: unknown): cell is number {
  return typeof cell === 'number';
}
