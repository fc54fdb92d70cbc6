/** The lane in which a command or view waits while its group has enough work (docs/overload.md). */

import type { Lane } from '@gaios/engine/internal';
import type { CallRequest } from '../requests.ts';

/** Commands without a session, such as those over HTTP. */
const UNORDERED: Lane = { id: '', order: 'none' };
/** The caller whose requests have no `lane`. */
export const OWN_HANDLES = 'handles';

/** All machines share a caller's lane, which keeps the order of its commands. An urgent handle is a caller of its own. */
export const laneIdOf = ({ sequence, isUrgent, lane }: CallRequest<'command'>): string =>
  (isUrgent === true ? sequence?.session.id : lane) ?? OWN_HANDLES;

/** `order`: what the machine needs of the commands of one session. */
export const laneOf = (request: CallRequest<'command'>, order: Lane['order']): Lane =>
  request.sequence === undefined
    ? UNORDERED
    : { id: laneIdOf(request), order, isUrgent: request.isUrgent, isRemote: request.lane !== undefined };

/** Views have a line of their own, which promises no order. */
export const viewLaneOf = ({ lane = OWN_HANDLES, isUrgent }: CallRequest<'view'>): Lane => ({
  id: lane,
  order: 'none',
  isUrgent,
});
