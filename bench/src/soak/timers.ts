/**
 * Counts the pending timers of this process. `getActiveResourcesInfo` leaves out those that are unref'd, as most of a
 * node's are, and a snapshot of the heap would pause the node for seconds.
 */

import { syncBuiltinESMExports } from 'node:module';

const PRUNE_FROM = 1_024;

/** Returns the function that counts the timers which are set from now on. */
export const followTimers = (): (() => number) => {
  let timers: NodeJS.Timeout[] = [];
  let pruneAt = PRUNE_FROM;
  const count = (): number => {
    timers = timers.filter((timer) => Reflect.get(timer, '_destroyed') === false);
    pruneAt = PRUNE_FROM + 2 * timers.length;
    return timers.length;
  };
  const apply = (
    set: (...given: unknown[]) => NodeJS.Timeout,
    _: unknown,
    given: unknown[],
  ): NodeJS.Timeout => {
    const timer = set(...given);
    if (timers.push(timer) >= pruneAt) count();
    return timer;
  };
  for (const owner of [globalThis, process.getBuiltinModule('node:timers')])
    for (const name of ['setTimeout', 'setInterval'])
      Reflect.set(owner, name, new Proxy(Reflect.get(owner, name), { apply }));
  syncBuiltinESMExports();
  return count;
};
