/**
 * A cluster that an import or a repair has made is a copy, unless the operator has said that it is production (docs/backups.md,
 * "Production or a copy"). The mark is in the record of each node, and a node that joins takes it from its first peer.
 */

import { decodeRecord, encodeRecord } from './node-record.ts';

export const PURPOSES = ['production', 'copy'] as const;

/** What the operator has said that an import or a repair is for. */
export type Purpose = (typeof PURPOSES)[number];

/** The mark for a cluster whose group 0 gets this gid. Undefined: it is production. */
export const copyIdFor = (purpose: Purpose | undefined, gid: number): number | undefined =>
  purpose === 'production' ? undefined : gid;

/** The record of a node with this mark, in place of any that it had. */
export const withCopyId = (bytes: Uint8Array, copyId: number | undefined): Uint8Array => {
  const { past, ...record } = decodeRecord(bytes);
  return past?.copyId === copyId ? bytes : encodeRecord({ ...record, past: { ...past, copyId } });
};

export const promotionAdvice = (copyId: number): string =>
  `If it is meant to be production, start each node with the option \`promoteCopy: ${copyId}\` (--promote-copy ${copyId})`;
