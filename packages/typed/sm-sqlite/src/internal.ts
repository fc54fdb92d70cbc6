/** `@gaios/sm-sqlite/internal`: wiring for the other packages of Gaios. It may change in any release. */
export { SqliteMachine } from './sqlite-machine.ts';
export { querySnapshot } from './snapshot-queries.ts';
export { snapshotViews } from './snapshot-views.ts';
export { examineTypedDatabase, findUndecodable } from './typed-database.ts';
