/** The conditions that a call through the handle of a `StateMachine` can have. */

import type { RequestId } from '../request.ts';

/** What `node.propose` takes too. Only a command for a machine on bytes may have these. */
export interface Conditions {
  /** The caller's own id of the request. Such a command has no `sequence`. */
  readonly requestId?: RequestId | undefined;
  /** The version that the master of the request's group must have, or `OTHER_MASTER`. */
  readonly ifMasterVersion?: number | undefined;
  readonly confirm?: 'majority' | undefined;
}

/** No master has this version. It stands for one that is not known to belong to the request's group. */
export const OTHER_MASTER = Number.MAX_SAFE_INTEGER;

/** On both wires, such a command travels under a kind of its own, since the last release would ignore its conditions. */
export const hasConditions = ({
  requestId,
  ifMasterVersion,
  confirm,
}: Partial<Record<keyof Conditions, unknown>>): boolean =>
  requestId !== undefined || ifMasterVersion !== undefined || confirm !== undefined;
