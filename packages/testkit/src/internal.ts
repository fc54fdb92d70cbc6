/** `@gaios/testkit/internal`: what `verify/` needs beyond the public entries. Not published. */

export { popHeap, pushHeap, type Due } from './ports/heap.ts';
export { violated } from './sim/checkers/violation.ts';
export { Actors } from './transcript/run.ts';
