/** The lane in which a command waits while the log of its group is full (docs/overload.md). */

import type { Lane } from '@gaios/engine/internal';
import type { CallRequest } from '../requests.ts';

/** Commands without a session, such as those over HTTP. */
const UNORDERED: Lane = { id: '', order: 'none' };

/** `order`: what the machine needs of the commands of one session. */
export const laneOf = ({ sequence, isUrgent }: CallRequest<'command'>, order: Lane['order']): Lane =>
  sequence === undefined ? UNORDERED : { id: sequence.session.id, order, isUrgent };
