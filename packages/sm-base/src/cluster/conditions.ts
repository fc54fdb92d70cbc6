/** The conditions that a call through the handle of a `StateMachine` can have. */

import type { RequestId } from '../request.ts';

/**
 * The options of a handle's command that `node.propose` has as well. Only a command for a `StateMachine` may have them,
 * and not one for a typed machine.
 */
export interface Conditions {
  /** The caller's own id for the request. A command with such an id has no `sequence` in the handle's session. */
  readonly requestId?: RequestId | undefined;
  /** The version that the master of the request's group must have, or `OTHER_MASTER`. */
  readonly ifMasterVersion?: number | undefined;
  readonly confirm?: 'majority' | undefined;
}

/**
 * A value for `ifMasterVersion` that no master has, so that the condition fails. It replaces a version that the caller
 * may have got from the master of another group.
 */
export const OTHER_MASTER = Number.MAX_SAFE_INTEGER;

/**
 * Whether a command has any condition. Such a command is sent as a separate kind of request, both by clients and
 * between nodes, since the previous release would otherwise ignore its conditions.
 */
export const hasConditions = ({
  requestId,
  ifMasterVersion,
  confirm,
}: Partial<Record<keyof Conditions, unknown>>): boolean =>
  requestId !== undefined || ifMasterVersion !== undefined || confirm !== undefined;
