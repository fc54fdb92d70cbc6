/** `@gaios/testkit/internal`: what the workloads need beyond the public entries. Not published. */

export type { SimulatedClass } from './sim/machine-options.ts';
export { construct, stateIn } from './sim/objects.ts';
export { Releases, type Objection } from './sim/releases.ts';
export { runWithOutsiders } from './sim/simulate.ts';
export { ClassVersions } from './sim/versions.ts';
