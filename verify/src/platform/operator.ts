/** The requests of the platform's operator. */

import { violated } from '@gaios/testkit-base/internal';
import type { Node } from 'gaios/engine';
import type { Image } from './images.ts';
import type { Platform } from './platform.ts';

/** Repeats an operator's request, at any node that runs, until it has succeeded. */
export const operate = async (
  platform: Platform,
  what: string,
  request: (node: Node) => Promise<unknown>,
): Promise<void> => {
  const { site } = platform;
  let problem = '';
  for (const endMs = site.nowMs + 90_000; site.nowMs < endMs; await site.pass(100, 500)) {
    const [node] = site.shuffled(platform.nodes);
    const failed =
      node &&
      (await site.complete(
        what,
        request(node).then(() => '', String),
      ));
    if (failed === '') return site.touch(what);
    problem = failed ?? problem;
  }
  violated('operator', `waited in vain until ${what}: ${problem}`);
};

/** Begins a rollout. Without an image, it brings the next good one. */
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
