/** What the other packages of Gaios need of this one. Any release may change it. */

export { Autopilot } from './autopilot/autopilot.ts';
export { ROUNDS } from './discovery/empty-node.ts';
export {
  findCluster,
  type Inquiry,
  type Startup,
  type StartupParts,
  type BootstrapBackups,
} from './discovery/startup.ts';
