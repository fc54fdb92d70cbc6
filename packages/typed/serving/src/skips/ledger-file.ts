/** The file `skips.json` in the data folder. It exists only once a handler could not finish on some node. */

import { createHash } from 'node:crypto';
import { GaiosError, type FileSystem } from '@gaios/sm-base';
import { type SkipRecord, SKIPS_FILE } from '@gaios/services/internal';
import { atStart, isLedger, type Ledger, type Start } from './ledger.ts';

const FORMAT = 1;
const REMEDY =
  'Replace it with the same file of another node of the cluster. If no node has one, move the file away; a replay then runs the skipped handlers again';

/** Where a node keeps the file. */
export interface LedgerFolder {
  readonly files: FileSystem;
  readonly path: string;
}

/** The ledger of this process as it is on the disk, and what the disk held at the start. */
export interface OpenLedger extends Pick<Start, 'endOf'> {
  /** The folder of the ledger's file. A node without files has none, and forgets the ledger when it stops. */
  readonly folder: LedgerFolder | undefined;
  readonly ledger: Ledger;
}

const hashOf = (ledger: unknown): string => createHash('sha256').update(JSON.stringify(ledger)).digest('hex');

export const encodeLedger = (ledger: Ledger): Uint8Array =>
  Buffer.from(`${JSON.stringify({ format: FORMAT, sha256: hashOf(ledger), ledger }, undefined, 2)}\n`);

/** @throws GaiosError STORAGE_DAMAGED, STORAGE_NEWER_FORMAT */
const decodeLedger = (bytes: Uint8Array, path: string): Ledger => {
  let file: { readonly format?: number; readonly sha256?: string; readonly ledger?: unknown } | undefined;
  try {
    file = JSON.parse(Buffer.from(bytes).toString()) as typeof file;
  } catch {}
  const facts = { path };
  if ((file?.format ?? 0) > FORMAT)
    throw new GaiosError(
      'STORAGE_NEWER_FORMAT',
      `${path} was written by a newer Gaios. If none has run here, the file is damaged. ${REMEDY}`,
      { facts },
    );
  if (isLedger(file?.ledger) && file.sha256 === hashOf(file.ledger)) return file.ledger;
  const detail = `${path} is damaged. ${REMEDY}`;
  throw new GaiosError('STORAGE_DAMAGED', detail, { facts });
};

/** @throws GaiosError STORAGE_DAMAGED, STORAGE_NEWER_FORMAT */
export const decodeSkips = (bytes: Uint8Array, path: string): readonly SkipRecord[] =>
  decodeLedger(bytes, path).skips;

const read = async ({ files, path: folder }: LedgerFolder): Promise<Ledger | undefined> => {
  const path = `${folder}/${SKIPS_FILE}`;
  const stat = await files.stat(path);
  if (stat === undefined) return undefined;
  const bytes = new Uint8Array(stat.size);
  const file = await files.open(path, 'read');
  try {
    for (let at = 0, count = 1; at < bytes.length && count > 0; at += count)
      count = await file.read(bytes.subarray(at), at);
  } finally {
    await file.close();
  }
  return decodeLedger(bytes, path);
};

/** Resolves when the ledger is durable. Rejects with STORAGE_IO, STORAGE_FULL. */
export const writeLedger = async ({ files, path: folder }: LedgerFolder, ledger: Ledger): Promise<void> => {
  const path = `${folder}/${SKIPS_FILE}`;
  const draft = `${path}.new`;
  await files.remove(draft);
  const file = await files.open(draft, 'create');
  try {
    await file.write(encodeLedger(ledger), 0);
    await file.sync();
  } finally {
    await file.close();
  }
  await files.rename(draft, path);
  await files.syncFolder(folder || '/');
};

/** Call it before any group executes. Rejects with the errors of storage. */
export const openLedger = async (folder: LedgerFolder | undefined, start: Start): Promise<OpenLedger> => {
  const stored = folder && (await read(folder));
  const ledger = atStart(stored, start);
  // Also if nothing has changed: the last process may have ended before its write was durable.
  if (folder !== undefined && (stored !== undefined || ledger.suspects.length > 0))
    await writeLedger(folder, ledger);
  return { folder, ledger, endOf: start.endOf };
};
