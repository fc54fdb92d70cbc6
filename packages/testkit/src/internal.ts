/** `@gaios/testkit/internal`: what `verify/` needs beyond the public entries. Not published. */

export { decodeSkips, SKIPS_FILE } from '@gaios/services/internal';
export { reconcile, type Strategy } from './platform/deployment.ts';
export { addressOf, DNS_NAME, ipOf, MemoryDiscovery } from './platform/discovery.ts';
export { MemoryFolder, type MountedFolder } from './platform/folder.ts';
export { MemoryClientNetwork } from './ports/memory-clients.ts';
export { bothSides } from './sim/checkers/memberships.ts';
export { checkOverlaps } from './sim/checkers/overlaps.ts';
export { violated } from './sim/checkers/violation.ts';
export { clusterView } from './sim/cluster-view.ts';
export { TOO_LITTLE } from './sim/enough.ts';
export { clockFaultsBeyond } from './sim/faults/clock.ts';
export { WHEN_QUIET, type InternalOptions, type Phase } from './sim/internal-options.ts';
export { MachineClock } from './sim/machine/clock.ts';
export { Process } from './sim/machine/process.ts';
export type { Outsiders } from './sim/outsiders.ts';
export { ownerIn, type Cut } from './sim/sharded/history.ts';
export { wholeHistory } from './sim/sharded/sharded-run.ts';
export { runWithOutsiders } from './sim/simulate.ts';
export { construct, stateIn } from './sim/typed/objects.ts';
export { Releases, type Objection } from './sim/typed/releases.ts';
export { RollingRestarts } from './sim/typed/rolling-restarts.ts';
export { ClassVersions } from './sim/typed/versions.ts';
export type { World } from './sim/world.ts';
export { Actors } from './transcript/run.ts';
export { RealFiles } from './sim/machine/real-files.ts';
