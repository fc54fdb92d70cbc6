/**
 * Marks a cluster as a copy. A cluster that an import or a repair has made is a copy, unless the operator has said that
 * it is production (docs/backups.md, "Production or a copy"). Each node stores the mark, `copyId`, in its node record.
 * A node that joins takes the mark from its first peer.
 */

import { decodeRecord, encodeRecord } from './node-record.ts';

export const PURPOSES = ['production', 'copy'] as const;

/** What the operator has said that an import or a repair is for. */
export type Purpose = (typeof PURPOSES)[number];

/** Returns the `copyId` for a cluster whose group 0 gets this history id, or undefined if the cluster is production. */
export const copyIdFor = (purpose: Purpose | undefined, historyId: number): number | undefined =>
  purpose === 'production' ? undefined : historyId;

/** Returns the encoded node record with this `copyId` in place of any that the record had. */
export const withCopyId = (bytes: Uint8Array, copyId: number | undefined): Uint8Array => {
  const { past, ...record } = decodeRecord(bytes);
  return past?.copyId === copyId ? bytes : encodeRecord({ ...record, past: { ...past, copyId } });
};

export const promotionAdvice = (copyId: number): string =>
  `If it is meant to be production, start each node with the option \`promoteCopy: ${copyId}\` (--promote-copy ${copyId})`;
