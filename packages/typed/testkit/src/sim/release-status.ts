/** What the status of a node says about the progress of a release. */

import type { NodeStatus } from 'gaios';

/** Whether the release that the node was started with is the target, and all its machines have switched to it. */
export const runsOwnRelease = ({ releases, groups }: NodeStatus): boolean =>
  releases !== undefined &&
  releases.target?.hash === releases.own.hash &&
  groups.every(({ machines = [] }) => machines.every(({ pendingSwitch }) => pendingSwitch === undefined));
