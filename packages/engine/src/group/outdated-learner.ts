/**
 * An upgrade waits only for voters, so a learner that is last in a rolling restart stalls at it. No group needs a learner. So
 * its node passes the calls of machines on to the voters, and stays ready, until its own turn comes.
 */

import { GaiosError } from '@gaios/sm-base';
import type { ServedGroup } from './served-group.ts';

export const isOutdatedLearner = ({ view, executor: { stall } }: ServedGroup): boolean =>
  !view.votes && stall?.error instanceof GaiosError && stall.error.code === 'MACHINE_VERSION_NEWER';
