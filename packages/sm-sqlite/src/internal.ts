/** `@gaios/sm-sqlite/internal`: wiring for the other packages of Gaios. It may change in any release. */
export { examineDatabase } from './checkpoints/examine.ts';
export { querySnapshot } from './snapshot-queries.ts';
export { snapshotViews } from './snapshot-views.ts';
