/** Begins a rollout, with one of the strategies that a Deployment may have. */

import type { Image } from './images.ts';
import type { Platform } from './platform.ts';

/** Without an image, it brings the next good one. */
export const rollOut = ({ site, controller }: Platform, change?: Partial<Image>): void => {
  const strategies = [
    [1, 0],
    [1, 0],
    [0, 1],
    [0, 1],
    [1, 1],
    [2, 1],
    [controller.wanted, 0],
  ] as const;
  const [maxSurge, maxUnavailable] = site.plan.hasDisks ? [0, 1] : site.random.pick(strategies);
  const { build, knows } = controller.image;
  controller.rollOut({ maxSurge, maxUnavailable }, { build: change ? build : build + 1, knows, ...change });
};
