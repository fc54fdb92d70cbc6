/** What the other packages of Gaios need of this one. Any release may change it. */

export { dataFiles } from './adapters/node-files.ts';
export { TIMEOUTS } from './base/timeouts.ts';
export { loadSnapshot } from './creation/loader.ts';
export { checkFiles, checkPiece, checkSnapshot } from './creation/machine-results.ts';
export { asBuffer, valueFor } from './creation/value-type.ts';
export type { SnapshotTest } from './creation/maker.ts';
export { impliedHolds, type LogFacts } from './retention/cleaner.ts';
export { mayDelete, type Proof } from './retention/gate.ts';
export { binding, heldFrom, HOLDERS, type Cause, type Hold, type Holds } from './retention/holds.ts';
export { backdate } from './retention/policy.ts';
export { CheckpointRemovals } from './store/removals.ts';
export { FOREIGN } from './base/names.ts';
export { SetAsideCheckpoints } from './store/set-aside.ts';
export { internalsOf, isTemporary, pinFor, withPin, type TemporaryFolder } from './store/store.ts';
export { isOfDisk } from './store/stored.ts';
export type { InternalWriterOptions } from './store/writer.ts';
export type { AdmissionPort } from './transfer/fetcher.ts';
export { hasPlace, isLarge } from './transfer/policy.ts';
export { gathered } from './base/file-io.ts';
