/** The lane in which a command or view waits while its group has enough work (docs/capacity.md). */

import type { Lane } from '@gaios/engine/internal';
import type { CallRequest } from '../requests.ts';

/** Commands without a session or a request id, such as those over HTTP. */
const UNORDERED: Lane = { id: '', order: 'none' };

/** Names the caller of a request. One without `lane` comes from the node's own handles. */
export const callerOf = ({ lane, ownLane }: Pick<CallRequest, 'lane' | 'ownLane'>): string =>
  lane ?? (ownLane === undefined ? 'handles' : `handles ${ownLane}`);

/** All machines share a caller's lane, which keeps the order of its commands. An urgent handle is a caller of its own. */
export const laneIdOf = (request: CallRequest<'command'>): string =>
  (request.isUrgent === true ? request.sequence?.session.id : undefined) ?? callerOf(request);

/** `order`: what the machine needs of the commands of one session. */
export const laneOf = (request: CallRequest<'command'>, order: Lane['order']): Lane =>
  request.sequence === undefined && request.requestId === undefined
    ? UNORDERED
    : { id: laneIdOf(request), order, isUrgent: request.isUrgent, isRemote: request.lane !== undefined };

/** Views have a queue of their own, which promises no order. */
export const viewLaneOf = (request: CallRequest<'view'>): Lane => ({
  id: callerOf(request),
  order: 'none',
  isUrgent: request.isUrgent,
});
