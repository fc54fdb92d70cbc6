/** `gaios/node/internal`: the parts of a node that the simulator and its workloads look at. It loads no typed machines. */
export { autopilotOf, repairOf, replicaPosition, slotMovesOf } from './node.ts';
export type { ReplicaPosition } from './replica-position.ts';
