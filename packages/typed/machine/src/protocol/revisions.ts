/**
 * The revisions of the rules by which a strict machine executes its entries (docs/internals/machines.md, "Revisions").
 * Old entries must replay as they ran, so a corrected rule applies only from the entry that names its revision.
 */

/** The revision that every machine gets. Revision 1 is that of Gaios 0.3.0, and is never named. */
export const REVISION = 2;

/** The newest revision. Those after `REVISION` change only SQL, so only a machine on SQLite gets them, with its next version. */
export const SQL_REVISION = 5;

/** The last revision that corrects a result. Later ones only save work. */
export const CORRECTING_REVISION = 4;

/** The revision of a header, an entry, the record of a version, or the code of a node. */
export const revisionOf = (holder: { readonly revision?: number | undefined }): number =>
  holder.revision ?? 1;
