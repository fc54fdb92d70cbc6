/** `@gaios/machine/internal`: wiring for the other packages of Gaios. It may change in any release. */
export type { CalledMachine, CallRule, CallRules } from './call-rules.ts';
export { Machine } from './machine.ts';
export { kindOf, partsOf, rewriteEntry } from './protocol/entry.ts';
export { API_LEVEL, featuresOf, revisionAtLevel, type Features } from './protocol/features.ts';
export { CORRECTING_REVISION, REVISION, revisionOf, SQL_REVISION } from './protocol/revisions.ts';
export { SeededRandom } from './determinism/seeded-random.ts';
export { agreedRandom, agreedValues } from './determinism/agreed-globals.ts';
export { NO_ENTRY, withContext } from './strict/transactions.ts';
export { derivedKey, haveKeysJustChanged, haveOtherKeys, type KeyedCall } from './strict/key-functions.ts';
export { fittedClassOf } from './strict/adapt.ts';
export { changeInPlace } from './memory/strict-state.ts';
export { presentMs, timerLeftMs } from './memory/time.ts';
export { isOwnFunction, ownFunction } from './determinism/hangs.ts';
export { addedIn, isOwnMember, markOwnMembers } from './replica/members.ts';
export type { Watcher } from './handle/watcher.ts';
export { SharedSchemas } from './schemas/shared-schemas.ts';
export { KEY_BYTES } from './strict/idempotency.ts';
export { featuresInForce } from './strict/features-in-force.ts';
export type { SwitchEntry } from './protocol/entry-kinds.ts';
export type { LoadRelease, Release, ReleasedClass, VoidSwitch } from './replica/releases.ts';
export { measureCost } from './strict/migration-cost.ts';
export type { ClassState, MigrationsCompared, Takeover, TakeoverPlan } from './strict/user-state.ts';
export { checksOrder } from './strict/user-state.ts';
export { NO_OBSERVER, type HandlerKind, type Operation } from './replica/rules.ts';
export { entryVersionOf } from './replica/versions.ts';
export {
  comparePositions,
  HANDLERS_PER_PART,
  hasApplied,
  NO_SKIPS,
  recordedSkips,
  refusedNames,
  skipsOf,
} from './replica/skips.ts';
export type { Overflow, Position, SkipSource } from './replica/skips.ts';
export { readSnapshot } from './memory/snapshot.ts';
export { asOldEntry, watchingQueries } from './strict/unrun-queries.ts';
export { setTestClock, withTestClock } from './determinism/test-clock.ts';
export { recordedReply } from './replica/sessions.ts';
export { holdsShortWrite } from './memory/short-writes.ts';
export { encodedInRow, whyUndecodable, type EncodedValue } from './protocol/encoded-values.ts';
export type { WriteHash } from './hashes/writes.ts';
export { changedKeys } from './replica/key-changes.ts';
export { whyLosesData } from './source/unsaved-fields.ts';
