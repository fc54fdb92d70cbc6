/** What the other packages of Gaios need of this one. Any release may change it. */

export { LoadShedder, type Waiter } from './load-shedder.ts';
export { FEW_CALLS, GROWTH_MAX, INITIAL_WINDOW, KEPT_DELAYS, Throttle } from './throttle.ts';
export type { Passage } from './service-time.ts';
