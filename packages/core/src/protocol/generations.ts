/**
 * The generations of a group. If a group has lost its quorum for good, an offline repair lets it continue under a new
 * history id. Messages with the old history id are refused from then on, which fences the nodes that were given up.
 *
 * There is one exception, because otherwise no node could ever join again. A node that learns the log from its
 * beginning passes through all generations, and so uses their old history ids. Peers serve such a node as long as
 * everything that it holds was certainly chosen before the repair. A node that holds more may have seen values that
 * only the lost nodes had chosen, and is refused.
 *
 * Each page of the log is sent with the history id that the learning node has at that point. That is the history id in
 * the configuration of the page's first instance (rule 4: each instance has one configuration, and so one history id).
 */

import type { Configuration } from './configuration.ts';
import type { Message } from './messages.ts';

/**
 * The prefix of `FormerEra.plan` for a repair of folders that were restored from snapshots or copies. The original
 * nodes may still be running after such a repair.
 */
export const RESTORED_PLAN = 'r';

/** The history id under which instance `instanceId` was proposed. */
export const historyIdAt = ({ gid, formerEras = [] }: Configuration, instanceId: number): number =>
  formerEras.find((generation) => instanceId <= generation.upTo)?.gid ?? gid;

/**
 * Whether this instance lies in the range that a repair has decided again. A state as of such an instance is ambiguous:
 * it may result from the repaired log or from the values that the lost nodes had chosen, and nothing tells which.
 */
export const isDecidedAnew = ({ formerEras = [] }: Configuration, instanceId: number): boolean =>
  formerEras.some(({ certainUpTo, upTo }) => instanceId > certainUpTo && instanceId < upTo);

/**
 * Whether a state belongs to the history of this group: its history id is the one that the group had at its instance.
 */
export const isStateOf = (
  configuration: Configuration,
  { gid, instanceId }: { readonly gid: number; readonly instanceId: number },
): boolean => gid === historyIdAt(configuration, instanceId + 1) && !isDecidedAnew(configuration, instanceId);

/**
 * Whether a message of a former generation may be answered. It may if its sender is still learning that generation's
 * log.
 */
export const isFromCertainPast = (
  { formerEras = [] }: Configuration,
  historyId: number,
  message: Message,
): boolean => {
  const generation = formerEras.find((each) => each.gid === historyId);
  if (generation === undefined) return false;
  if (message.kind === 'AskForLearn' || message.kind === 'ConfirmAskForLearn')
    return message.from <= generation.certainUpTo + 1;
  return message.kind === 'SendLearnValueAck' && message.upTo <= generation.upTo;
};
