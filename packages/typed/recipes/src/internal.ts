/** `@gaios/recipes/internal`: for the other packages of Gaios. It may change in any release. */
export { recipeCallRules } from './call-rules.ts';
export { LockMachine as LockMachineV1 } from './machines/replay/lock-machine.ts';
export { MapMachine as MapMachineV1 } from './machines/replay/map-machine.ts';
export { QueueMachine as QueueMachineV1 } from './machines/replay/queue-machine.ts';
export { packedValues } from './machines/packed-values.ts';
