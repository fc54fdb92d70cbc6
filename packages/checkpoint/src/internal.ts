/** What the other packages of Gaios need of this one. Any release may change it. */

export { TIMEOUTS } from './base/timeouts.ts';
export type { LogFacts } from './retention/cleaner.ts';
export { mayDelete, type Proof } from './retention/gate.ts';
export { binding, heldFrom, HOLDERS, type Cause, type Hold, type Holds } from './retention/holds.ts';
export { hasPlace, isLarge, senderPatienceMs } from './transfer/policy.ts';
