/**
 * Recognizes a learner that has stalled because its code is older than a machine's version in force. An upgrade waits
 * only for voters, so this happens to a learner that comes last in a rolling restart. No group needs a learner. So its
 * node forwards the calls of machines to the voters, and stays ready, until it is restarted, too.
 */

import { GaiosError } from '@gaios/sm-base';
import type { ServedGroup } from './served-group.ts';

export const isOutdatedLearner = ({ view, executor: { stall } }: ServedGroup): boolean =>
  !view.votes && stall?.error instanceof GaiosError && stall.error.code === 'MACHINE_VERSION_NEWER';
