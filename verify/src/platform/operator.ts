/** The requests of the platform's operator. */

import { violated } from '@gaios/testkit/internal';
import type { Node } from 'gaios';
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
